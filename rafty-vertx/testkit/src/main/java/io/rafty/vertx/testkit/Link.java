package io.rafty.vertx.testkit;

import io.rafty.vertx.http.MessageKind;
import io.rafty.vertx.http.WireCodec;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.sim.Network;
import io.rafty.vertx.sim.SimEnv;
import io.rafty.vertx.spi.RaftRequests;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.function.BiFunction;

/** The way from one process to another server, over the simulated network. */
record Link(Network network, String from, SimEnv caller, SimulatedServer to) implements RaftRequests {

  private <Q, A> Future<A> call(MessageKind<Q> kind, Q request, BiFunction<RaftRequests, Q, Future<A>> handler) {
    Promise<A> response = Promise.promise();
    Buffer bytes = WireCodec.encode(kind, request);
    network.sendOnce(from, to.id(), () -> {
      Future<A> answer = to.running() ? handler.apply(to.node().endpoint(), WireCodec.decode(kind, bytes))
        : Future.failedFuture("connection refused by " + to.id());
      answer.onComplete(end -> network.sendOnce(to.id(), from, () -> caller.execute(() -> response.handle(end))));
    });
    return response.future();
  }

  @Override
  public Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
    return call(MessageKind.APPEND_ENTRIES, request, RaftRequests::appendEntries);
  }

  @Override
  public Future<RequestVoteResponse> requestVote(RequestVote request) {
    return call(MessageKind.REQUEST_VOTE, request, RaftRequests::requestVote);
  }

  @Override
  public Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
    return call(MessageKind.INSTALL_SNAPSHOT, request, RaftRequests::installSnapshot);
  }

  @Override
  public Future<CommandResponse> command(CommandRequest request) {
    return call(MessageKind.COMMAND_REQUEST, request, RaftRequests::command);
  }

  @Override
  public Future<JoinResponse> join(JoinRequest request) {
    return call(MessageKind.JOIN_REQUEST, request, RaftRequests::join);
  }
}
