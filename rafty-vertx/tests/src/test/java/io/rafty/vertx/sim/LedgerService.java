package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/** A {@link Ledger} whose commands are transactions, so that a leader's state contains uncommitted writes. */
final class LedgerService implements Ledger {

  static final String NAME = "service";

  /** A result becomes a part of the log entry, so large results would mostly measure the simulated disks. */
  private static final int MAX_PADDING_BYTES = 200;

  record State(List<Integer> numbers, Cell<Long> digest) {

    Mark mark() {
      return new Mark(numbers.size(), digest.get());
    }
  }

  record Append(int number, int paddingBytes) implements Command<Receipt> {
  }

  record Receipt(Mark mark, String padding) {
  }

  record GetMark() implements Query<Mark> {
  }

  record GetNumbers() implements Query<List<Integer>> {
  }

  private static final Service<State, Void> SERVICE = Service.create(NAME, State.class)
    .command(Append.class, (state, append, step) -> {
      state.digest.set(state.mark().after(append.number).digest());
      state.numbers.add(append.number);
      return new Receipt(state.mark(), "x".repeat(append.paddingBytes));
    })
    .query(GetMark.class, (state, query, now) -> state.mark())
    .query(GetNumbers.class, (state, query, now) -> List.copyOf(state.numbers));

  static StateMachine newMachine() {
    return SERVICE.newMachine();
  }

  private static ServiceNode<Void> on(RaftNode node) {
    return SERVICE.on(node.machine(NAME));
  }

  @Override
  public Future<Mark> append(RaftNode node, Optional<String> key, int number, int paddingBytes) {
    Append command = new Append(number, Math.min(paddingBytes, MAX_PADDING_BYTES));
    return (key.isPresent() ? on(node).request(key.get(), command) : on(node).request(command)).map(Receipt::mark);
  }

  @Override
  public Future<Mark> read(RaftNode node, Consistency consistency) {
    return switch (consistency) {
      case LINEARIZABLE -> on(node).read(new GetMark());
      case STALE -> on(node).readStale(new GetMark(), STALE_MILLIS);
      case LOCAL -> on(node).readLocal(new GetMark());
    };
  }

  @Override
  public Future<List<Integer>> numbers(RaftNode node) {
    return on(node).readLocal(new GetNumbers());
  }
}
