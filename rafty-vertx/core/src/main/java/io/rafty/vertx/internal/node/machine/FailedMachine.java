package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.machine.StateMachineFailureRecords.Failure;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.AppliedState;
import io.rafty.vertx.internal.protocol.raft.AppliedState.Cure;
import io.rafty.vertx.internal.protocol.raft.SkippedEntryTracker;
import io.rafty.vertx.internal.session.OutdatedServerException;
import io.rafty.vertx.internal.spi.IncompatibleCodeException;
import io.rafty.vertx.internal.spi.WrongStateMachineKindException;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.internal.util.ShellWord;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Handles a state machine that has failed at a command. Its state may be half changed, so no more commands are applied
 * and no queries answered. The node still votes and stores the log: otherwise a command at which all servers fail would
 * stop the cluster, and no majority could decide to skip it.
 */
final class FailedMachine {

  /** A command whose term is older than so many of this server's cannot be skipped on its word. */
  private static final int MOST_TERMS = 100;

  private final NodeContext context;
  private final RaftCore core;
  private final AppliedState state;
  private final StateMachineFailureRecords records;
  private final long recovered;
  private final Consumer<Throwable> stopped;
  private final Deque<Long> termsLed = new ArrayDeque<>();
  private List<Failure> earlier = List.of();
  private Optional<Failure> own = Optional.empty();
  /** Whether a database has the commands of the call that has failed. */
  private Optional<Future<Boolean>> stored = Optional.empty();
  private long examinedTerm;
  private long failedInTerm;
  private boolean recalling;
  private boolean ending;
  private boolean incompatible;

  /**
   * Creates the handler while nothing has failed.
   *
   * @param stopped called with the failure when the state machine cannot answer any more
   */
  FailedMachine(NodeContext context, RaftCore core, Consumer<Throwable> stopped) {
    this.context = context;
    this.core = core;
    this.state = core.appliedState();
    this.records = new StateMachineFailureRecords(context);
    this.recovered = core.lastIndex();
    this.stopped = stopped;
  }

  /**
   * Looks for failures before the start. The commands of a failed batch are then applied one by one. And a skip without
   * a record was decided by a release that lets a database pass over the entry without a note.
   */
  void recall(Runnable then) {
    SkippedEntryTracker skipped = state.skipped();
    List<Long> unnoted = skipped.storedWithoutNote().stream().filter(index -> !state.snapshotCovers(index)).toList();
    recalling = true;
    records.within(unnoted.stream().min(Long::compare).orElse(0L) + 1,
      unnoted.stream().mapToLong(skipped::decidedBy).max().orElse(0), recorded -> {
        skipped.noted(unnoted.stream().filter(index -> recorded.stream().noneMatch(each -> each.has(index))).toList());
        records.latest(core.lastApplied(), recovered, found -> {
          earlier = found;
          recalling = false;
          then.run();
        });
      });
  }

  /** True if the state machine has stopped because its code does not fit the stored data. */
  boolean hasIncompatibleCode() {
    return incompatible;
  }

  /** True if the state machine has stopped, and all members have reached a version that its code lacks. */
  boolean lacksReachedVersion() {
    return state.failedAt() > 0 && lacksVersion();
  }

  private boolean lacksVersion() {
    return context.machines().outdated().filter(OutdatedServerException.class::isInstance).isPresent();
  }

  /** True if that entry must not share a batch with the one before it. */
  boolean parts(long index) {
    return !earlier.isEmpty()
      && earlier.stream().anyMatch(failure -> index >= failure.first() && index <= failure.last() + 1);
  }

  /**
   * The state machine has failed at a call with these entries. After an error such as a lack of memory, they may not be
   * to blame: the node stops, so that a new process can try again, but only once for each command.
   */
  void begin(long first, long last, Throwable cause) {
    if (cause instanceof WrongStateMachineKindException || cause instanceof Invariant.BrokenException) {
      throw new NodeFailedException(Failures.message(cause), cause);
    }
    if (cause instanceof IncompatibleCodeException) {
      incompatible = true;
      state.explainRefusals(Failures.message(cause));
      state.failAt(first, last, Failures.message(cause), Cure.UPGRADE);
    } else if (OutdatedServerException.causes(cause)) {
      state.failAt(first, last, "the state machine has failed at " + AppliedState.named(first, last) + " ("
        + Failures.message(cause) + "): upgrade this server. If it already runs the newest version, put back what that"
        + " version has renamed or removed" + (lacksVersion() ? "" : ". " + IncompatibleCodeException.OLD_DATA),
        Cure.UPGRADE);
    } else {
      noteTerm();
      own = Optional.of(new Failure(first, last, List.copyOf(termsLed)));
      state.fail(context.now(), first, last, Failures.describe(cause));
      core.recordFailure(StateMachineFailureRecords.added(context.machine().commandCheck().firstEntryData(),
        own.get()));
      failedInTerm = core.term();
      state.owesRecord(!termsLed.isEmpty());
    }
    if (cause instanceof VirtualMachineError && first > recovered) {
      end(new NodeFailedException("the state machine has failed at " + state.failed() + " (" + cause
        + "), perhaps because memory ran out: restart the server to try once more", cause));
    }
    stopped.accept(cause);
  }

