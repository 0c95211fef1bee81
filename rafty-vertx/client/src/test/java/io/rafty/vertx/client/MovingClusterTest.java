package io.rafty.vertx.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A client follows its cluster from the servers a, b and c to d, e and f, in virtual time. */
class MovingClusterTest {

  private static final long INTERVAL = RaftClientOptions.DEFAULT_REFRESH_INTERVAL;
  private static final List<String> NEW = List.of("d:1", "e:1", "f:1");
  private static final int SEEDS = 12;

  private PlayedWorld world;
  private ClientCore client;

  private void start(int seed, RaftClientOptions options) {
    world = new PlayedWorld(seed);
    PlayedWorld.THREE.forEach(server -> world.servers.put(server, message -> PlayedWorld.result(message, "old")));
    world.status = Optional.of(PlayedWorld.status("a:1", "a:1", "b:1", "c:1"));
    client = world.client(options);
  }

  private void startAndUse(int seed) {
    start(seed, PlayedWorld.options());
    assertEquals("old", answer());
  }

  private static JsonObject withoutLeader(String... members) {
    return PlayedWorld.status("", members).putNull("leader").putNull("leaderAddress");
  }

  private void swap() {
    NEW.forEach(server -> world.servers.put(server, message -> PlayedWorld.result(message, "new")));
    world.status = Optional.of(PlayedWorld.status("d:1", "d:1", "e:1", "f:1"));
    for (String removed : PlayedWorld.THREE) {
      world.servers.put(removed, message -> PlayedWorld.rejected(message, 503, "NO_LEADER", ""));
      world.ownStatus.put(removed, withoutLeader("d:1", "e:1", "f:1"));
    }
  }

  private void pass(long millis) {
    world.runUntil(world.now() + millis);
  }

  private String answer() {
    return world.command(client, "command").map(Object::toString).otherwise(Throwable::getMessage).result();
  }

  @Test
  void aBusyClientBelievesTheListOfARemovedServer() {
    startAndUse(1);
    swap();
    assertEquals("new", answer());
  }

  @Test
  void anIdleClientLearnsOfTheSwapWithinOneInterval() {
    for (int seed : Depth.seeds(SEEDS).toArray()) {
      startAndUse(seed);
      swap();
      pass(INTERVAL + 100);
      PlayedWorld.THREE.forEach(world.servers::remove);
      assertEquals("new", answer());
    }
  }

  @Test
  void oneServerThatKnowsOfTheSwapIsEnough() {
    for (int seed : Depth.seeds(SEEDS).toArray()) {
      startAndUse(seed);
      swap();
      world.servers.remove("b:1");
      world.ownStatus.put("c:1", withoutLeader("a:1", "b:1", "c:1"));
      pass(INTERVAL + 100);
      PlayedWorld.THREE.forEach(world.servers::remove);
      assertEquals("new", answer());
    }
  }

  @Test
  void theOldListOfARemovedServerCostsTheClientNoMember() {
    for (int seed : Depth.seeds(SEEDS).toArray()) {
      startAndUse(seed);
      swap();
      assertEquals("new", answer());
      PlayedWorld.THREE.forEach(removed -> world.ownStatus.put(removed, withoutLeader("a:1", "b:1", "c:1")));
      NEW.forEach(world.servers::remove);
      pass(3 * INTERVAL);
      world.servers.put("e:1", message -> PlayedWorld.result(message, "back"));
      assertEquals("back", answer());
    }
  }

  @Test
  void aNewClientBelievesARemovedServerThatItHasCalledAtThePortForServers() {
    start(1, PlayedWorld.options());
    swap();
    world.ownStatus.forEach((removed, status) -> status.put("address", removed.replace(":1", ":2")));
    assertTrue(answer().contains("was not executed"));
    world.ownStatus.forEach((removed, status) -> status.put("address", removed));
    assertEquals("new", answer());
  }

  @Test
  void anIdleClientAsksOneServerInEachIntervalAndAllOfThemIfNoneAnswers() {
    startAndUse(1);
    world.asked.clear();
    pass(5 * INTERVAL + 100);
    assertEquals(5, world.asked.size());
    world.asked.clear();
    world.servers.clear();
    pass(INTERVAL);
    assertEquals(3, world.asked.size());
    assertEquals(Set.copyOf(PlayedWorld.THREE), Set.copyOf(world.asked));
  }

  @Test
  void aClientIsSilentBeforeItsFirstCallAfterItsEndAndWithoutDiscovery() {
    start(1, PlayedWorld.options());
    world.run();
    assertEquals(List.of(), world.asked);
    answer();
    client.close();
    client = world.client(PlayedWorld.options().setDiscovery(false));
    answer();
    world.asked.clear();
    pass(5 * INTERVAL);
    assertEquals(List.of(), world.asked);
  }
}
