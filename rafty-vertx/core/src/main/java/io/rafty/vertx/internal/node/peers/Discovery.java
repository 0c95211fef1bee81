package io.rafty.vertx.internal.node.peers;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.protocol.raft.Beat;
import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.PeersProvider;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Asks the provider for the addresses of servers: often while the cluster is in question, rarely otherwise. */
final class Discovery {

  private static final int SELDOM = 20;
  private static final String ADDRESSES = "PeersProvider.addresses()";

  private final NodeContext context;
  private final PeersProvider provider;
  private final Consumer<List<String>> found;
  private final HealthConditions conditions;
  private long next;
  private long patience;
  private long asked;
  private long answered;
  /** The last question that was answered or has failed. */
  private long ended;

  Discovery(NodeContext context, PeersProvider provider, HealthConditions conditions, Consumer<List<String>> found) {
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
    if (asked > ended) {
      fail(ADDRESSES + " has not completed within " + timeout * (SELDOM - 1) + " ms");
    }
    long question = ++asked;
    context.ask(() -> ExceptionSafeCalls.callForResult(ADDRESSES, provider::addresses).map(List::copyOf), addresses -> {
      ended = Math.max(ended, question);
      if (question > answered) {
        answered = question;
        patience = next;
        conditions.clear(HealthConditionKind.DISCOVERY_FAILING, "");
        found.accept(addresses);
      }
    }, failure -> {
      ended = Math.max(ended, question);
      patience = next;
      if (question > answered) {
        fail(Objects.requireNonNullElse(failure.getMessage(), failure)
          + (provider instanceof BuiltInMarker ? "" : " (in " + ADDRESSES + ")"));
      }
    });
  }

  private void fail(String why) {
    conditions.set(HealthConditionKind.DISCOVERY_FAILING, "discovery is failing: " + why);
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
