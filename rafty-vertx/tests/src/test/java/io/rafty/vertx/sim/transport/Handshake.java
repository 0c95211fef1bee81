package io.rafty.vertx.sim.transport;

import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.RequestOptions;
import java.net.ConnectException;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** An attempt to open the connection of one request. */
final class Handshake {

  private final SimProcess client;
  private final RequestOptions request;
  private final Path there;
  private final Promise<HttpClientRequest> connected = Promise.promise();
  private final Env.Timer timeout;

  private Handshake(SimProcess client, RequestOptions request) {
    Host host = client.host();
    this.client = client;
    this.request = request;
    this.there = new Path(host.network(), host, host.at(request.getHost()));
    this.timeout = client.schedule(request.getConnectTimeout(), () -> connected.tryFail(
      new TimeoutException("no connection to " + there.to().id() + " in " + request.getConnectTimeout() + " ms")));
  }

  static Future<HttpClientRequest> connect(SimProcess client, RequestOptions request) {
    client.host().meter().connects();
    Handshake attempt = new Handshake(client, request);
    attempt.there.send(0, Path.CONNECT_MICROS, attempt::isWanted, attempt::answer);
    return attempt.connected.future();
  }

  private boolean isWanted() {
    return !client.hasEnded() && !connected.future().isComplete();
  }

  private void answer() {
    Optional<SimProcess> server = there.to().process();
    Path back = there.back();
    back.send(0, Path.CONNECT_MICROS, this::isWanted, () -> client.later(() -> end(server, back)));
  }

  private void end(Optional<SimProcess> server, Path back) {
    if (!isWanted()) {
      return;
    }
    timeout.cancel();
    if (server.isEmpty()) {
      client.handle(() -> connected.fail(new ConnectException("Connection refused by " + there.to().id())));
      return;
    }
    Socket near = new Socket(client, there, client.host().tuning());
    Socket far = new Socket(server.get(), back, client.host().tuning());
    ClientRequest opened = new ClientRequest(client, near, request);
    near.connect(far, opened);
    far.connect(near, new ServerRequest(server.get(), far));
    HttpClientRequest facade = opened.facade();
    client.handle(() -> connected.complete(facade));
  }
}
