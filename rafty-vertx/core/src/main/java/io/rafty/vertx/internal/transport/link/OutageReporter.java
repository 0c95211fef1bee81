package io.rafty.vertx.internal.transport.link;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Tells listeners why a link is down, without flooding them. All state is confined to the link's context. */
final class OutageReporter {

  private static final long NO_TIMER = -1;

  /** Alternating reasons, such as "no route" and a timeout, are repeated only after this interval. */
  private static final long REPEAT_INTERVAL_MILLIS = 30_000;

  private final Vertx vertx;
  private final long graceMillis;
  private final List<Handler<String>> listeners = new ArrayList<>();
  private final Set<String> recent = new HashSet<>();
  private String reported = "";
  private boolean lasting;
  private long timer = NO_TIMER;
  private boolean closed;

  /**
   * Creates the state of a link that has not failed.
   *
   * @param graceMillis how many milliseconds failures go unreported, because servers do not start at the same time
   */
  OutageReporter(Vertx vertx, long graceMillis) {
    this.vertx = vertx;
    this.graceMillis = graceMillis;
  }

  /** Also reports the current reason, if any. */
  void addListener(Handler<String> listener) {
    listeners.add(listener);
    if (!reported.isEmpty()) {
      listener.handle(reported);
    }
  }

  void removeListener(Handler<String> listener) {
    listeners.remove(listener);
  }

  /** An attempt has failed. This is reported if attempts have been failing for a while. */
  void failed(String why) {
    if (lasting || graceMillis == 0) {
      report(why);
    } else if (timer == NO_TIMER && !closed) {
      timer = vertx.setTimer(graceMillis, over -> {
        timer = NO_TIMER;
        lasting = true;
      });
    }
  }

  /** Reports at once. */
  void report(String why) {
    if (!closed && !why.equals(reported) && recent.add(why)) {
      if (recent.size() == 1) {
        vertx.cancelTimer(timer);
        lasting = true;
        timer = vertx.setTimer(REPEAT_INTERVAL_MILLIS, over -> recent.clear());
      }
      notifyListeners(why);
    }
  }

  /** Reports that the link works again. */
  void ended() {
    vertx.cancelTimer(timer);
    timer = NO_TIMER;
    lasting = false;
    recent.clear();
    if (!closed && !reported.isEmpty()) {
      notifyListeners("");
    }
  }

  void close() {
    closed = true;
    ended();
  }

  private void notifyListeners(String why) {
    reported = why;
    List.copyOf(listeners).forEach(listener -> listener.handle(why));
  }
}
