package io.rafty.vertx.fuzz;

import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.http.Messages;
import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.testkit.internal.PeerRequestAdapter;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;

/** The connection from one server to another. The cluster sees all messages, and may change the answers. */
final class PlayedPeer implements Peer, PeerRequestAdapter, BuiltInMarker {

  private static final long DELAY_MICROS = 300;

  private final PlayedCluster cluster;
  private final PlayedServer from;
  private final String address;

  PlayedPeer(PlayedCluster cluster, PlayedServer from, String address) {
    this.cluster = cluster;
    this.from = from;
    this.address = address;
  }

  @Override
  public <Q, A> Future<A> call(PeerRequestType<Q, A> kind, Q request) {
    Promise<A> promise = Promise.promise();
    Buffer bytes = kind.asking().encode(request);
    int life = from.lives();
    cluster.world().after(DELAY_MICROS, () -> {
      PlayedServer to = cluster.server(address);
      if (to == null) {
        from.execute(() -> promise.tryFail("nobody is at " + address));
        return;
      }
      cluster.heard(to, request);
      kind.ask(to.node().endpoint(), bytes).onComplete(answer -> {
        Buffer reply = answer.succeeded() ? cluster.answered(kind, answer.result())
          : Messages.failure(answer.cause());
        cluster.world().after(DELAY_MICROS, () -> {
          if (from.lives() == life) {
            from.execute(() -> decoded(kind, reply).onComplete(promise));
          }
        });
      });
    });
    return promise.future();
  }

  private static <A> Future<A> decoded(PeerRequestType<?, A> kind, Buffer reply) {
    try {
      return kind.answering().decodeAnswer(reply);
    } catch (MalformedMessageException e) {
      return Future.failedFuture(e);
    }
  }

  @Override
  public Future<Void> close() {
    return Future.succeededFuture();
  }
}
