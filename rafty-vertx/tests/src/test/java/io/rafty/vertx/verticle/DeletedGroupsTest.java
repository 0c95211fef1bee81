package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups are deleted, and created again, on servers with files and sockets. */
class DeletedGroupsTest {

  @TempDir
  private Path folder;
  private GroupServers world;

  @BeforeEach
  void start() {
    world = new GroupServers(folder);
    world.deploy("orders");
  }

  @AfterEach
  void stop() {
    world.close();
  }

  private void stop(int server) {
    await(world.vertx.undeploy(world.servers.get(server).deploymentID()));
  }

  private void start(int server) {
    RaftOptions options = world.options(server);
    world.servers.set(server, RaftGroups.create(options));
    await(world.vertx.deployVerticle(world.servers.get(server)));
  }

  private String clusterOn(int server) {
    return world.node(server, "orders").orElseThrow().state().configuration().clusterId();
  }

  private Path aside(int server) {
    return folder.resolve("server" + server).resolve("deleted").resolve("orders.1");
  }

  private static Throwable failureOf(Future<?> call) {
    until("the call ends", call::isComplete);
    return call.cause();
  }

  /** A majority vouches for a new group only if its servers have heard all others. */
  private void awaitHeard(int server) {
    until("server " + server + " has heard the others", () -> {
      try {
        return Files.readAllLines(folder.resolve("server" + server + "/register/groups-1")).stream()
          .filter(line -> line.contains("heard")).count() == 2;
      } catch (IOException notYet) {
        return false;
      }
    });
  }

  @Test
  void oneCallDeletesAGroupOnAllServersWithWhatTheJournalHasParked() throws IOException {
    Set<Integer> told = ConcurrentHashMap.newKeySet();
    List.of(0, 1, 2).forEach(server -> world.servers.get(server).onDeleted(name -> told.add(server)));
    Path parked = Files.createFile(folder.resolve("server0/journal/orders.1f.0000000000000001.parked"));
    Path ofAnother = Files.createFile(folder.resolve("server0/journal/orders.a.1f.0000000000000002.parked"));

    until("a majority has confirmed", () -> failureOf(world.servers.get(0).delete("orders")) == null);

    until("all servers have told their application", () -> told.size() == 3);
    assertEquals(List.of(), world.states("orders"));
    List.of(0, 1, 2).forEach(server -> assertFalse(Files.exists(world.data(server, "orders"))));
    assertFalse(Files.exists(aside(0)) || Files.exists(parked));
    assertTrue(Files.exists(ofAnother));
    until("it can be repeated", () -> failureOf(world.servers.get(1).delete("orders")) == null);
  }

  @Test
  void aServerThatWasAwaySetsItsFolderAsideAndJoinsTheNewGroup() {
    String old = clusterOn(2);
    List.of(0, 1).forEach(this::awaitHeard);
    stop(2);
    until("a majority has confirmed", () -> failureOf(world.servers.get(0).delete("orders")) == null);
    await(Future.all(world.deploying(0, "orders"), world.deploying(1, "orders")));
    world.awaitLeader("orders");
    assertNotEquals(old, clusterOn(0));

    start(2);
    until("the old folder is set aside", () -> Files.exists(aside(2).resolve("hard-state")));
    until("it has heard of the new group, which a late call must not delete",
      () -> failureOf(world.servers.get(2).delete("orders")) instanceof RejectedException);
    await(world.deploying(2, "orders"));

    until("it follows", () -> world.node(2, "orders").orElseThrow().state().lastApplied() > 0);
    assertEquals(clusterOn(0), clusterOn(2));
  }

  @Test
  void withoutAMajorityTheOutcomeIsUnknownAndTheOthersFollowLater() {
    stop(1);
    stop(2);

    assertInstanceOf(UnknownOutcomeException.class, failureOf(world.servers.get(0).delete("orders")));

    stop(0);
    start(1);
    await(world.deploying(1, "orders"));
    start(0);
    until("the group that runs is undeployed and set aside", () -> Files.exists(aside(1)));
    assertEquals(List.of(), world.states("orders"));
  }
}
