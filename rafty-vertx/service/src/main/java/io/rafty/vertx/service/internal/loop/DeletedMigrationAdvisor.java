package io.rafty.vertx.service.internal.loop;

import io.rafty.vertx.internal.node.machine.MachineHost;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;

/**
 * Explains how to delete a migration, if this server has stopped because its code lacks the version of a migration that
 * has finished. The server has stopped before the migration began unless its snapshot is newer, so the end of the
 * migration is searched in the rest of the log.
 */
final class DeletedMigrationAdvisor {

  private final MachineHost host;
  private final String name;
  private final TransactionalMachine machine;
  private long searchedUpTo;
  private boolean isReading;
  private boolean hasAdvised;

  DeletedMigrationAdvisor(MachineHost host, String name, TransactionalMachine machine) {
    this.host = host;
    this.name = name;
    this.machine = machine;
  }

  /** Continues the search. Called at each tick. */
  void look() {
    int reached = host.reachedVersion(name);
    if (host.failedAt() == 0 || reached <= host.version(name) || isReading || hasAdvised) {
      return;
    }
    long from = Math.max(searchedUpTo + 1, host.failedAt());
    if (machine.hasFinishedMigration(reached, Optional.empty())) {
      advise(reached);
    } else {
      isReading = true;
      if (!host.readWrites(name, from, entries -> search(from, entries, reached))) {
        isReading = false;
      }
    }
  }

  private void search(long from, List<Optional<Buffer>> entries, int version) {
    isReading = false;
    searchedUpTo = from + entries.size() - 1;
    if (entries.stream().anyMatch(writes -> machine.hasFinishedMigration(version, writes))) {
      advise(version);
    } else if (!entries.isEmpty()) {
      host.context().later(this::look);
    }
  }

  private void advise(int version) {
    hasAdvised = true;
    String advice = "Version " + version + " of '" + machine.application() + "' belongs to a migration that has"
      + " finished. Only if this is new code from which that migration was deleted, and whose handlers expect the"
      + " migrated data, add .requiresVersion(" + version + ") to it. Never add that to code from before the migration,"
      + " such as a rollback: its handlers would misread and corrupt the migrated data";
    host.explainFailure("this server has version " + host.version(name) + ", but all members have reached version "
      + version + ": upgrade this server. " + advice);
    host.context().lines().advise(advice);
  }
}
