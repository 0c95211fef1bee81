package io.rafty.vertx.server;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.Journal;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.LogLines;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.function.Supplier;

/**
 * A damaged journal serves no group: those that need it repair themselves, and the others run without it. Its files
 * are set aside, so that the next start has a journal again.
 */
public final class DamagedJournal {

  private DamagedJournal() {
  }

  /** Waits until a group with other servers has a leader: without a majority, nothing is touched. */
  public static void setAside(Vertx vertx, RaftOptions server, Supplier<Collection<RaftNode>> groups) {
    vertx.setPeriodic(server.getMaxElectionTimeout(), timer -> {
      if (groups.get().stream().anyMatch(group -> group.state().leaderId().isPresent()
        && group.state().configuration().members().size() > 1)) {
        vertx.cancelTimer(timer);
        RepairableFolder.of(vertx, server.getDataFolder() + "/" + Journal.FOLDER, InMemoryLog::create).aside()
          .compose(aside -> aside.move().eventually(aside::close).map(aside.describe()))
          .onComplete((place, failure) -> LogLines.advise(Env.of(vertx), server.getNodeId(), failure == null
            ? "the damaged journal is set aside, in " + place + ": groups write to their own files until the next start"
            : "the damaged journal cannot be set aside: " + failure.getMessage()));
      }
    });
  }
}
