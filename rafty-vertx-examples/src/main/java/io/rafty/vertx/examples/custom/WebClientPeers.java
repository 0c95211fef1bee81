package io.rafty.vertx.examples.custom;

import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.WireCodec;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.RaftEndpoint;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.core.http.PoolOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.util.List;
import java.util.function.Function;

/** A transport that sends each message as an ordinary HTTP request. */
// tag::transport[]
record WebClientPeers(Vertx vertx, List<String> servers) implements PeersProvider {

  @Override
  public Future<List<String>> addresses() {
    return Future.succeededFuture(servers);
  }

  @Override
  public Peer connect(String address) {
    // a client for each peer, so that closing a silent peer closes its connections
    HttpClient http = vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(32));
    WebClient client = WebClient.wrap(http);
    return WireCodec.peer(request -> client.postAbs("http://" + address + "/raft").sendBuffer(request)
      .expecting(HttpResponseExpectation.SC_OK).map(HttpResponse::body), http::close);
  }

  /** Receives the requests of the other servers. */
  static void mount(Router router, RaftEndpoint node) {
    Function<Buffer, Future<Buffer>> handler = WireCodec.handler(node);
    int maxBytes = 16 << 20; // well above maxCommandBytes and maxBytesPerAppend
    router.post("/raft").handler(context -> Bodies.read(context, maxBytes,
      body -> handler.apply(body).onSuccess(response -> Bodies.answer(context, response))));
  }
}
// end::transport[]
