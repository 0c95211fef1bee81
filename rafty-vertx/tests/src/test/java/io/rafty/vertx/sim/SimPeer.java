package io.rafty.vertx.sim;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.http.Messages;
import io.rafty.vertx.http.Overtaking;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.testkit.internal.PeerRequestAdapter;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.net.ConnectException;

/** A peer over the simulated network. Messages pass through the production codec. */
final class SimPeer implements Peer, PeerRequestAdapter, BuiltInMarker {

  private final SimCluster cluster;
  private final SimServer from;
  private final String name;
  private final Overtaking overtaking = new Overtaking();

  SimPeer(SimCluster cluster, SimServer from, String name) {
    this.cluster = cluster;
    this.from = from;
    this.name = name;
  }

  @Override
  public <Q, A> Future<A> call(PeerRequestType<Q, A> kind, Q request) {
    Promise<A> response = Promise.promise();
    String address = cluster.names().resolve(from, name);
    if (address.equals(Names.SILENCE)) {
      return response.future();
    }
    // Operators give a new server only addresses of its own cluster: without a cluster id, it would join any other one.
    SimServer to = cluster.at(address);
    boolean foreign = to != null && to.cluster() != cluster;
    if (to == null || foreign && request instanceof JoinRequest join && join.clusterId().isEmpty()) {
      cluster.world().after(500, () -> response.tryFail("nobody is at " + address));
      return response.future();
    }
    Buffer bytes = kind.asking().encode(request);
    SimEnv caller = from.env();
    boolean overtakes = overtaking.sends(kind.asking(), request, response.future());
    send(kind.asking(), to, bytes.length(), overtakes, () -> {
      if (!to.running() || !to.address().equals(address)) {
        sendBack(to, caller, 0, overtakes,
          () -> response.tryFail(new ConnectException("Connection refused by " + address)));
        return;
      }
      Q arrived;
      try {
        arrived = cluster.plant().request(from.id(), to.id(), kind.asking().decode(bytes));
      } catch (MalformedMessageException malformed) {
        sendBack(to, caller, 0, overtakes, () -> response.tryFail(malformed));
        return;
      }
      if (!foreign) {
        cluster.judges().observeRequest(from, to, arrived);
      }
      kind.method().apply(to.node().endpoint(), arrived).onComplete(result -> {
        Buffer reply;
        if (result.succeeded()) {
          A given = cluster.response(to.id(), from.id(), arrived, result.result());
          if (foreign) {
            cluster.judges().observeForeignResponse(to, from, given);
          } else {
            cluster.judges().observeResponse(to, from, arrived, given);
          }
          reply = kind.answering().encode(given);
        } else {
          reply = Messages.failure(result.cause());
        }
        afterDelay(request, () -> sendBack(to, caller, reply.length(), overtakes,
          () -> kind.answering().decodeAnswer(reply).onComplete(response::tryComplete, response::tryFail)));
      });
    });
    return response.future();
  }

  /** The network may duplicate all messages except commands. */
  private void send(WireMessageType<?> kind, SimServer to, int bytes, boolean overtakes, Runnable handler) {
    Runnable arrival = () -> {
      if (to.running() && to.env() instanceof EventLoopEnv receiver) {
        receiver.read(bytes, handler);
      } else {
        handler.run();
      }
    };
    write(from.env(), bytes, () -> {
      if (kind == WireMessageType.COMMAND_REQUEST) {
        cluster.network().sendOnce(from.id(), to.id(), bytes, overtakes, arrival);
      } else {
        cluster.network().send(from.id(), to.id(), bytes, overtakes, arrival);
      }
    });
  }

  private void afterDelay(Object request, Runnable respond) {
    long micros = cluster.responseDelay(request);
    if (micros == 0) {
      respond.run();
    } else {
      cluster.world().after(micros, respond);
    }
  }

  private void sendBack(SimServer to, SimEnv caller, int bytes, boolean overtakes, Runnable handler) {
    write(to.env(), bytes,
      () -> cluster.network().send(to.id(), from.id(), bytes, overtakes, () -> handle(caller, bytes, handler)));
  }

  private static void write(SimEnv sender, int bytes, Runnable departure) {
    if (sender instanceof EventLoopEnv loop) {
      loop.write(bytes, departure);
    } else {
      departure.run();
    }
  }

  /** Runs the handler of something that has arrived from the network on the thread of its receiver. */
  static void handle(SimEnv receiver, int bytes, Runnable handler) {
    if (receiver instanceof EventLoopEnv loop) {
      loop.read(bytes, handler);
    } else {
      receiver.execute(handler);
    }
  }

  /** Always fails: this is only a hint, and the caller must tolerate its failure. */
  @Override
  public void warmUp() {
    throw new IllegalStateException("cannot connect to " + name + " in advance");
  }

  /** Likewise. */
  @Override
  public void heardFrom() {
    warmUp();
  }

  @Override
  public Future<CommandResponse> command(CommandRequest request) {
    return from.commandPool().map(pool -> pool.send(() -> call(PeerRequestType.COMMAND, request)))
      .orElseGet(() -> call(PeerRequestType.COMMAND, request));
  }

  @Override
  public Future<JoinResponse> join(JoinRequest request) {
    if (cluster.losesGreetings() && isGreeting(request)) {
      return Future.failedFuture("the greeting is lost");
    }
    return call(PeerRequestType.JOIN, request);
  }

  /** A server that waits for nothing, as its note shows, or has just been founded, says that it knows no leader. */
  private boolean isGreeting(JoinRequest request) {
    NodeState state = from.state();
    boolean justFounded = state.durableIndex() == 0 && state.lastIndex() == 1;
    return !request.fresh() && !request.leaving() && !request.peers().isEmpty() && state.leaderId().isEmpty()
      && (state.note().isEmpty() || justFounded);
  }

  @Override
  public Future<Void> close() {
    return Future.succeededFuture();
  }
}
