package io.rafty.vertx.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.client.PlayedWorld.Play;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster forgets keys after some time, which can be between two attempts of one call. */
class ForgottenKeysTest {

  private static void everywhere(PlayedWorld world, Play play) {
    PlayedWorld.THREE.forEach(server -> world.servers.put(server, play));
  }

  /** Remembers only the keys of the latest commands, and refuses all that it may have forgotten. */
  private static final class Forgetful {

    private final TreeMap<Long, String> known = new TreeMap<>();
    private final int capacity;
    private final List<String> applied = new ArrayList<>();
    private long forgotten;

    Forgetful(int capacity) {
      this.capacity = capacity;
    }

    Optional<AttemptResult> apply(ClientRequest message) {
      String key = PlayedWorld.identity(message);
      String now = Integer.toString(applied.size());
      if (known.containsValue(key)) {
        return PlayedWorld.result(message, "known", now);
      }
      if (PlayedWorld.since(message) < forgotten) {
        return PlayedWorld.rejected(message, 410, "KEY_EXPIRED", "", now);
      }
      applied.add(message.body().toString());
      known.put((long) applied.size(), key);
      if (known.size() > capacity) {
        forgotten = known.pollFirstEntry().getKey();
      }
      return PlayedWorld.result(message, "new", Integer.toString(applied.size()));
    }

    void others(int count) {
      for (int i = 0; i < count; i++) {
        apply(ClientRequest.command("other-" + applied.size(), Buffer.buffer()).since(applied.size()));
      }
    }
  }

  @Test
  void aCommandWhoseKeyIsForgottenBetweenTwoAttemptsIsUnknownAndNotAppliedTwice() {
    PlayedWorld world = new PlayedWorld(17);
    Forgetful cluster = new Forgetful(10);
    everywhere(world, cluster::apply);
    ClientCore client = world.client(PlayedWorld.options());
    world.command(client, "first");
    List<String> lost = new ArrayList<>();
    everywhere(world, message -> {
      Optional<AttemptResult> answer = cluster.apply(message);
      if (lost.isEmpty()) {
        lost.add("the answer");
        cluster.others(20);
        return Optional.of(HttpResponses.unclear("was lost"));
      }
      return answer;
    });
    Future<Buffer> end = world.command(client, "second");
    assertInstanceOf(UnknownOutcomeException.class, end.cause());
    assertTrue(end.cause().getMessage().contains("KEY_EXPIRED"), end.cause()::getMessage);
    assertEquals(1, cluster.applied.stream().filter("second"::equals).count());
  }

  /** It had stored the key, the command and an applied index before it sent the command. */
  @Test
  void anApplicationThatCrashedDoesNotApplyItsCommandTwice() {
    PlayedWorld world = new PlayedWorld(20);
    Forgetful cluster = new Forgetful(10);
    cluster.others(20);
    everywhere(world, cluster::apply);
    world.applied = () -> cluster.applied.size();
    long since = world.call(world.client(PlayedWorld.options()), ClientRequest.status(), 1_000).result().getLong(0);
    assertEquals(20, since);
    ClientRequest command = ClientRequest.command("order-17", Buffer.buffer("pay")).since(since);
    assertEquals("new", world.call(world.client(PlayedWorld.options()), command, 1_000).result().toString());
    assertEquals("known", world.call(world.client(PlayedWorld.options()), command, 1_000).result().toString());
    cluster.others(20);
    Future<Buffer> late = world.call(world.client(PlayedWorld.options()), command, 1_000);
    assertEquals(Reason.KEY_EXPIRED, assertInstanceOf(RejectedException.class, late.cause()).reason());
    assertEquals(1, cluster.applied.stream().filter("pay"::equals).count());
  }

  @Test
  void aClientThatWasIdleForLongLearnsTheAppliedIndexAndGoesOnAtOnce() {
    PlayedWorld world = new PlayedWorld(18);
    Forgetful cluster = new Forgetful(10);
    everywhere(world, cluster::apply);
    ClientCore client = world.client(PlayedWorld.options());
    world.command(client, "first");
    cluster.others(20);
    world.arrived.clear();
    assertEquals("new", world.command(client, "second").result().toString());
    assertTrue(world.arrived.size() == 2 && world.took <= 2, () -> world.took + " ms for " + world.arrived);
    world.arrived.clear();
    world.command(client, "third");
    assertEquals(1, world.arrived.size());
  }

  /** One server of three applies commands, but its answers get lost. */
  private static void losingAnswersOfOne(PlayedWorld world, Forgetful cluster) {
    everywhere(world, cluster::apply);
    world.applied = () -> cluster.applied.size();
    world.servers.put("b:1", message -> {
      cluster.apply(message);
      return Optional.empty();
    });
  }

  @Test
  @Tag("full")
  void theFirstCommandOfAClientIsRetriedWhenItsAnswerIsLost() {
    for (int seed = 0; seed < 50; seed++) {
      PlayedWorld world = new PlayedWorld(seed);
      Forgetful cluster = new Forgetful(10);
      cluster.others(20);
      losingAnswersOfOne(world, cluster);
      ClientCore client = world.client(PlayedWorld.options());
      Future<Buffer> first = world.command(client, "first");
      assertTrue(first.succeeded(), () -> "of a new client: " + first);
      world.runUntil(world.now() + 3_600_000);
      cluster.others(20);
      Future<Buffer> next = world.command(client, "next");
      assertTrue(next.succeeded(), () -> "of one that was idle for an hour: " + next);
      for (String command : List.of("first", "next")) {
        assertEquals(1, cluster.applied.stream().filter(command::equals).count());
      }
    }
  }

  /** Its answer to {@code /status} names no entry yet that could prove that a command is new. */
  @Test
  void theFirstCommandWaitsForServersThatWereJustStarted() {
    for (int seed = 0; seed < 50; seed++) {
      PlayedWorld world = new PlayedWorld(seed);
      Forgetful cluster = new Forgetful(10);
      cluster.others(20);
      losingAnswersOfOne(world, cluster);
      long started = world.now() + 300;
      world.status = Optional.of(new JsonObject().put("commitIndex", 0));
      world.applied = () -> world.now() < started ? 0 : cluster.applied.size();
      Future<Buffer> first = world.command(world.client(PlayedWorld.options()), "first");
      assertTrue(first.succeeded(), first::toString);
    }
  }
}
