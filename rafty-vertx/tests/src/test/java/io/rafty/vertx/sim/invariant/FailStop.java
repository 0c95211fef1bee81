package io.rafty.vertx.sim.invariant;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimDisks;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * A node stops itself only if the disk of its log has failed, a disk was found damaged, the other servers have passed a
 * command on which its state machine failed, or memory ran out there. Any other reason breaks a promise. A snapshot
 * that cannot be stored can be stored later.
 */
final class FailStop implements Observer {

  private static final String GIVEN_UP = "snapshots given up ";

  private final SimCluster cluster;
  private final Map<String, String> notes = new HashMap<>();

  FailStop(SimCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void changed(SimServer server, NodeState state) {
    String note = state.note();
    if (state.running() && !note.equals(notes.put(server.id(), note)) && note.contains("snapshot could not be")) {
      cluster.coverage().count(GIVEN_UP + (note.contains("No space") ? "on a full disk" : "after a failed fsync"));
      if (note.startsWith("the leader's")) {
        cluster.coverage().count("snapshots of leaders given up");
      }
    }
  }

  @Override
  public void failed(SimServer server, Throwable cause) {
    for (Throwable link = cause; link != null && server.disk().hasFailed(); link = link.getCause()) {
      if (link instanceof IOException) {
        cluster.coverage().count("nodes stopped by their disk");
        return;
      }
    }
    SimDisks disks = server.disks();
    if (cause instanceof CorruptLogException && disks.damagedLog().or(disks::damagedSnapshot).isPresent()) {
      cluster.coverage().count(disks.damagedLog().isPresent() ? "flipped bits found" : "damaged snapshots found");
      disks.foundDamage();
      return;
    }
    if (cause instanceof LogUnavailableException && (disks.snapshotsLost() || disks.stray().isPresent())) {
      cluster.coverage().count("halves of a disk refused");
      disks.foundDamage();
      return;
    }
    // the rest of the move needs a new permit, so the server stops if it finds no leader
    if ((cause instanceof CorruptLogException || cause instanceof LogUnavailableException)
      && disks.isPartlySetAside()) {
      cluster.coverage().count("remains of an interrupted repair refused");
      disks.foundDamage();
      return;
    }
    if (cause instanceof LogUnavailableException && cluster.hasNeighbour()) {
      cluster.coverage().count("servers that found another cluster where theirs was");
      return;
    }
    if (cause instanceof NodeFailedException && cause.getCause() instanceof VirtualMachineError) {
      cluster.coverage().count("nodes that try once more with a command");
      return;
    }
    if (cause instanceof NodeFailedException && beginsAgain(server.state(), cause.getMessage())) {
      cluster.coverage().count("nodes that begin again beyond a command");
      return;
    }
    if (cause instanceof NodeFailedException && cluster.hasUnfitCode()
      && cause.getMessage().startsWith("the snapshot cannot be restored")) {
      return;
    }
    if (cause instanceof CorruptLogException) {
      throw new Violation("durability", server.id() + " finds its log damaged: " + cause.getMessage());
    }
    throw new Violation("fail stop", server.id() + " has stopped itself: " + cause);
  }

  /**
   * True if the state machine failed on a command that all servers skip now, or that another server could apply, or if
   * it applied a command that all others skip.
   */
  private boolean beginsAgain(NodeState state, String why) {
    return why.startsWith("the leader has sent a snapshot that covers entry " + (state.lastApplied() + 1) + ",")
      || cluster.servers().stream().filter(SimServer::running)
        .flatMap(each -> each.state().configuration().skipped().stream()).anyMatch(index ->
          index == state.lastApplied() + 1
            || index > state.lastApplied() && why.startsWith("entry " + index + ", at which the state machine had")
            || index <= state.lastApplied() && why.startsWith("an operator has skipped entry " + index + ","));
  }
}
