package io.rafty.vertx.node.peers;

import io.rafty.vertx.conditions.ConditionKind;
import io.rafty.vertx.conditions.Conditions;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.protocol.raft.Beat;
import io.rafty.vertx.spi.PeersProvider;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Asks the provider for the addresses of servers: often while the cluster is in question, rarely otherwise. */
final class Discovery {

  private static final int SELDOM = 20;

  private final NodeContext context;
  private final PeersProvider provider;
  private final Consumer<List<String>> found;
  private final Conditions conditions;
  private long next;
  private long patience;
  private long asked;
  private long answered;

  Discovery(NodeContext context, PeersProvider provider, Conditions conditions, Consumer<List<String>> found) {
    this.context = context;
    this.provider = provider;
    this.next = context.now();
    this.patience = next;
    this.conditions = conditions;
    this.found = found;
  }

  void tick(long now, BooleanSupplier often) {
    if (now < deadline()) {
      return;
    }
    long timeout = context.options().getMaxElectionTimeout();
    patience = Beat.of(context.options()).atOrBefore(now + timeout * SELDOM, timeout);
    next = often.getAsBoolean() ? now + timeout : patience;
    long question = ++asked;
    context.ask(() -> provider.addresses().map(List::copyOf), addresses -> {
      if (question > answered) {
        answered = question;
        patience = next;
        conditions.clear(ConditionKind.DISCOVERY_FAILING, "");
        found.accept(addresses);
      }
    }, failure -> {
      patience = next;
      if (question > answered) {
        conditions.set(ConditionKind.DISCOVERY_FAILING,
          "discovery fails: " + Objects.requireNonNullElse(failure.getMessage(), failure));
      }
    });
  }

  /** The cluster has come into question: does not wait for the next rare occasion. */
  void hurry(long now) {
    long soon = Math.min(next, now + context.options().getMaxElectionTimeout());
    patience = patience == next ? soon : patience;
    next = soon;
  }

  /** When to ask next: after the answer to the last question, or when none can be expected any more. */
  long deadline() {
    return Math.max(next, patience);
  }
}
