package io.rafty.vertx.metrics;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvRoutes;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.page.ClusterPage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import java.util.concurrent.Callable;

/** Runs a server with everything except monitoring, and returns what it has done. */
public final class BareApplication implements Callable<String> {

  private static <T> T await(Future<T> future) {
    return future.await();
  }

  @Override
  public String call() {
    Vertx vertx = Vertx.vertx();
    try {
      Promise<Void> leads = Promise.promise();
      RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("bare").setHost("127.0.0.1").setPort(0),
          KeyValueStateMachine.create())
        .log(InMemoryLog.create()).snapshots(InMemorySnapshots.create())
        .routes((router, node) -> {
          KvRoutes.mount(router, node, 1 << 16);
          ClusterPage.create(vertx, node).mount(router, "/cluster");
          node.onChange(state -> {
            if (state.isLeader()) {
              leads.tryComplete();
            }
          });
        });
      await(vertx.deployVerticle(server));
      await(leads.future());
      await(server.node().request(KvCommand.CODEC.encode(
        KvCommand.put("key", Buffer.buffer("value"), KvCommand.ANY))));
      HttpClient client = vertx.createHttpClient();
      int page = await(client.request(HttpMethod.GET, server.actualPort(), "127.0.0.1", "/cluster/")
        .compose(request -> request.send()).map(HttpClientResponse::statusCode));
      await(client.close());
      return "put, page of " + page + ", " + measured(server.node());
    } finally {
      await(vertx.close());
    }
  }

  /** Tries to create meters without their dependency. */
  private static String measured(RaftNode node) {
    try {
      return WantedMeters.of(node);
    } catch (NoClassDefFoundError e) {
      return e.getClass().getSimpleName();
    }
  }

  /** A separate class, since only this needs the missing dependency. */
  private static final class WantedMeters {

    static String of(RaftNode node) {
      return RaftMeters.create(node, new io.micrometer.core.instrument.simple.SimpleMeterRegistry()).toString();
    }
  }
}
