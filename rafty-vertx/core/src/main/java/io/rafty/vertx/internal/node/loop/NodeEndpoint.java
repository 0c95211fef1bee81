package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Role;
import io.rafty.vertx.internal.health.PeerQuestion;
import io.rafty.vertx.internal.health.PeerQuestion.Report;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.events.NodeReporter;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.message.ScopedCommand;
import io.rafty.vertx.spi.RaftEndpoint;
import io.rafty.vertx.spi.RaftMeasurements.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;

/** Passes the requests of other servers and of clients to the node's thread. */
record NodeEndpoint(LocalNode node, NodeThreadInbox inbox, NodeReporter reporter) implements RaftEndpoint {

  @Override
  public Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
    return inbox.callForPeer(() -> node.loop().appendEntries(request));
  }

  @Override
  public Future<RequestVoteResponse> requestVote(RequestVote request) {
    return inbox.callForPeer(() -> node.loop().requestVote(request));
  }

  @Override
  public Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
    return inbox.callForPeer(() -> node.loop().snapshots().receive(request));
  }

  @Override
  public Future<CommandResponse> command(CommandRequest request) {
    Future<Buffer> answer = inbox.callForPeer(() -> {
      if (request.kind() == CommandRequest.Kind.INSPECT) {
        return answer(PeerQuestion.read(request.body()), request.clusterId()).map(JsonObject::toBuffer);
      }
      NodeLoop loop = loopOf(request.clusterId());
      return loop.commands().forwarded(request);
    });
    return answer.map(CommandResponse::result).otherwise(CommandResponse::failure);
  }

  @Override
  public Future<Void> commands(CommandBatchRequest batch, Handler<CommandBatchResponse> responses) {
    return inbox.callForPeer(() -> {
      loopOf(batch.clusterId()).commands().forwarded(batch, responses);
      return Future.succeededFuture();
    });
  }

  /** A node that restarts for a repair tells its application that it runs, but other servers cannot count on it. */
  private NodeState stopped() {
    NodeState state = node.state();
    return new NodeState(state.id(), Role.STOPPED, state.term(), state.votedFor(), state.leaderId(),
      state.commitIndex(), state.lastApplied(), state.lastIndex(), state.durableIndex(), state.configuration(), false,
      state.note());
  }

  /** The running node. Throws a rejection unless it runs, and belongs to that cluster. */
  private NodeLoop loopOf(String clusterId) {
    NodeLoop loop = node.loop();
    loop.refuseForeign(clusterId);
    return loop;
  }

  /**
   * Answers an INSPECT request. This needs no configuration, because a server that was just added has none yet, and
   * must still report how much of its snapshot it has received.
   */
  private Future<JsonObject> answer(PeerQuestion question, String clusterId) {
    HealthConditionKind cause =
      question == Report.WHILE_STARTING ? HealthConditionKind.STARTING : HealthConditionKind.DISK_FULL;
    if (question instanceof Report && node.conditions().stream().anyMatch(cause::is)) {
      // a rejection could describe only as text why the node does not run
      return Future.succeededFuture(reporter.notRunningForPeers(stopped()));
    }
    NodeLoop loop = loopOf(clusterId);
    return switch (question) {
      case Report report -> report != Report.BRIEF ? reporter.full(loop.vitals(), loop::describe)
        : Future.succeededFuture(reporter.brief(loop.vitals(), loop::describe).toJson());
      case PeerQuestion.Comparison comparison -> Future.succeededFuture(loop.applier().compare(comparison));
      case PeerQuestion.RepairOrder order -> loop.repair().answer(order);
      case PeerQuestion.QuarantineRequest request -> loop.repair().answer(request);
      case PeerQuestion.Unknown _ -> throw new RejectedException(Reason.MALFORMED, "node '" + node.state().id()
        + "' does not know the question in this INSPECT request: check that all servers run the same release");
    };
  }

  @Override
  public Future<JoinResponse> join(JoinRequest request) {
    return inbox.callForPeer(() -> node.loop().join(request));
  }

  @Override
  public void disconnected(String serverId) {
    inbox.callForPeer(() -> {
      node.loop().disconnected(serverId);
      return Future.succeededFuture();
    });
  }

  @Override
  public Future<Buffer> request(String machine, ClientCommand command) {
    return inbox.request(RequestKind.COMMAND, 0,
      (loop, now, deadline, caller) -> loop.commands().request(now, deadline, machine, command, caller));
  }

  @Override
  public Future<Buffer> request(String machine, ScopedCommand command) {
    return inbox.requestWithCopy(RequestKind.COMMAND, machine, command.command(),
      own -> (loop, now, deadline, caller) -> loop.commands().admit(machine, own).request(now, deadline,
        new ScopedCommand(command.key(), command.subjectKey(), command.unscopedKey(), command.since(), command.waits(),
          own), caller));
  }

  @Override
  public Future<Buffer> read(String machine, Buffer query, long maxAgeMillis) {
    return inbox.request(maxAgeMillis > 0 ? RequestKind.STALE_READ : RequestKind.READ, 0,
      (loop, now, deadline, caller) ->
        loop.reads().read(deadline, machine, query, maxAgeMillis, false).onComplete(caller));
  }
}
