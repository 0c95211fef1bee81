package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeVitals.Follower;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.PeerQuestion.QuarantineRequest;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.reads.Reads;
import io.rafty.vertx.internal.node.snapshots.SnapshotCoordinator;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.DerivedProtocolTimeout;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import java.util.Optional;

/**
 * Decides on the leader whether a server may quarantine its data. The other servers must have all committed entries,
 * and must be able to keep committing without it. Only one server is repaired at a time.
 */
final class QuarantineApprover {

  private final NodeContext context;
  private final RaftCore core;
  private final Reads reads;
  private final SnapshotCoordinator snapshots;
  /** The server that holds the permit, in the incarnation that requested it. */
  private ServerId permitted = ServerId.NONE;
  private long permittedAt;
  private Future<?> firstSnapshot = Future.succeededFuture();

  QuarantineApprover(NodeContext context, RaftCore core, Reads reads, SnapshotCoordinator snapshots) {
    this.context = context;
    this.core = core;
    this.reads = reads;
    this.snapshots = snapshots;
  }

  /**
   * Decides on a request, after confirming the leadership with a quorum. A deposed leader would decide on the basis of
   * outdated members and entries.
   */
  Future<QuarantineDecision> answer(QuarantineRequest request) {
    return !core.isLeader() ? Future.succeededFuture(QuarantineDecision.later(
      "the server that was asked is no longer the leader"))
      : reads.barrier(() -> { }).map(confirmed -> decide(request));
  }

  private QuarantineDecision decide(QuarantineRequest request) {
    Configuration members = core.state().configuration();
    // A server that has lost its hard state is identified by its address, because the cluster manager stores the
    // server's id only in the hard state.
    Optional<Member> member = request.address().isEmpty() ? members.member(request.id()) : members.everybody().stream()
      .filter(each -> Addresses.same(each.address(), request.address())).findFirst();
    if (member.isEmpty()) {
      return QuarantineDecision.never("cluster " + core.clusterId() + " has no member "
        + (request.address().isEmpty() ? "'" + request.id() + "'" : "at " + request.address())
        + ". Check this server's id and peers. To let it join as a new member, " + StartupRepair.BY_HAND);
    }
    String id = member.get().id();
    if (request.needsState() && !snapshots.isAble()) {
      return QuarantineDecision.never("the leader does not support snapshots, so it cannot send its state. To repair"
        + " server '" + id + "' by hand, " + StartupRepair.BY_HAND);
    }
    if (core.isLeader() && !permitted.name().equals(id) && isUnderRepair()) {
      return QuarantineDecision.busy("server '" + permitted.name() + "' is being repaired");
    }
    if (!core.isLeader() || !Quorum.of(members, other -> !other.equals(id) && countsForQuorum(other, request))) {
      return QuarantineDecision.later("the other servers have no up-to-date quorum without '" + id + "'");
    }
    if (!request.running() && follower(id).filter(Follower::alive).isPresent()) {
      return QuarantineDecision.later("the leader is still in contact with a server named '" + id + "'");
    }
    if (request.needsState() && !snapshots.exist()) {
      // request a snapshot, because only an attempt shows whether the state machine supports snapshots
      if (firstSnapshot.isComplete()) {
        firstSnapshot = snapshots.request().compose(SnapshotStore.Reader::close);
      }
      return QuarantineDecision.busy(
        "the leader is taking its first snapshot. If this persists, see its note in 'rafty status'");
    }
    permitted = member.get().serverId();
    permittedAt = context.now();
    return QuarantineDecision.GRANTED;
  }

  private Optional<Follower> follower(String id) {
    return core.followers().stream().filter(each -> each.id().equals(id)).findFirst();
  }

  /**
   * Whether a member counts toward the quorum. While the requester still runs, it may be ahead of the other members, so
   * they only have to keep up, and need not have all committed entries.
   */
  private boolean countsForQuorum(String id, QuarantineRequest request) {
    return hasAllCommitted(id) || (request.running() && !core.lagging().contains(id) && !core.setBack().contains(id)
      && (id.equals(context.options().getNodeId())
        || follower(id).filter(each -> each.alive() && each.matchIndex() > 0).isPresent()));
  }

  private boolean hasAllCommitted(String id) {
    long committed = core.appliedState().commitIndex();
    return id.equals(context.options().getNodeId()) ? core.state().durableIndex() >= committed
      : follower(id).filter(each -> each.alive() && each.matchIndex() >= committed).isPresent();
  }

  /** Releases the permit once the repair has ended, so that later lag is not mistaken for a repair. */
  void tick() {
    if (!permitted.equals(ServerId.NONE) && !isUnderRepair()) {
      permitted = ServerId.NONE;
    }
  }

  /**
   * True while the permitted server is being repaired. A repair counts as ended when the new incarnation has caught up,
   * when the server stays silent, or when it never restarts.
   */
  private boolean isUnderRepair() {
    long since = context.now() - permittedAt;
    return follower(permitted.name()).filter(server -> {
      if (!server.alive()) {
        return since < DerivedProtocolTimeout.GONE.millis(context.options());
      } else if (core.state().configuration().member(permitted).isPresent()) {
        return since < DerivedProtocolTimeout.REPAIR_ORDER.millis(context.options());
      }
      return server.matchIndex() == 0 || core.lagging().contains(server.id());
    }).isPresent();
  }
}
