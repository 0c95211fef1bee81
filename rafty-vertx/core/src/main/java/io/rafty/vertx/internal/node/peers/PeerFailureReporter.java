package io.rafty.vertx.internal.node.peers;

import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.util.Failures;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reports calls to one server that keep failing. The last exception becomes a condition, and each type of exception is
 * logged once. A short series of failed Futures is not reported, since servers do not start at the same time.
 */
final class PeerFailureReporter {

  /** The times of the first and the last failure of a method since its last success. */
  private record Series(long first, long last) {
  }

  private final NodeContext context;
  private final String address;
  private final Consumer<String> condition;
  private final Map<String, Series> failing = new HashMap<>();
  private final Set<String> logged = new HashSet<>();
  private String reportedMethod = "";
  private long reportedAt;

  /**
   * Creates the reporter for one address. {@code condition} receives the detail of the condition, or an empty text when
   * the condition ends.
   */
  PeerFailureReporter(NodeContext context, String address, Consumer<String> condition) {
    this.context = context;
    this.address = address;
    this.condition = condition;
  }

  /** Records the failure of a call that started at {@code began}. */
  void failed(String method, long began, Throwable cause) {
    long now = context.now();
    long first = failing.getOrDefault(method, new Series(began, now)).first();
    failing.put(method, new Series(first, now));
    if (now - first >= context.options().getMaxElectionTimeout() || cause instanceof NullPointerException) {
      report(method, cause, now);
    }
  }

  /**
   * Reports a method that has thrown instead of failing its Future. It is reported at once, because it is a bug, and
   * cannot be caused by a server that has not started yet.
   */
  void threw(String method, Throwable cause) {
    long now = context.now();
    failing.merge(method, new Series(now, now), (known, next) -> new Series(known.first(), now));
    report(method, cause, now);
  }

  private void report(String method, Throwable cause, long now) {
    String what = method + " fails for " + address;
    // limit the rate, because the message may differ each time, and each new detail calls the application's handlers
    if (reportedMethod.isEmpty() || now - reportedAt >= context.callTimeout()) {
      reportedMethod = method;
      reportedAt = now;
      condition.accept(what + ": " + Failures.describe(cause));
    }
    if (logged.add(method + cause.getClass().getName())) {
      context.lines().trouble(what, cause);
    }
  }

  /** Clears the failures of a method, because it works again or is no longer used. */
  void ended(String method) {
    if (failing.remove(method) != null && failing.isEmpty()) {
      logged.clear();
    }
    if (reportedMethod.equals(method)) {
      reportedMethod = "";
      condition.accept("");
    }
  }

  /** Forgets the methods that have not failed since that time, unless they are in use. */
  void forgetBefore(long time, Predicate<String> inUse) {
    List.copyOf(failing.entrySet()).stream().filter(each -> each.getValue().last() < time).map(Map.Entry::getKey)
      .filter(inUse.negate()).toList().forEach(this::ended);
  }
}
