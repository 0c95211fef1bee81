package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.Role;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.events.Inspection;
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
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;

/** Passes the requests of other servers and of clients to the node's thread. */
record NodeEndpoint(LocalNode node, NodeThreadInbox inbox, Inspection inspection) implements RaftEndpoint {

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
      if (request.kind() == CommandRequest.Kind.INSPECT && reportsWithoutRunning(request.body())) {
        // Send a report, because a rejection could describe the cause only as text. The report lists no versions of
        // state machines, because the server may restart with other versions.
        return Future.succeededFuture(inspection.reportWithoutVersions(NodeVitals.notRunning(stopped())).toBuffer());
      }
      NodeLoop loop = node.loop();
      loop.refuseForeign(request.clusterId());
      return request.kind() == CommandRequest.Kind.INSPECT ? inspected(loop, request)
        : loop.commands().forwarded(request);
    });
    return answer.map(CommandResponse::result).otherwise(CommandResponse::failure);
  }

  @Override
  public Future<Void> commands(CommandBatchRequest batch, Handler<CommandBatchResponse> responses) {
    return inbox.callForPeer(() -> {
      NodeLoop loop = node.loop();
      loop.refuseForeign(batch.clusterId());
      loop.commands().forwarded(batch, responses);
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

  private boolean reportsWithoutRunning(Buffer question) {
    HealthConditionKind cause = Inspection.asksWhileStarting(question) ? HealthConditionKind.STARTING
      : HealthConditionKind.DISK_FULL;
    return Inspection.asksForReport(question) && node.conditions().stream().anyMatch(cause::is);
  }

  /**
   * Answers an INSPECT request. This needs no configuration, because a server that was just added has none yet, and
   * must still report how much of its snapshot it has received.
   */
  private Future<Buffer> inspected(NodeLoop loop, CommandRequest request) {
    if (Inspection.asksForReport(request.body())) {
      return inspection.own(loop.vitals()).map(JsonObject::toBuffer);
    }
    JsonObject question = question(request.body());
    return loop.repair().respond(question).orElseGet(() -> Future.succeededFuture(loop.applier().compare(question)))
      .map(JsonObject::toBuffer);
  }

  private static JsonObject question(Buffer body) {
    try {
      return body.toJsonValue() instanceof JsonObject json ? json : new JsonObject();
    } catch (DecodeException e) {
      return new JsonObject();
    }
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
        new ScopedCommand(command.key(), command.scopedKey(), command.since(), command.waits(), own), caller));
  }

  @Override
  public Future<Buffer> read(String machine, Buffer query, long maxAgeMillis) {
    return inbox.request(maxAgeMillis > 0 ? RequestKind.STALE_READ : RequestKind.READ, 0,
      (loop, now, deadline, caller) ->
        loop.reads().read(deadline, machine, query, maxAgeMillis, false).onComplete(caller));
  }
}
