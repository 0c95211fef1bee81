package io.rafty.vertx.node;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.protocol.Beat;
import io.rafty.vertx.spi.PeersProvider;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Asks the provider for the addresses of servers: often while this server has no cluster, rarely afterwards. */
final class Discovery {

  private static final int SELDOM = 20;

  private final NodeThread thread;
  private final RaftOptions options;
  private final PeersProvider provider;
  private final Consumer<List<String>> found;
  private long next;
  private long patience;
  private long asked;
  private long answered;
  private String trouble = "";

  Discovery(NodeThread thread, RaftOptions options, PeersProvider provider, long now,
            Consumer<List<String>> found) {
    this.thread = thread;
    this.options = options;
    this.provider = provider;
    this.next = now;
    this.patience = now;
    this.found = found;
  }

  void tick(long now, boolean fresh) {
    if (now < deadline()) {
      return;
    }
    long timeout = options.getMaxElectionTimeout();
    patience = Beat.of(options).atOrBefore(now + timeout * SELDOM, timeout);
    next = fresh ? now + timeout : patience;
    long question = ++asked;
    thread.ask(() -> provider.addresses().map(List::copyOf), addresses -> {
      if (question > answered) {
        answered = question;
        patience = next;
        trouble = "";
        found.accept(addresses);
      }
    }, failure -> {
      patience = next;
      if (question > answered) {
        trouble = "discovery fails: " + Objects.requireNonNullElse(failure.getMessage(), failure);
      }
    });
  }

  /** Why the last question has failed; empty if it was answered. */
  String trouble() {
    return trouble;
  }

  /** When to ask next: after the answer to the last question, or when none can be expected any more. */
  long deadline() {
    return Math.max(next, patience);
  }
}
