package io.rafty.vertx.client;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.ClientSSLOptions;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Callers whose context does not say on which thread they are, or is closed before the answer comes. */
class CallersTest {

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** Passes each request, and the callback for its result, to a test. */
  private record Wire(BiConsumer<ClientRequest, Consumer<AttemptResult>> sent) implements Transport {

    @Override
    public Attempt send(Server server, ClientRequest message, Runnable sending, Consumer<AttemptResult> then) {
      sent.accept(message, then);
      return () -> { };
    }

    @Override
    public Future<Void> updateSSLOptions(ClientSSLOptions tls) {
      return Future.succeededFuture();
    }

    @Override
    public void updateBearerToken(String token) {
      // not used
    }

    @Override
    public Future<Void> close() {
      return Future.succeededFuture();
    }
  }

  private RaftClient client(BiConsumer<ClientRequest, Consumer<AttemptResult>> sent) {
    return RaftClient.create(Env.of(vertx), new RaftClientOptions().setServers(List.of("a:1")).setDiscovery(false)
      .setRequestTimeout(Waiting.HANGS).setAttemptTimeout(Waiting.HANGS).setMaxConcurrentRequests(1), new Wire(sent));
  }

  /** Completes with true if the work of a node, of shared data or of a client is done on an event loop. */
  private static final class Worked {

    private final Promise<Boolean> onEventLoop = Promise.promise();

    private void here() {
      onEventLoop.tryComplete(Context.isOnEventLoopThread());
    }
  }

  /** Within {@code executeBlocking}, the current context is that of the verticle, but its event loop goes on. */
  @Test
  void blockingCodeDoesNotDoTheWorkOfANodeOrSharedDataOrAClientOnItsOwnThread() {
    Worked node = new Worked();
    Worked sharedData = new Worked();
    Worked client = new Worked();
    vertx.getOrCreateContext().runOnContext(hop -> {
      RaftNode alone = RaftNode.create(vertx, new RaftOptions().setNodeId("a").setAddress("a"),
        new ForwardingLog(InMemoryLog.create()) {
          @Override
          public Future<RecoveredLog> open() {
            node.here();
            return super.open();
          }
        }, SnapshotStore.none(), SharedStateMachine.create(), InProcessPeers.create());
      RaftSharedData shared = RaftSharedData.create(vertx, alone);
      RaftClient remote = client((message, then) -> client.here());
      Codec<String> codec = Codec.of(value -> {
        sharedData.here();
        return Buffer.buffer(value);
      }, Buffer::toString);
      shared.getAsyncMap("m", codec).onSuccess(map -> vertx.executeBlocking(() -> {
        alone.start();
        map.put("k", "v");
        return remote.read(Buffer.buffer("x"));
      }));
    });
    assertTrue(await(node.onEventLoop.future()), "the node");
    assertTrue(await(sharedData.onEventLoop.future()), "the shared data");
    assertTrue(await(client.onEventLoop.future()), "the client");
  }

  @Test
  void aCallerThatIsUndeployedBeforeItsAnswerLeavesItsPlaceToTheNext() {
    Promise<Consumer<AttemptResult>> first = Promise.promise();
    AttemptResult status = new AttemptResult.Answered(Buffer.buffer("{\"id\":\"a\",\"clusterId\":\"c\"}"), 0);
    AttemptResult result = new AttemptResult.Answered(Buffer.buffer("y"), 0);
    Env env = Env.of(vertx);
    RaftClient client = client((message, then) -> {
      if (message.isStatus() || !first.tryComplete(then)) {
        env.execute(() -> then.accept(message.isStatus() ? status : result));
      }
    });
    String deployment = await(vertx.deployVerticle(() -> new VerticleBase() {
      @Override
      public Future<?> start() {
        client.read(Buffer.buffer("x"));
        return Future.succeededFuture();
      }
    }, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER).setWorkerPoolName("closed with it")));
    Consumer<AttemptResult> then = await(first.future());
    await(vertx.undeploy(deployment));
    env.execute(() -> then.accept(result));
    assertEquals("y", answer(() -> client.read(Buffer.buffer("x"))).toString());
  }
}
