package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.DeletedGroup;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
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
    start(server, RaftGroups.create(world.options(server)));
  }

  private void start(int server, RaftGroups groups) {
    world.servers.set(server, groups);
    await(world.vertx.deployVerticle(groups));
  }

  /** Retries the deletion, because a response may come too late on a busy machine. */
  private void delete(int server, String clusterId) {
    until("a majority has confirmed", () -> failureOf(world.servers.get(server).delete("orders", clusterId)) == null);
  }

  private Reason refusalOf(int server) {
    return failureOf(world.servers.get(server).delete("orders")) instanceof RejectedException refusal
      ? refusal.reason() : Reason.NONE;
  }

  private Path register(int server) {
    return folder.resolve("server" + server).resolve("register");
  }

  private void lose(Path what) throws IOException {
    Files.move(what, Files.createTempDirectory(folder, "lost").resolve("it"));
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

  /** Waits until a server has heard from both other servers. A majority can bootstrap a new group only after that. */
  private void awaitHeard(int server) {
    until("server " + server + " has heard the others", () -> {
      try {
        return Files.readAllLines(register(server).resolve("groups-1")).stream()
          .filter(line -> line.contains("heard")).count() == 2;
      } catch (IOException notYet) {
        return false;
      }
    });
  }

  @Test
  void oneCallDeletesAGroupOnAllServersWithWhatTheJournalHasParked() throws IOException {
    Set<Integer> told = ConcurrentHashMap.newKeySet();
    List.of(0, 1, 2).forEach(server -> world.servers.get(server).onDeleted(group -> told.add(server)));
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
  @Tag("full")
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
  @Tag("full")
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

  @Test
  @Tag("full")
  void manyGroupsGoAtOnce() {
    String[] names = IntStream.range(0, 8).mapToObj(number -> "g" + number).toArray(String[]::new);
    world.deploy(names);
    stop(2);

    List<Future<Void>> calls = List.of(names).stream().map(world.servers.get(0)::delete).toList();
    calls.forEach(DeletedGroupsTest::failureOf);
    List.of(names).forEach(name -> assertFalse(Files.exists(world.data(0, name)), name));

    Set<DeletedGroup> told = ConcurrentHashMap.newKeySet();
    start(2, RaftGroups.create(world.options(2)).onDeleted(told::add));
    until("the server that was away has set all aside", () -> told.size() == names.length);
    assertTrue(told.stream().allMatch(group -> group.setAside() && !group.undeployed()));
  }

  @Test
  void theNameIsHeldUntilTheApplicationHasCleanedUpEvenAfterARestartOrAFailure() {
    String old = clusterOn(2);
    stop(2);
    delete(0, old);
    List<DeletedGroup> asked = new CopyOnWriteArrayList<>();
    start(2, RaftGroups.create(world.options(2)).onDeleting(group -> {
      asked.add(group);
      return Promise.promise().future();
    }));
    until("the handler is called", () -> !asked.isEmpty());
    assertEquals(List.of(new DeletedGroup("orders", old, true, false)), asked);
    assertThrows(IllegalStateException.class, () -> world.servers.get(2).onDeleting(group -> Future.succeededFuture()));
    stop(2);

    start(2, RaftGroups.create(world.options(2)).onDeleting(group -> Future.failedFuture("the database is locked")));
    assertTrue(failureOf(world.deploying(2, "orders")).getMessage().contains("the database is locked"));
    stop(2);

    Promise<Void> clean = Promise.promise();
    start(2, RaftGroups.create(world.options(2)).onDeleting(group -> clean.future()));
    Future<?> next = world.deploying(2, "orders");
    await(world.deploying(2, "another"));
    assertFalse(next.isComplete());
    assertTrue(Files.exists(world.data(2, "orders")));
    clean.complete();
    await(next);
    assertTrue(Files.exists(aside(2)));
    assertNotEquals(old, clusterOn(2));
  }

  @Test
  @Tag("full")
  void aSlowHandlerDelaysNoConfirmationAndTheNextGroupIsDeployedFromOnDeleted() {
    String old = clusterOn(0);
    stop(2);
    stop(1);
    Promise<Void> clean = Promise.promise();
    Promise<DeletedGroup> next = Promise.promise();
    start(1, RaftGroups.create(world.options(1)).onDeleting(group -> clean.future())
      .onDeleted(group -> world.deploying(1, group.name()).map(group).onComplete(next)));
    await(world.deploying(1, "orders"));

    delete(0, old);

    assertEquals(List.of(), world.states("orders"));
    clean.complete();
    assertTrue(await(next.future()).undeployed());
  }

  @Test
  @Tag("full")
  void aRetryNeverHitsTheNextGroup() {
    String old = clusterOn(0);
    stop(1);
    stop(2);
    assertTrue(failureOf(world.servers.get(0).delete("orders")).getMessage().contains(old));
    List.of(1, 2).forEach(this::start);
    until("both have heard of it", () -> Files.exists(aside(1)) && Files.exists(aside(2)));
    world.deploy("orders");

    assertEquals(Reason.INVALID_CHANGE, refusalOf(0));
    delete(0, old);

    assertEquals(3, world.states("orders").size());
    assertInstanceOf(RejectedException.class, failureOf(world.servers.get(0).delete("orders", "mistyped")));
  }

  @Test
  @Tag("full")
  void aServerThatKnowsNothingAsksBeforeItReportsSuccess() throws IOException {
    List.of(0, 1, 2).forEach(this::stop);
    lose(folder.resolve("server2"));
    start(2);
    assertEquals(Reason.NOT_CONFIRMED, refusalOf(2));

    start(0);
    until("it has asked", () -> refusalOf(2) == Reason.NO_SUCH_GROUP);
    until("a name that nobody knows is free", () -> failureOf(world.servers.get(2).delete("never")) == null);
  }

  @Test
  @Tag("full")
  void anotherClusterOfTheNameIsStoppedTooAndItsDataIsKept() throws IOException {
    world.undeploy(2, "orders");
    lose(world.data(2, "orders"));
    RaftOptions alone = world.options(2).setPeers(List.of());
    stop(2);
    // start the server without a registry and without peers, so that it does not learn that the group exists
    lose(register(2));
    RaftGroups isolated = RaftGroups.create(world.options(2).setAddress("").setPeers(List.of()));
    await(world.vertx.deployVerticle(isolated));
    await(world.vertx.deployVerticle(isolated.verticle("orders", alone, KeyValueStateMachine.create())));
    until("it has founded another cluster", () -> isolated.nodes().get("orders").state().isLeader());
    await(world.vertx.undeploy(isolated.deploymentID()));
    // start the server at another address, so that the leader does not find it
    RaftGroups moved = RaftGroups.create(world.options(2).setAddress(""));
    world.servers.set(2, RaftGroups.create(world.options(2)));
    await(world.vertx.deployVerticle(moved));
    await(world.vertx.deployVerticle(moved.verticle("orders", alone, KeyValueStateMachine.create())));
    until("it leads that cluster", () -> moved.nodes().get("orders").state().isLeader());
    assertNotEquals(clusterOn(0), moved.nodes().get("orders").state().configuration().clusterId());

    failureOf(moved.delete("orders"));

    until("no cluster of the name runs", () -> world.states("orders").isEmpty());
    until("the data that nobody has meant is kept", () -> Files.exists(aside(0)) && Files.exists(aside(1)));
  }

  @Test
  void theVotersOfAnUndeployedGroupCountAndNotThePeersOfItsServer() throws IOException {
    String old = clusterOn(0);
    List.of(0, 1, 2).forEach(this::stop);
    lose(register(0));
    start(0, RaftGroups.create(world.options(0).setPeers(List.of())));
    assertInstanceOf(UnknownOutcomeException.class, failureOf(world.servers.get(0).delete("orders")));

    stop(0);
    start(0, RaftGroups.create(world.options(0).setPeers(List.of())));
    assertInstanceOf(UnknownOutcomeException.class, failureOf(world.servers.get(0).delete("orders", old)));
    start(1);
    delete(0, old);
    assertFalse(Files.exists(world.data(1, "orders")));
  }

  @Test
  @Tag("full")
  void aGroupWhoseFoldersWereRemovedByHandIsDeletedByItsId() throws IOException {
    String old = clusterOn(0);
    List.of(0, 1, 2).forEach(this::stop);
    lose(world.data(0, "orders"));
    lose(world.data(1, "orders"));
    Path halfErased = Files.createDirectories(folder.resolve("server0/deleted/earlier.1.erasing/snapshots"));
    List.of(0, 1).forEach(this::start);

    assertTrue(failureOf(world.servers.get(0).delete("orders")).getMessage().contains(old));
    assertEquals("[\"orders\"]", world.get(0, "/groups").bodyAsJsonObject().getJsonArray("absent").encode());
    delete(0, old);

    assertEquals("[]", world.get(1, "/groups").bodyAsJsonObject().getJsonArray("absent").encode());
    until("what a crash has left is erased", () -> !Files.exists(halfErased.getParent()));
  }

  @Test
  @Tag("full")
  void aServerWithoutItsRegisterOrdersNothing() throws IOException {
    stop(0);
    lose(register(0));
    Files.createFile(register(0));
    start(0);

    assertEquals(Reason.STOPPED, refusalOf(0));
    assertEquals(2, world.states("orders").size());
  }
}
