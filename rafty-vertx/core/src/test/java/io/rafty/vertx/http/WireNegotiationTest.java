package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.transport.wire.FrameReader;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both ends of an exchange agree on the version of their messages, also with a server of another release. */
class WireNegotiationTest {

  private static final String VERSION = "x-raft-version";
  private static final int LATER = WireVersion.NEWEST + 1;
  private static final String UPGRADE_STEP = "upgrade that server to release 21e07575 first";

  private final HttpWorld world = new HttpWorld();
  private final Promise<String> offered = Promise.promise();
  private final Promise<Buffer> firstMessage = Promise.promise();

  @AfterEach
  void close() {
    world.close();
  }

  private HttpWorld.Answer exchangeWith(Map<String, String> headers) {
    return world.request(world.serve(new StubNode()), HttpMethod.POST, "/exchange", request -> {
      headers.forEach(request::putHeader);
      request.putHeader("content-type", WireCodec.CONTENT_TYPE).end();
    });
  }

  /** Starts a server that accepts every exchange with the given version, and responds to no message. */
  private HttpServer serverThatWants(int version) {
    return world.serve(request -> {
      offered.tryComplete(request.getHeader(VERSION));
      FrameReader frames = new FrameReader(1000);
      request.exceptionHandler(reset -> { }).handler(piece -> {
        frames.add(piece);
        if (frames.next()) {
          firstMessage.tryComplete(frames.message().copy());
        }
      });
      request.response().setChunked(true).putHeader("content-type", WireCodec.CONTENT_TYPE)
        .putHeader(VERSION, String.valueOf(version)).writeHead();
    });
  }

  @Test
  void aLaterReleaseIsToldTheNewestVersionOfThisOne() {
    HttpWorld.Answer answer = exchangeWith(Map.of(VERSION, String.valueOf(LATER)));
    assertEquals(200, answer.status());
    assertEquals(String.valueOf(WireVersion.NEWEST), answer.headers().get(VERSION));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1", "2"})
  void theStreamOfAnOldServerIsRefusedWithItsUpgradeStep(String version) {
    HttpWorld.Answer answer = exchangeWith(version.isEmpty() ? Map.of() : Map.of(VERSION, version));
    assertEquals(400, answer.status());
    assertTrue(answer.body().toString().contains(UPGRADE_STEP), answer.body()::toString);
  }

  @Test
  void aBatchKeepsTheVersionThatItNames() {
    HttpWorld.Answer answer = world.request(world.serve(new StubNode()), HttpMethod.POST, "/batch", request ->
      request.putHeader(VERSION, "2").putHeader("content-type", WireCodec.CONTENT_TYPE).end());
    assertEquals("200 2", answer.status() + " " + answer.headers().get(VERSION));
  }

  @Test
  void aCallerWithoutACommonVersionIsRefused() {
    HttpWorld.Answer answer = exchangeWith(Map.of(VERSION, String.valueOf(WireVersion.OLDEST - 1)));
    assertEquals(400, answer.status());
    assertTrue(answer.body().toString().contains("upgrade the older server first"), answer.body()::toString);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aPeerSendsNothingToAnOldServerAndNamesItsUpgradeStep(int version) {
    Throwable failure = HttpWorld.awaitFailure(world.peer(serverThatWants(version).actualPort())
      .requestVote(HttpWorld.vote(1)));
    assertEquals(String.valueOf(WireVersion.NEWEST), await(offered.future()));
    assertTrue(failure.getMessage().contains(UPGRADE_STEP), failure::getMessage);
    assertFalse(firstMessage.future().isComplete(), "a message has arrived");
  }

  @Test
  void aPeerDoesNotFallBackToBatchesForAnOldServerWhoseStreamsAreSlow() {
    AtomicInteger probes = new AtomicInteger();
    AtomicInteger messages = new AtomicInteger();
    HttpServer old = world.serve(request -> request.exceptionHandler(reset -> { }).body().onSuccess(body -> {
      (body.length() == 0 ? probes : messages).incrementAndGet();
      request.response().putHeader("content-type", WireCodec.CONTENT_TYPE).putHeader(VERSION, "2").end();
    }));
    world.options.setHeartbeatInterval(10).setMinElectionTimeout(50).setMaxElectionTimeout(100);
    HttpPeer peer = world.peer(old.actualPort());

    // the fallback begins after two streams, and with at most four probes
    until("more probes than a fallback needs", () ->
      await(peer.requestVote(HttpWorld.vote(1)).otherwiseEmpty().map(_ -> probes.get() > 4 || messages.get() > 0)));

    assertEquals(0, messages.get());
  }

  @Test
  void theMessageThatOpensAnExchangeHasAChecksum() {
    world.peer(serverThatWants(WireVersion.NEWEST).actualPort()).requestVote(HttpWorld.vote(1));
    assertTrue(Frames.hasChecksum(await(firstMessage.future()).getByte(0)));
  }

  @Test
  void aPeerSendsNothingToAServerThatInsistsOnALaterVersion() {
    Throwable failure = HttpWorld.awaitFailure(world.peer(serverThatWants(LATER).actualPort())
      .requestVote(HttpWorld.vote(1)));
    assertTrue(failure.getMessage().contains("wants message version '" + LATER + "'"), failure::getMessage);
    assertFalse(firstMessage.future().isComplete(), "a message has arrived");
  }
}
