package io.rafty.vertx.sim;

import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.ScopedCommand;
import io.rafty.vertx.spi.RaftEndpoint;
import io.rafty.vertx.testkit.internal.PeerRequestAdapter;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Reports the requests that a transport passes to a node, and their answers, to the invariant checks.
 *
 * @param ended  true once the node's process has ended
 * @param caller the server that has sent the request that is being passed to the node
 */
record ObservedEndpoint(SimServer server, RaftEndpoint node, BooleanSupplier ended,
                        Supplier<SimServer> caller) implements RaftEndpoint, PeerRequestAdapter {

  @Override
  public <Q, A> Future<A> call(PeerRequestType<Q, A> kind, Q request) {
    SimServer from = caller.get();
    SimCluster cluster = from.cluster();
    boolean foreign = cluster != server.cluster();
    // Operators give a new server only addresses of its own cluster: without a cluster id, it would join any other
    // cluster.
    if (foreign && request instanceof JoinRequest join && join.clusterId().isEmpty()) {
      return Future.failedFuture("nobody is at " + server.address());
    }
    Q arrived = cluster.plant().request(from.id(), server.id(), request);
    if (!foreign) {
      cluster.judges().observeRequest(from, server, arrived);
    }
    return kind.method().apply(node, arrived)
      .map(answer -> cluster.response(server.id(), from.id(), arrived, answer))
      .andThen(end -> {
        if (end.succeeded() && foreign) {
          cluster.judges().observeForeignResponse(server, from, end.result());
        } else if (end.succeeded()) {
          cluster.judges().observeResponse(server, from, arrived, end.result());
        }
      });
  }

  @Override
  public Future<Void> commands(CommandBatchRequest batch, Handler<CommandBatchResponse> responses) {
    SimServer from = caller.get();
    Judges judges = from.cluster().judges();
    boolean foreign = from.cluster() != server.cluster();
    BatchRules rules = new BatchRules(server, batch);
    if (!foreign) {
      batch.commands().forEach(body -> judges.observeRequest(from, server,
        new CommandRequest(batch.clusterId(), CommandRequest.Kind.COMMAND, body, batch.hops())));
      judges.observe(server, () -> rules.checkRequest(from));
    }
    return node.commands(batch, response -> {
      judges.observe(server, () -> rules.checkResponse(response));
      if (foreign) {
        response.outcomes().forEach(outcome -> judges.observeForeignResponse(server, from, outcome));
      }
      responses.handle(response);
    });
  }

  @Override
  public void disconnected(String serverId) {
    if (!ended.getAsBoolean()) {
      server.cluster().coverage().count("exchanges of a leader broken");
      node.disconnected(serverId);
    }
  }

  @Override
  public Future<Buffer> request(String machine, ClientCommand command) {
    return node.request(machine, command);
  }

  @Override
  public Future<Buffer> request(String machine, ScopedCommand command) {
    return node.request(machine, command);
  }

  @Override
  public Future<Buffer> read(String machine, Buffer query, long maxAgeMillis) {
    return node.read(machine, query, maxAgeMillis);
  }
}
