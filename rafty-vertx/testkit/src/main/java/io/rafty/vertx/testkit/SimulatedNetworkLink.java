package io.rafty.vertx.testkit;

import io.rafty.vertx.testkit.internal.Network;
import io.rafty.vertx.testkit.internal.PeerRequestAdapter;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;

/** The link from one process to another server, over the simulated network. */
record SimulatedNetworkLink(Network network, String from, SimEnv caller, SimulatedServer to)
    implements PeerRequestAdapter {

  @Override
  public <Q, A> Future<A> call(PeerRequestType<Q, A> kind, Q request) {
    Promise<A> response = Promise.promise();
    Buffer bytes = kind.asking().encode(request);
    network.sendOnce(from, to.id(), () -> {
      Future<A> answer = to.running() ? kind.ask(to.node().endpoint(), bytes)
        : Future.failedFuture("connection refused by " + to.id());
      answer.onComplete(end -> network.sendOnce(to.id(), from, () -> caller.execute(() -> response.handle(end))));
    });
    return response.future();
  }
}
