package io.rafty.vertx.benchmarks.servers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.load.Answer;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Only a complete answer with a status of success counts as a put. */
class HttpPutsTest {

  @Test
  void anAnswerIsCompleteWithItsLastByte() {
    for (String answer : List.of("HTTP/1.1 204 No Content\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}",
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\nTrailer: a\r\n\r\n")) {
      for (int length = 0; length <= answer.length(); length++) {
        String received = answer.substring(0, length);
        assertEquals(length == answer.length(), HttpPuts.complete(received), received);
      }
    }
  }

  @Test
  void aRefusalAndAClosedConnectionAreFailures() throws IOException {
    Vertx vertx = Vertx.vertx();
    AtomicInteger seen = new AtomicInteger();
    int port = vertx.createHttpServer().requestHandler(request -> {
      switch (seen.incrementAndGet()) {
        case 2 -> request.response().setStatusCode(503).end("no leader");
        case 3 -> request.connection().close();
        default -> request.response().end();
      }
    }).listen(0, Setup.HOST).await().actualPort();
    try (HttpPuts puts = new HttpPuts(port, List.of(new HttpCall("PUT", "/kv/a", "b")))) {
      assertEquals(List.of(true, false, false, true), Stream.generate(() -> succeeds(puts)).limit(4).toList());
    } finally {
      vertx.close().await();
    }
  }

  private static boolean succeeds(HttpPuts puts) {
    List<Boolean> outcome = new ArrayList<>();
    puts.make(new Answer() {
      @Override
      public void answered() {
        outcome.add(true);
      }

      @Override
      public void failed(Throwable cause) {
        outcome.add(false);
      }
    });
    while (outcome.isEmpty()) {
      puts.receive(0);
    }
    return outcome.get(0);
  }
}
