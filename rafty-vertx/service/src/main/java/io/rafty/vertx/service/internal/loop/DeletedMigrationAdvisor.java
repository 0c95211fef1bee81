package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.machine.NodeParts;
import io.rafty.vertx.internal.protocol.raft.AppliedState;
import io.rafty.vertx.internal.session.DecodedCommandEntry;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;

/**
 * Explains how to delete a migration, if this server has stopped because its code lacks the version of a migration that
 * has finished. The server has stopped before the migration began unless its snapshot is newer, so the end of the
 * migration is searched in the rest of the log.
 */
final class DeletedMigrationAdvisor {

  private final NodeContext context;
  private final AppliedState state;
  private final String name;
  private final TransactionalMachine machine;
  private long searchedUpTo;
  private boolean isReading;
  private boolean hasAdvised;

  DeletedMigrationAdvisor(NodeParts node, String name, TransactionalMachine machine) {
    this.context = node.context();
    this.state = node.core().appliedState();
    this.name = name;
    this.machine = machine;
  }

  /** Continues the search. Called at each tick. */
  void look() {
    int reached = context.machines().reached(name);
    if (state.failedAt() == 0 || reached <= context.machines().version(name) || isReading || hasAdvised) {
      return;
    }
    long from = Math.max(searchedUpTo + 1, state.failedAt());
    if (machine.hasFinishedMigration(reached, Optional.empty())) {
      advise(reached);
    } else if (from <= state.commitIndex() && !state.snapshotCovers(from)) {
      isReading = true;
      int count = (int) Math.min(state.commitIndex() - from + 1, context.options().getMaxEntriesPerAppend());
      context.readLog(from, count, entries -> search(from, entries, reached));
    }
  }

  private void search(long from, List<LogEntry> entries, int version) {
    isReading = false;
    searchedUpTo = from + entries.size() - 1;
    if (entries.stream().anyMatch(entry -> machine.hasFinishedMigration(version, writesIn(entry)))) {
      advise(version);
    } else if (!entries.isEmpty()) {
      context.later(this::look);
    }
  }

  private Optional<Buffer> writesIn(LogEntry entry) {
    return entry.type() != EntryType.COMMAND ? Optional.empty() : DecodedCommandEntry.of(entry.data())
      .filter(decoded -> decoded.machine().equals(name)).map(decoded -> decoded.parts().get("writes"));
  }

  private void advise(int version) {
    hasAdvised = true;
    String advice = "Version " + version + " of '" + machine.application() + "' belongs to a migration that has"
      + " finished. Only if this is new code from which that migration was deleted, and whose handlers expect the"
      + " migrated data, add Service.version(" + version + ") to it. Never add that to code from before the migration,"
      + " such as a rollback: its handlers would misread and corrupt the migrated data";
    state.failAt(state.failedAt(), state.failedUpTo(), "this server has version " + context.machines().version(name)
      + ", but all members have reached version " + version + ": upgrade this server. " + advice, state.cure());
    context.lines().advise(advice);
    context.wake();
  }
}