  /** Stops the node, once the others and the operator have had time to learn what it has written or decided. */
  private void end(NodeFailedException why) {
    ending = true;
    context.after(context.options().getMinElectionTimeout(), () -> {
      throw why;
    });
  }

  /** This server has refused a command as unreadable, but another server has decoded it. */
  void outdated(long index) {
    if (state.failedAt() == 0) {
      String why = "this server needs a newer version: it could not decode entry " + index + ", which other servers"
        + " have applied. Upgrade this server. If 'rafty status' then says that its state differs, run rafty repair."
        + " With StateMachine.commandCodec, a server stops before such a command, and needs only the upgrade";
      state.failAt(index, index, why, Cure.UPGRADE);
      stopped.accept(new NodeFailedException(why));
    }
  }

  /** A leader's snapshot cannot be restored into a state machine that has failed in the middle of a command. */
  void refuseSnapshot() {
    if (state.failedAt() > 0) {
      throw new NodeFailedException("the leader has sent a snapshot that covers entry " + state.failedAt()
        + ", at which the state machine had failed: restart the server to continue from the snapshot");
    }
  }

  /** Called once a turn. An operator's decision to skip an entry may require this node to stop. */
  void settle() {
    noteTerm();
    if (own.isPresent() && core.isLeader()) {
      if (core.term() > failedInTerm || state.commitIndex() == core.lastIndex()) {
        state.owesRecord(false);
      }
      if (examinedTerm != core.term()) {
        examine(own.get(), core.term());
      }
    }
    if (ending || recalling || state.decided().isEmpty()) {
      return;
    }
    state.appliedThoughSkipped().ifPresent(this::contains);
    state.decided().stream().filter(index -> !ending && state.hasFailedAt(index) && !state.snapshotCovers(index))
      .findFirst()
      .ifPresent(index -> end(new NodeFailedException("entry " + index + ", at which the state machine had failed, is"
        + " now skipped: restart the server to continue from its snapshot and log")));
  }

  private void noteTerm() {
    if (core.isLeader() && (termsLed.isEmpty() || termsLed.getLast() != core.term())) {
      termsLed.add(core.term());
      if (termsLed.size() > MOST_TERMS) {
        termsLed.remove();
      }
    }
  }

  /** Finds out for the protocol whether the entry at which this leader has failed may be skipped. */
  private void examine(Failure failure, long term) {
    examinedTerm = term;
    if (stored.isEmpty()) {
      stored = Optional.of(context.watch("sync() of the state machine",
        context.machines().hasStored(failure.first(), failure.last())));
    }
    Future<Boolean> inDatabase = stored.get();
    records.termsInDoubt(failure, core.lastIndexBeforeTerm(), terms -> context.back(inDatabase, (has, unknown) -> {
      if (examinedTerm == term) {
        state.examined(term, objection(Boolean.TRUE.equals(has), terms));
        context.wake();
      }
    }));
  }

  private Optional<String> objection(boolean inDatabase, NavigableSet<Long> termsInDoubt) {
    if (inDatabase) {
      return Optional.of("cannot be skipped, because the leader's database has stored it: the state machine has failed"
        + " only after that. Restart the servers, and they continue behind it");
    }
    return termsInDoubt.stream().findFirst().map(term -> "may have been acknowledged, so it must not be skipped: the"
      + " leader of term " + term + " has not recorded a failure at this entry. Restart the servers with a version that"
      + " applies the command. That version may reject it with a CommandFailedException only if the command cannot have"
      + " succeeded before");
  }

  /**
   * The state contains an entry that the others skip. After a restart, the node applies its log without it, unless it
   * is in the snapshot or in a database. Then the server needs a repair. Until then it goes on voting: there may be
   * no majority without such servers.
   */
  private void contains(long index) {
    String applied = "an operator has skipped entry " + index + ", but this server had applied it, so its state differs"
      + " from that of the others";
    if (!state.snapshotCovers(index) && !context.machine().outlivesRestarts()) {
      throw new NodeFailedException(applied + ": restart the server to apply its log without that entry. If its state"
        + " machine stores its state itself, run rafty repair instead");
    }
    ending = true;
    String why = applied + (state.snapshotCovers(index) ? ". The entry is in its snapshot, too"
      : ". Its state machine has stored it, so a restart does not help") + ": run rafty repair "
      + ShellWord.operand(context.options().getNodeId());
    state.failAt(index, index, why, Cure.REPLACE);
    stopped.accept(new NodeFailedException(why));
  }
}
