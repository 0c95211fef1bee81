package io.rafty.vertx.internal.node.snapshots;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.MigratedCommand;
import io.rafty.vertx.internal.spi.BuiltInStateMachine;
import java.util.ArrayList;
import java.util.List;

/**
 * Sets the deadlines of the option {@code eraseWithin}, and reports any data that misses them. Each server works in
 * rounds, independently of the other servers. A snapshot must cover the entries that were applied when a round began,
 * and the next round removes them from the log. A segment ends with each snapshot, so it is deleted at most three
 * rounds after its first entry.
 *
 * <p>Stored results are replicated, so only an entry can remove them. If no command comes, a server sends an entry that
 * contains only the cluster time. An idle cluster stops sending such entries once no result is overdue and its logs are
 * empty.
 */
final class Erasure {

  /**
   * The work of a round is checked and repeated at least this often. A round may last for days, and a server that is
   * restarted daily must still make progress.
   */
  private static final long MAX_CHECK_MILLIS = 60_000;

  private final NodeContext context;
  private final RaftCore core;
  private final CommandRouter commands;
  private final HealthConditions conditions;
  private final Compaction compaction;
  private final SnapshotCoordinator snapshots;
  private final long roundMillis;
  private final List<BuiltInStateMachine> histories;
  private Env.Timer timer = () -> { };
  private long nextRoundAt;
  private boolean isHistoryDue;
  /**
   * The last entry that was applied when this round began. The next two fields hold the values of the two rounds before
   * it.
   */
  private long snapshotUpTo;
  private long compactUpTo;
  private long overdueUpTo;
  /** The last entry that was committed when this round began. The next field holds the value of the previous round. */
  private long committedUpTo;
  private long applyUpTo;

  Erasure(NodeContext context, RaftCore core, CommandRouter commands, HealthConditions conditions,
          Compaction compaction, SnapshotCoordinator snapshots) {
    this.context = context;
    this.core = core;
    this.commands = commands;
    this.conditions = conditions;
    this.compaction = compaction;
    this.snapshots = snapshots;
    this.roundMillis = context.options().getEraseWithin() / FixedLimits.ERASURE_ROUNDS;
    this.histories = context.machines().builtIn();
    if (roundMillis > 0) {
      // The stored snapshot has an unknown age, and may date from before the option, so the first round replaces it.
      snapshotUpTo = compaction.newest() + 1;
      isHistoryDue = true;
      nextRoundAt = context.now() + roundMillis;
      scheduleCheck();
    }
  }

  private void scheduleCheck() {
    timer = context.after(Math.max(1, Math.min(MAX_CHECK_MILLIS, nextRoundAt - context.now())), this::check);
  }

  private void check() {
    if (context.now() >= nextRoundAt) {
      nextRoundAt = context.now() + roundMillis;
      overdueUpTo = compactUpTo;
      // a server that has applied nothing has no snapshot to replace
      compactUpTo = core.lastApplied() == 0 ? 0 : snapshotUpTo;
      snapshotUpTo = Math.max(snapshotUpTo, core.lastApplied());
      applyUpTo = committedUpTo;
      committedUpTo = core.appliedState().commitIndex();
      isHistoryDue = true;
    }
    if (!snapshots.isDamaged()) {
      compaction.compactUnneededTo(Math.min(compactUpTo, core.lastApplied()));
    }
    if (!snapshots.renewUpTo(snapshotUpTo) || context.machine().hasExpiredSessionsAt(commands.timeForQueries())) {
      sendTime();
    }
    conditions.set(HealthConditionKind.ERASURE_DELAYED, delays());
    context.wake();
    scheduleCheck();
  }

  /**
   * Sends an entry that contains only the cluster time. Only a server that is up to date sends it, because no other
   * server can know that the entry is needed. After a failure, the next check tries again.
   */
  private void sendTime() {
    if (core.lastApplied() > 0 && commands.hasAppliedAllCommitted() && core.appliedState().failedAt() == 0) {
      commands.perform(context.now(), MigratedCommand.onlyTime(), (answer, failure) -> { });
    }
  }

  boolean isHistoryDue() {
    return isHistoryDue;
  }

  /** Called between two commands, and before each snapshot. */
  void eraseHistoryIfDue() {
    if (isHistoryDue) {
      isHistoryDue = false;
      histories.forEach(BuiltInStateMachine::eraseHistory);
    }
  }

  private String delays() {
    List<String> causes = new ArrayList<>();
    if (compaction.newest() < overdueUpTo) {
      causes.add(context.options().isWitness() ? "this witness has received no recent snapshot: check that the leader"
        + " has the option too" : "this server has completed no recent snapshot: check its other conditions, that the"
        + " leader has the option too, and that a snapshot takes less than " + roundMillis + " ms");
    }
    if (core.lastApplied() < applyUpTo) {
      causes.add("this server has not applied old entries: check its other conditions");
    }
    // after its expiry, a result needs up to one more round to leave the snapshots
    long longestUnused = context.options().getEraseWithin() - roundMillis;
    if (context.machine().hasSessionsUnusedSince(commands.timeForQueries() - longestUnused)) {
      causes.add("stored results have not expired: check that all servers have this option and the same"
        + " sessionTimeout, and wait until any earlier, longer sessionTimeout has passed");
    }
    compaction.eraseFailure().ifPresent(why -> causes.add("the log keeps old entries, because " + why));
    histories.forEach(history -> history.whyHistoryRemains().ifPresent(causes::add));
    core.followers().stream().filter(follower -> !follower.alive() || follower.matchIndex() < overdueUpTo)
      .forEach(follower -> causes.add("server '" + follower.id() + "' is down or behind, and must catch up"));
    return causes.isEmpty() ? "" : "deleted data may remain for longer than option eraseWithin allows: "
      + String.join("; ", causes);
  }

  void close() {
    timer.cancel();
  }
}
