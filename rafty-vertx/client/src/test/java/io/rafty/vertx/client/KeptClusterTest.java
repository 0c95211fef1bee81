package io.rafty.vertx.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.RejectedException;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client never changes its cluster, in virtual time. */
class KeptClusterTest {

  private static final int SEEDS = Depth.of(70, 200);

  /** A server refuses requests that name another cluster. */
  private static Optional<AttemptResult> inCluster(String id, ClientRequest message) {
    return id.equals(message.headers().get("X-Raft-Cluster")) ? PlayedWorld.result(message, "in " + id)
      : PlayedWorld.rejected(message, 403, "FOREIGN_CLUSTER", "");
  }

  @Test
  @Tag("full")
  void aServerOfAnotherClusterIsIgnored() {
    for (int seed : Depth.seeds(SEEDS).toArray()) {
      PlayedWorld world = new PlayedWorld(seed);
      PlayedWorld.THREE.forEach(server -> world.servers.put(server, message -> inCluster("c", message)));
      world.status = Optional.of(PlayedWorld.status("b:1", "a:1", "b:1", "c:1"));
      ClientCore client = world.client(PlayedWorld.options().setRefreshInterval(1));
      world.command(client, "first");
      world.foreign.put("b:1", "another");
      world.servers.put("b:1", message -> inCluster("another", message));
      world.arrived.clear();
      for (int i = 0; i < 20; i++) {
        ClientRequest read = ClientRequest.read(Buffer.buffer("?"));
        assertEquals("in c", world.command(client, "command " + i).result().toString());
        assertEquals("in c", world.call(client, read, 10_000).result().toString());
        world.runUntil(world.now() + 100);
      }
      long asked = world.arrived.stream().filter(each -> each.server().equals("b:1")).count();
      assertTrue(asked <= 1, () -> "it was asked " + asked + " times: " + world.arrived);
      List.of("a:1", "c:1").forEach(world.servers::remove);
      Throwable alone = assertInstanceOf(RejectedException.class, world.command(client, "alone").cause());
      assertTrue(alone.getMessage().contains("belongs to cluster 'another', but this client uses 'c'"),
        alone::getMessage);
    }
  }

  /** While a server reads its log, it does not know its cluster yet. */
  @Test
  void aRestartedLeaderIsAskedAgain() {
    PlayedWorld world = new PlayedWorld(20);
    PlayedWorld.THREE.forEach(server -> world.servers.put(server, message -> inCluster("c", message)));
    world.status = Optional.of(PlayedWorld.status("b:1", "a:1", "b:1", "c:1"));
    ClientCore client = world.client(PlayedWorld.options().setRefreshInterval(10));
    world.command(client, "first");
    world.foreign.put("b:1", "");
    world.servers.put("b:1", message -> inCluster("", message));
    world.command(client, "second");
    world.foreign.clear();
    world.servers.put("b:1", message -> inCluster("c", message));
    for (int i = 0; i < 10; i++) {
      world.runUntil(world.now() + 1000);
      world.command(client, "later " + i);
    }
    assertEquals("b:1", world.arrived.get(world.arrived.size() - 1).server());
  }

  @Test
  void theOptionsMayNameTheCluster() {
    for (int seed : Depth.seeds(SEEDS).toArray()) {
      PlayedWorld world = new PlayedWorld(seed);
      PlayedWorld.THREE.forEach(server -> world.servers.put(server, message -> inCluster("another", message)));
      world.servers.put("c:1", message -> inCluster("c", message));
      world.foreign.putAll(Map.of("a:1", "another", "b:1", "another"));
      ClientCore client = world.client(PlayedWorld.options().setClusterId("c"));
      assertEquals("in c", world.command(client, "command").result().toString());
    }
  }
}
