package io.rafty.vertx.shared.internal.maps;

import io.rafty.vertx.Printable;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.internal.access.Caller;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.vertx.core.Future;
import java.util.Optional;

/**
 * The watch that the application receives. Logs a failure unless the application has called {@link #ended}, since its
 * copy of the data would otherwise go stale unnoticed.
 */
public final class LoggingMapWatch implements Watch {

  /**
   * A failure is logged only after this delay, because a watch may fail before its caller has had time to call
   * {@link #ended}.
   */
  private static final long GRACE_MILLIS = 100;

  private final Watch watch;
  private volatile boolean endObserved;

  private LoggingMapWatch(Watch watch) {
    this.watch = watch;
  }

  /** The watch ends with the caller's verticle. {@code subject} describes the watched data for the log. */
  public static Watch of(StateAccess access, Caller caller, String subject, Watch watch) {
    LoggingMapWatch wrapper = new LoggingMapWatch(caller.closing(watch));
    // no timer runs once the RaftSharedData is closed, and that failure is not worth logging
    watch.ended().onFailure(why -> access.later(GRACE_MILLIS, () -> {
      if (!wrapper.endObserved) {
        access.env().log(Env.Level.WARNING, Printable.of("a watch of " + subject + " has ended, and reports no more"
          + " changes: " + why + ". To notice this, handle ended()"), Optional.empty());
      }
    }));
    return wrapper;
  }

  @Override
  public long revision() {
    return watch.revision();
  }

  @Override
  public Future<Void> ended() {
    endObserved = true;
    return watch.ended();
  }

  @Override
  public void close() {
    watch.close();
  }
}
