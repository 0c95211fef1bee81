package io.rafty.vertx.client;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.transport.wire.RouteRequest;
import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.ClientSSLOptions;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Sends commands with the real calls and sessions of a {@link RaftClient}, over the simulator's network. */
public final class SimulatedClient implements Function<Buffer, Future<Buffer>>, Env, Transport {

  private static final String NAME = "client";

  private final SimCluster cluster;
  private final List<String> ids;
  private final int proxyLimitBytes;
  private final RandomGenerator random;
  private final ClientCore core;

  /** Creates a client of these servers, behind a proxy that rejects commands above that size. */
  public SimulatedClient(SimCluster cluster, List<String> ids, int proxyLimitBytes) {
    this.cluster = cluster;
    this.ids = ids;
    this.proxyLimitBytes = proxyLimitBytes;
    this.random = cluster.world().split(NAME);
    this.core = new ClientCore(new RaftClientOptions().setDiscovery(random.nextBoolean())
      .setServers(ids.stream().map(SimulatedClient::addressOf).toList()).validate(), this, random, this);
  }

  private static String addressOf(String id) {
    return "s" + id + ":1";
  }

  @Override
  public Future<Buffer> apply(Buffer command) {
    return Future.future(caller ->
      core.begin(ClientRequest.command(command), RaftClientOptions.DEFAULT_REQUEST_TIMEOUT, caller::handle));
  }

  @Override
  public Attempt send(Server server, ClientRequest message, Runnable sending, Consumer<AttemptResult> then) {
    SimServer to = cluster.server(server.address().host().substring(1));
    AtomicBoolean cancelled = new AtomicBoolean();
    sending.run();
    cluster.network().sendOnce(NAME, to.id(), () -> serve(to, message).onSuccess(reply ->
      cluster.network().sendOnce(to.id(), NAME, () -> {
        if (!cancelled.get()) {
          then.accept(reply);
        }
      })));
    return () -> cancelled.set(true);
  }

  private Future<AttemptResult> serve(SimServer server, ClientRequest message) {
    if (!server.running()) {
      return Future.succeededFuture(HttpResponses.refused("could not be reached", 0));
    } else if (message.isStatus()) {
      return Future.succeededFuture(new AttemptResult.Answered(status(server).toBuffer(), 0));
    } else if (message.body().length() > proxyLimitBytes) {
      return Future.succeededFuture(
        HttpResponses.of(message, new HttpResponses.Head(413, "", "", ""), Buffer.buffer()));
    }
    RouteRequest frame = message.frame();
    return server.node().endpoint()
      .request("", new ClientCommand(message.session(), frame.number(), frame.lowest(), frame.since(), frame.body()))
      .<AttemptResult>map(result -> new AttemptResult.Answered(result, server.state().lastApplied()))
      .otherwise(failure -> failed(server.state(), message, failure));
  }

  private static AttemptResult failed(NodeState state, ClientRequest message, Throwable failure) {
    if (!(failure instanceof RejectedException rejected)) {
      return HttpResponses.unclear(failure.getMessage());
    }
    JsonObject body = JsonObject.of("error", rejected.reason().name(), "reason", rejected.getMessage(),
      "cause", rejected.overloadCause(), "leaderAddress", state.leaderId().map(SimulatedClient::addressOf).orElse(""));
    boolean isTemporary = rejected.reason() != RejectedException.Reason.KEY_EXPIRED;
    return HttpResponses.of(message, new HttpResponses.Head(isTemporary ? 503 : 410, "", isTemporary ? "1" : "",
      Long.toString(state.lastApplied())), body.toBuffer());
  }

  private JsonObject status(SimServer server) {
    NodeState state = server.state();
    JsonObject status = JsonObject.of("id", server.id(), "clusterId", state.configuration().clusterId(), "commitIndex",
      state.commitIndex(), "members", new JsonArray(ids.stream()
        .map(id -> JsonObject.of("id", id, "address", addressOf(id), "role", "VOTER")).toList()));
    state.leaderId().ifPresent(leader -> status.put("leader", leader).put("leaderAddress", addressOf(leader)));
    return status;
  }

  @Override
  public Future<Void> updateSSLOptions(ClientSSLOptions tls) {
    throw new UnsupportedOperationException("the simulated network has no TLS");
  }

  @Override
  public void updateBearerToken(String token) {
    throw new UnsupportedOperationException("the simulated servers need no token");
  }

  @Override
  public Future<Void> close() {
    return Future.succeededFuture();
  }

  @Override
  public long now() {
    return cluster.world().millis();
  }

  @Override
  public boolean inContext() {
    return true;
  }

  @Override
  public void execute(Runnable task) {
    schedule(0, task);
  }

  @Override
  public Timer schedule(long delayMillis, Runnable task) {
    AtomicBoolean cancelled = new AtomicBoolean();
    cluster.world().after(1 + 1000 * delayMillis, () -> {
      if (!cancelled.get()) {
        task.run();
      }
    });
    return () -> cancelled.set(true);
  }

  @Override
  public RandomGenerator random() {
    return random;
  }
}
