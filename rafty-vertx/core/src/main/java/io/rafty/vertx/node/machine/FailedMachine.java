package io.rafty.vertx.node.machine;

import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.protocol.raft.AppliedState;
import io.rafty.vertx.protocol.raft.AppliedState.Cure;
import io.rafty.vertx.session.OutdatedException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Handles a state machine that has failed at a command. Its state may be half changed, so no more commands are applied
 * and no queries answered. The node still votes and stores the log: otherwise a command at which all servers fail would
 * stop the cluster, and no majority could decide to skip it.
 */
final class FailedMachine {

  private final NodeContext context;
  private final AppliedState state;
  private final long recovered;
  private final Consumer<Throwable> stopped;
  private final List<Long> skippedAtStart;
  private boolean ending;

  /**
   * Creates the handler while nothing has failed.
   *
   * @param recovered the last entry in the log when the node started
   * @param skipped   the skipped entries that the log listed then
   * @param stopped   called with the failure when the state machine cannot answer any more
   */
  FailedMachine(NodeContext context, AppliedState state, long recovered, List<Long> skipped,
                Consumer<Throwable> stopped) {
    this.skippedAtStart = skipped;
    this.context = context;
    this.state = state;
    this.recovered = recovered;
    this.stopped = stopped;
  }

  /**
   * The state machine has failed at an entry. After an error such as a lack of memory, the command may not be to blame:
   * the node stops, so that a new process can try again, but only once for each command.
   */
  void begin(long index, Throwable failure) {
    state.fail(context.now(), index, failure.toString());
    if (OutdatedException.causes(failure)) {
      state.failAt(index, "the state machine has failed at entry " + index + " (" + failure.getMessage()
        + "): upgrade this server", Cure.UPGRADE);
    }
    if (failure instanceof VirtualMachineError && state.failedAt() > recovered) {
      throw new NodeFailedException("the state machine has failed at entry " + state.failedAt() + " (" + failure
        + "), perhaps because memory ran out: restart the server to try once more", failure);
    }
    stopped.accept(failure);
  }

  /** This server has refused a command as unreadable, but another server has decoded it. */
  void outdated(long index) {
    if (state.failedAt() == 0) {
      String why = "this server needs a newer version: it could not decode entry " + index + ", which other servers"
        + " have applied. Upgrade it; if 'rafty status' then says that its state differs, replace its disk. With"
        + " StateMachine.commandCodec, a server stops before such a command, and an upgrade is all that it needs";
      state.failAt(index, why, Cure.UPGRADE);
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

  /** The state machine has applied an entry. Meanwhile all servers may have decided to skip it. */
  void applied(long index) {
    if (state.passedOver().contains(index)) {
      throw appliedThoughSkipped(index);
    }
  }

  /** Called once a turn. An operator's decision to skip an entry may require this node to stop. */
  void settle() {
    if (state.passedOver().isEmpty()) {
      return;
    }
    for (long skipped : state.passedOver()) {
      if (state.failedAt() == 0 && isStored(skipped)) {
        ending = true;
        differs(skipped, "Its state machine has stored it, so a restart does not help");
      }
    }
    if (!ending) {
      state.appliedThoughPassedOver().ifPresent(this::leaveOut);
    }
    long index = state.failedAt();
    if (!ending && index > 0 && state.passedOver().contains(index) && !state.restored(index)) {
      ending = true;
      // Followers and the operator must learn of the decision first.
      context.after(context.options().getMinElectionTimeout(), () -> {
        throw new NodeFailedException("entry " + index + ", at which the state machine had failed, is now skipped:"
          + " restart the server to continue from its snapshot and log");
      });
    }
  }

  /**
   * True if a state on disk is certain to contain a skipped entry: it has come that far before the skip was known here.
   * A restart would not help, and would hide it.
   */
  private boolean isStored(long skipped) {
    long furthest = context.machines().furthest();
    return skipped == furthest || (skipped < furthest && !skippedAtStart.contains(skipped))
      || (context.machine().outlivesRestarts() && state.appliedThoughPassedOver().equals(Optional.of(skipped)));
  }

  /**
   * After a restart, the node applies its log without the entry, unless its snapshot contains it. In that case the
   * server needs an empty data folder. Until it gets one it goes on voting: there may be no majority without the
   * servers that have to be replaced.
   */
  private void leaveOut(long index) {
    if (!state.restored(index)) {
      throw appliedThoughSkipped(index);
    }
    if (state.failedAt() == 0) {
      differs(index, "The entry is in its snapshot, too");
    }
  }

  private void differs(long index, String where) {
    String why = "an operator has skipped entry " + index + ", but this server had applied it, so its state differs"
      + " from that of the others. " + where + ": only if 'rafty status' shows that the others"
      + " have a leader, move the data folder and any database aside and restart the server with them as its"
      + " peers. If several servers report this, do so one after the other";
    state.failAt(index, why, Cure.REPLACE);
    stopped.accept(new NodeFailedException(why));
  }

  private static NodeFailedException appliedThoughSkipped(long index) {
    return new NodeFailedException("an operator has skipped entry " + index + ", but this server had applied it, so its"
      + " state differs from that of the others: restart the server to apply its log without that entry. If its"
      + " state machine stores its state itself, replace its disk instead");
  }
}
