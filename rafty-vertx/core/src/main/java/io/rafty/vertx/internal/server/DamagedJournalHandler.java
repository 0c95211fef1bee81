package io.rafty.vertx.internal.server;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.groups.ServerHealthConditions;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.LogLines;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.Journal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Optional;

/**
 * Handles a damaged journal, which no group can use. Groups that need its entries repair themselves, and the other
 * groups run without it. Its files are quarantined, so that the next start creates a new journal.
 */
public final class DamagedJournalHandler {

  private DamagedJournalHandler() {
  }

  /** Reports the damage. With self-repair, quarantines the journal once a group with other servers has a leader. */
  public static void handle(Vertx vertx, RaftOptions server, CorruptLogException damage,
                            ServerHealthConditions conditions, Future<Void> sharedGroupHasLeader) {
    Env.of(vertx).log(Env.Level.ERROR, String.valueOf(damage.getMessage()), Optional.empty());
    conditions.set(HealthConditionKind.JOURNAL_DAMAGED, "",
      "the journal of this server is damaged, so its groups write to"
      + " their own files, which is slower: check its disk");
    if (!server.isSelfRepair()) {
      return;
    }
    sharedGroupHasLeader.compose(led ->
        RepairableFolder.of(vertx, server.getDataFolder() + "/" + Journal.FOLDER, InMemoryLog::create).aside())
      .compose(quarantine -> quarantine.move().eventually(quarantine::close).map(quarantine.describe()))
      .onComplete(place -> {
        conditions.clear(HealthConditionKind.JOURNAL_DAMAGED, "");
        LogLines.advise(Env.of(vertx), server.getNodeId(), "the damaged journal was quarantined in " + place
          + ": groups write to their own files until the next start");
      }, failure -> conditions.set(HealthConditionKind.JOURNAL_DAMAGED, "",
        "the damaged journal cannot be quarantined: "
        + failure.getMessage()));
  }
}
