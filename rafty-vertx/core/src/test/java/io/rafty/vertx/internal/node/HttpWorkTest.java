package io.rafty.vertx.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.NetServer;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HttpWorkTest {
  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final List<String> order = new CopyOnWriteArrayList<>();
  private final Promise<Void> done = Promise.promise();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void largeBodiesTakeOnePassEach() {
    context.runOnContext(start -> {
      HttpWork.BODIES.run(BulkWork.BYTES_PER_PASS, () -> order.add("large 1"));
      HttpWork.BODIES.run(BulkWork.BYTES_PER_PASS, () -> order.add("large 2"));
      HttpWork.BODIES.run(BulkWork.BYTES_PER_PASS, done::complete);
      context.runOnContext(later -> order.add("task"));
    });
    done.future().await();
    assertEquals(List.of("large 1", "task", "large 2"), order);
  }

  @Test
  void aWaitingItemRunsOnItsOwnContextEvenIfAnEarlierItemThrows() {
    context.exceptionHandler(thrown -> order.add(thrown.getMessage()));
    Context request = ((ContextInternal) context).duplicate();
    context.runOnContext(start -> {
      HttpWork.BODIES.run(BulkWork.BYTES_PER_PASS, () -> {
        throw new IllegalStateException("thrown");
      });
      request.runOnContext(hop -> HttpWork.BODIES.run(BulkWork.BYTES_PER_PASS, () -> {
        order.add("own context: " + request.equals(Vertx.currentContext()));
        done.complete();
      }));
    });
    done.future().await();
    assertEquals(List.of("thrown", "own context: true"), order);
  }

  @Test
  @Tag("full")
  void aSocketIsReadBeforeTheTaskThatWaitsForTheNetwork() throws IOException {
    Promise<Void> connected = Promise.promise();
    NetServer server = Future.<NetServer>future(listening -> context.runOnContext(start -> vertx.createNetServer()
      .connectHandler(socket -> socket.handler(bytes -> {
        order.add(bytes.toString());
        connected.tryComplete();
      })).listen(0, "127.0.0.1").onComplete(listening))).await();
    try (Socket socket = new Socket("127.0.0.1", server.actualPort())) {
      socket.setTcpNoDelay(true);
      socket.getOutputStream().write('a');
      connected.future().await();
      context.runOnContext(busy -> {
        write(socket).onFailure(done::fail);
        Env.of(vertx).afterNetwork(() -> {
          order.add("after");
          done.complete();
        });
      });
      done.future().await();
    }
    assertEquals(List.of("a", "b", "after"), order);
  }

  private static Future<Void> write(Socket socket) {
    try {
      socket.getOutputStream().write('b');
      return Future.succeededFuture();
    } catch (IOException e) {
      return Future.failedFuture(e);
    }
  }
}
