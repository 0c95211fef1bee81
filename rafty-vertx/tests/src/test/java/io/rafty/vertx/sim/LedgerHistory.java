package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.sim.Ledger.Consistency;
import io.rafty.vertx.sim.Ledger.Mark;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Sends requests to a {@link Ledger}, and finally compares every response with the list that all replicas have agreed
 * on. That list is the order of the commands, so the check needs no search, and handles any number of open requests.
 */
final class LedgerHistory {

  private static final int READ = -1;

  /**
   * A request and its response.
   *
   * @param number the number that a command appends, or {@link #READ}
   * @param minLength the response must show a list of at least this length, because an earlier response has done so
   */
  private record Call(SimServer server, int life, int number, int minLength, Future<Mark> response) {

    @Override
    public String toString() {
      return (number == READ ? "a read" : "command " + number) + " on " + server.id();
    }
  }

  private final SimCluster cluster;
  private final String name;
  private final Ledger ledger;
  private final List<Call> calls = new ArrayList<>();
  /** The longest list that any response had shown, by the time of each such response. */
  private final NavigableMap<Long, Integer> longestSeenAt = new TreeMap<>(Map.of(-1L, 0));
  private final CallerOrder order = new CallerOrder();
  private final List<Mark> states = new ArrayList<>(List.of(Mark.EMPTY));
  private int longestSeen;

  LedgerHistory(SimCluster cluster, String name, Ledger ledger) {
    this.cluster = cluster;
    this.name = name;
    this.ledger = ledger;
  }

  void append(SimServer server, boolean withKey, int paddingBytes) {
    int number = calls.size();
    Optional<String> key = withKey ? Optional.of(name + number) : Optional.empty();
    CallerOrder.callerOn(server).filter(caller -> !withKey).ifPresent(caller -> order.sent(caller, number));
    record(server, number, longestSeen + 1, ledger.append(server.node(), key, number, paddingBytes));
  }

  void read(SimServer server, Consistency consistency) {
    int minLength = switch (consistency) {
      case LINEARIZABLE -> longestSeen;
      case STALE -> longestSeenAt.lowerEntry(Reading.oldestAllowedMicros(cluster, cluster.world().micros(),
        Ledger.STALE_MILLIS)).getValue();
      case LOCAL -> 0;
    };
    record(server, READ, minLength, ledger.read(server.node(), consistency));
  }

  private void record(SimServer server, int number, int minLength, Future<Mark> response) {
    calls.add(new Call(server, server.lives(), number, minLength, response));
    response.onSuccess(mark -> {
      longestSeen = Math.max(longestSeen, mark.length());
      longestSeenAt.put(cluster.world().micros(), longestSeen);
    });
  }

  /** Returns the check that a restored node has all that callers have seen until now. Run it after {@link #check}. */
  BiConsumer<RestoredServer, RaftNode> expectInBackup() {
    int minLength = longestSeen;
    return (server, node) -> {
      Future<Mark> found = server.finish(ledger.read(node, Consistency.LINEARIZABLE));
      demand(BackupRequests.COMPLETE_BACKUPS, states.indexOf(found.result()) >= minLength,
        "a backup has " + found + ", which is no committed state with a length of at least " + minLength);
    };
  }

  /** True if no caller waits any more, except on processes that have ended. */
  boolean isIdle() {
    return calls.stream()
      .allMatch(call -> call.response.isComplete() || !call.server.running() || call.server.lives() != call.life);
  }

  /** Checks all responses. The replicas must have applied all entries. */
  void check(List<SimServer> replicas) {
    List<Integer> numbers = cluster.await(ledger.numbers(replicas.get(0).node()));
    for (SimServer replica : replicas) {
      demand("equal replicas", numbers.equals(cluster.await(ledger.numbers(replica.node()))),
        replica.id() + " differs from " + replicas.get(0).id());
    }
    Map<Integer, Mark> results = new HashMap<>();
    for (int number : numbers) {
      states.add(states.get(states.size() - 1).after(number));
      demand(TrueOutcomes.NAME, results.put(number, states.get(states.size() - 1)) == null,
        "command " + number + " is applied twice");
      order.tookEffect(number);
    }
    calls.stream().filter(call -> call.response.isComplete()).forEach(call -> {
      if (call.number == READ) {
        checkRead(call);
      } else {
        checkCommand(call, Optional.ofNullable(results.get(call.number)));
      }
    });
  }

  private void checkRead(Call call) {
    AsyncResult<Mark> response = call.response;
    if (response.failed()) {
      demand("reads have no unknown outcome", response.cause() instanceof RejectedException,
        call + " fails with " + response.cause());
      return;
    }
    cluster.coverage().count("reads of the " + name + " that succeeded");
    Mark seen = response.result();
    demand("whole changes", seen.length() < states.size() && states.get(seen.length()).equals(seen),
      call + " sees " + seen + ", which is no state between two committed commands");
    demand(TrueOutcomes.FRESH_READS, seen.length() >= call.minLength,
      call + " sees " + seen + ", but a caller had seen the length " + call.minLength + " before");
  }

  private void checkCommand(Call call, Optional<Mark> effect) {
    AsyncResult<Mark> response = call.response;
    boolean isTrue = response.succeeded() ? effect.equals(Optional.of(response.result()))
      : response.cause() instanceof RejectedException ? effect.isEmpty()
      : response.cause() instanceof UnknownOutcomeException;
    demand(TrueOutcomes.NAME, isTrue, call + " got " + response + ", but its effect is " + effect);
    demand(TrueOutcomes.NAME, effect.filter(mark -> mark.length() < call.minLength).isEmpty(),
      call + " has taken effect before it was sent");
    if (response.succeeded()) {
      cluster.coverage().count("commands of the " + name + " that succeeded");
    }
  }

  private void demand(String invariant, boolean holds, String otherwise) {
    if (!holds) {
      throw new Violation(invariant, "in the " + name + ", " + otherwise);
    }
  }
}
