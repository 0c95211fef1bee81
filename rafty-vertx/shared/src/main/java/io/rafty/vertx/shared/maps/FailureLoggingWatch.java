package io.rafty.vertx.shared.maps;

import io.rafty.vertx.Printable;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.access.Caller;
import io.rafty.vertx.shared.access.StateAccess;
import io.vertx.core.Future;
import java.util.Optional;

/** A watch as the application gets it. Logs its failure if nobody has asked for its end, or a copy would go stale. */
public final class FailureLoggingWatch implements Watch {

  /** A watch may fail before its caller has had the time to ask. */
  private static final long GRACE_MILLIS = 100;

  private final Watch watch;
  private volatile boolean heeded;

  private FailureLoggingWatch(Watch watch) {
    this.watch = watch;
  }

  /** The watch ends with the caller's verticle. {@code subject} is what it watches, in words for the log. */
  public static Watch of(StateAccess access, Caller caller, String subject, Watch watch) {
    FailureLoggingWatch handed = new FailureLoggingWatch(caller.closing(watch));
    // no timer runs once the RaftSharedData is closed, which is no news
    watch.ended().onFailure(why -> access.later(GRACE_MILLIS, () -> {
      if (!handed.heeded) {
        access.env().log(Env.Level.WARNING, Printable.of("a watch of " + subject + " has ended, and reports no more"
          + " changes: " + why + ". To notice this, handle ended()"), Optional.empty());
      }
    }));
    return handed;
  }

  @Override
  public long revision() {
    return watch.revision();
  }

  @Override
  public Future<Void> ended() {
    heeded = true;
    return watch.ended();
  }

  @Override
  public void close() {
    watch.close();
  }
}
