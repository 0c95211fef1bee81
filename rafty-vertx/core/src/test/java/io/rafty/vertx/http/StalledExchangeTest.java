package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.transport.exchange.ClientExchange;
import io.rafty.vertx.internal.transport.exchange.RaftCall;
import io.rafty.vertx.internal.transport.wire.FrameReader;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests to a server that does not read are not copied into frames, which no limit would count. */
class StalledExchangeTest implements ClientExchange.Request {

  private static final int REQUESTS = 40;
  private static final int BYTES = 1 << 20;

  private final HttpWorld world = new HttpWorld();
  private final HttpClient client = world.vertx.createHttpClient();
  private final AtomicInteger encoded = new AtomicInteger();
  private final List<Long> arrived = new CopyOnWriteArrayList<>();
  private final Promise<Runnable> resume = Promise.promise();

  @AfterEach
  void close() {
    world.close();
  }

  private int serverThatDoesNotRead() {
    return world.serve(request -> {
      FrameReader frames = new FrameReader(2 * BYTES);
      request.exceptionHandler(reset -> { }).pause().handler(piece -> {
        frames.add(piece);
        while (frames.next()) {
          arrived.add(frames.id());
        }
      });
      request.response().setChunked(true).putHeader("content-type", WireCodec.CONTENT_TYPE)
        .putHeader(WireVersion.HEADER, Integer.toString(WireVersion.NEWEST)).writeHead();
      Context context = world.vertx.getOrCreateContext();
      resume.complete(() -> context.runOnContext(hop -> request.resume()));
    }).actualPort();
  }

  private RequestOptions post() {
    return new RequestOptions().setMethod(HttpMethod.POST).setHost(HttpWorld.LOOPBACK).setPort(serverThatDoesNotRead())
      .setConnectTimeout(Waiting.HANGS).putHeader("content-type", WireCodec.CONTENT_TYPE);
  }

  @Test
  void theTimeBeforeARequestIsNotTheServersSilence() {
    RequestOptions post = post();
    Context context = world.vertx.getOrCreateContext();
    Promise<List<Long>> silences = Promise.promise();
    context.runOnContext(hop -> ClientExchange.stream(context, post, 2 * BYTES, BYTES, new ClientExchange.Owner() {
      @Override
      public void agreed(ClientExchange exchange) {
        tick(exchange);
        long unused = tick(exchange);
        exchange.send(StalledExchangeTest.this);
        long asked = tick(exchange);
        exchange.send(StalledExchangeTest.this);
        silences.complete(List.of(unused, asked, tick(exchange)));
      }
    }).connect(client));
    assertEquals(List.of(1000L, 0L, 1000L), await(silences.future()));
  }

  private static long tick(ClientExchange exchange) {
    exchange.count(1000);
    return exchange.silence();
  }

  @Test
  void requestsWaitAsTheyAreAndThenArriveInOrder() {
    RequestOptions post = post();
    Context context = world.vertx.getOrCreateContext();
    Promise<Integer> encodedAtOnce = Promise.promise();
    context.runOnContext(hop -> ClientExchange.stream(context, post, 2 * BYTES, BYTES,
      new ClientExchange.Owner() {
        @Override
        public void agreed(ClientExchange exchange) {
          for (int i = 0; i < REQUESTS; i++) {
            exchange.send(StalledExchangeTest.this);
          }
          encodedAtOnce.complete(encoded.get());
        }
      }).connect(client));
    assertTrue(await(encodedAtOnce.future()) < REQUESTS / 2, () -> encoded + " are encoded");
    await(resume.future()).run();
    until("all have arrived", () -> arrived.size() == REQUESTS);
    assertEquals(LongStream.rangeClosed(1, REQUESTS).boxed().toList(), arrived);
  }

  @Override
  public int weight() {
    return BYTES + RaftCall.SMALL;
  }

  @Override
  public int appendTo(Buffer out, int version, long id) {
    encoded.incrementAndGet();
    return Frames.append(out, version, id, WireMessageType.COMMAND_REQUEST, HttpWorld.command("x".repeat(BYTES)));
  }

  @Override
  public void answered(Buffer message) {
  }

  @Override
  public void lost(String why) {
  }

  @Override
  public void notSent(Reason reason, String why) {
  }
}
