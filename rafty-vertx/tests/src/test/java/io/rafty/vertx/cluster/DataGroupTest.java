package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.cluster.ClusterException.Reason;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.cluster.internal.group.Storage;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.Counter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of shared data when simulated nodes stop, die, move, and lose their folders. */
@Simulated
class DataGroupTest {

  private static final int SEEDS = Depth.seedCount(1, 3);

  private Fleet fleet;

  private void eachSeed(Runnable story) {
    for (int seed : Depth.seeds(SEEDS).toArray()) {
      fleet = new Fleet(seed);
      fleet.shortLogs(seed % 2 == 1);
      try {
        story.run();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e, e);
      }
    }
  }

  private List<SimNode> start(int count) {
    List<SimNode> nodes = fleet.start(count);
    fleet.awaitJoins();
    return nodes;
  }

  private static Future<Long> count(SimNode node) {
    return node.await(on -> on.manager.sharedData().compose(data -> data.getCounter("counter"))
      .compose(Counter::incrementAndGet));
  }

  private static void counts(long expected, SimNode node) {
    Future<Long> count = count(node);
    assertEquals(expected, count.result(), () -> node + ": " + count.cause());
  }

  private static void refuses(String why, SimNode node) {
    ClusterException failure = assertInstanceOf(ClusterException.class, count(node).cause());
    assertEquals(Reason.NO_MAJORITY, failure.reason());
    assertTrue(failure.getMessage().contains(why), failure.getMessage());
  }

  private static long token(SimNode node) {
    return node.await(on -> on.manager.sharedData()
      .compose(data -> data.withLock("lock", lock -> Future.succeededFuture(lock.token())))).await();
  }

  private void pass(int nodeTimeouts) {
    fleet.run(nodeTimeouts * Fleet.NODE_TIMEOUT);
  }

  @Test
  @Tag("full")
  void aRemovedValueLeavesAllDataFoldersInTime() {
    long limit = 20 * 60_000;
    fleet = new Fleet(0);
    fleet.options.setDataFolder("data").setEraseWithin(limit);
    List<SimNode> nodes = start(2);
    nodes.get(0).await(on -> on.manager.sharedData().compose(data -> data.getAsyncMap("names"))
      .compose(map -> map.put("kept", Buffer.buffer("survivor"))
        .compose(put -> map.put("name", Buffer.buffer("zebulon"))).compose(put -> map.remove("name")))).await();
    fleet.run(limit);
    for (SimNode node : nodes) {
      Storage folder = fleet.folder(node.address);
      SnapshotStore.Reader snapshot = folder.snapshots().newest().await().orElseThrow();
      String stored = snapshot.read(0, 1 << 20).await().toString(StandardCharsets.ISO_8859_1);
      assertTrue(stored.contains("survivor") && !stored.contains("zebulon"), stored);
      for (long index = 1; index <= snapshot.meta().lastIncludedIndex(); index++) {
        assertFalse(folder.log().read(index, 1, 1).await().stream()
          .anyMatch(entry -> entry.data().toString(StandardCharsets.ISO_8859_1).contains("zebulon")));
      }
    }
  }

  @Test
  @Tag("full")
  void foldersSurviveFullStopsInAnyOrderAtEachOthersAddresses() {
    eachSeed(() -> {
      fleet.options.setDataFolder("data");
      int size = start(fleet.random.nextInt(1, 7)).size();
      long count = 0;
      for (int stop = 0; stop < 3; stop++) {
        for (int i = 0; i < 30; i++) {
          counts(++count, fleet.any(fleet.nodes()));
        }
        List<String> addresses = new ArrayList<>(fleet.some(size).stream().map(node -> node.address).toList());
        boolean killed = fleet.random.nextBoolean();
        int pause = fleet.any(List.of(1, 300, 4000));
        for (SimNode node : fleet.some(size)) {
          Runnable end = killed ? () -> fleet.kill(node) : node::leave;
          end.run();
          fleet.run(fleet.random.nextInt(pause));
        }
        pass(2);
        for (int i = 0; i < size; i++) {
          String next = fleet.random.nextBoolean() ? fleet.any(addresses) : "moved" + stop + i + ":7700";
          fleet.swapFolders(addresses.get(i), next);
          addresses.set(i, addresses.contains(next) ? addresses.get(i) : next);
        }
        for (String address : addresses) {
          fleet.startAt(address);
          fleet.run(fleet.random.nextInt(pause));
        }
        fleet.awaitJoins();
      }
      counts(++count, fleet.any(fleet.nodes()));
    });
  }

  @Test
  @Tag("full")
  void anEmptyFolderThatStartsFirstWaitsForTheOthers() {
    eachSeed(() -> {
      List<String> peers = List.of("a:7700", "b:7700", "c:7700");
      fleet.options.setDataFolder("data").setDns("").setPeers(peers).setJoinTimeout(4 * Fleet.NODE_TIMEOUT);
      peers.forEach(fleet::startAt);
      fleet.awaitJoins();
      counts(1, fleet.any(fleet.nodes()));
      pass(1);
      fleet.nodes().forEach(fleet::kill);
      fleet.swapFolders(peers.get(0), "lost");
      SimNode empty = fleet.startAt(peers.get(0));
      fleet.run(3 * Fleet.NODE_TIMEOUT);
      assertTrue(!empty.joined() && empty.manager.overview().trouble().contains(peers.get(1)));
      SimNode second = fleet.startAt(peers.get(1));
      fleet.awaitJoins();
      refuses(peers.get(2), second);
      fleet.startAt(peers.get(2));
      counts(2, empty);
    });
  }

  @Test
  @Tag("full")
  void dataInFoldersIsNotBegunByAMinorityOfThePeers() {
    eachSeed(() -> {
      List<String> peers = List.of("a:7700", "b:7700", "c:7700");
      fleet.options.setDataFolder("data").setDns("").setPeers(peers).setJoinTimeout(30_000);
      List<SimNode> three = peers.stream().map(fleet::startAt).toList();
      fleet.awaitJoins();
      three.subList(1, 3).forEach(SimNode::leave);
      pass(1);
      refuses("Start 2 nodes", three.get(0));
    });
  }

  @Test
  @Tag("full")
  void anEmptyFolderThatIsLeftAloneDoesNotBeginAnew() {
    eachSeed(() -> {
      fleet.options.setDataFolder("data").setJoinTimeout(30_000);
      List<SimNode> old = start(2);
      counts(1, old.get(0));
      old.get(0).leave();
      pass(2);
      SimNode empty = start(1).get(0);
      old.get(1).leave();
      pass(2);
      refuses("all nodes that have the data are unreachable", empty);
      old.forEach(node -> fleet.startAt(node.address));
      counts(2, empty);
    });
  }

  @Test
  @Tag("full")
  void foldersThatHaveMovedAndStartApartFindEachOther() {
    eachSeed(() -> {
      fleet.options.setDataFolder("data");
      List<SimNode> old = start(2);
      counts(1, old.get(0));
      for (SimNode node : old) {
        fleet.kill(node);
        fleet.swapFolders(node.address, "new" + node.address);
      }
      fleet.dns(1, asker -> Fleet.addresses(List.of(asker)));
      old.forEach(node -> fleet.startAt("new" + node.address));
      fleet.awaitJoins();
      fleet.heal();
      pass(3);
      counts(2, fleet.any(fleet.nodes()));
    });
  }

  @Test
  void theNodeThatUsesDataFirstMayDieAtAnyMomentAndReturnWithItsFolder() {
    eachSeed(() -> {
      // Until the data has been served once, a call waits for as long as the join timeout.
      fleet.options.setDataFolder("data").setJoinTimeout(30_000);
      SimNode first = fleet.any(start(3));
      pass(1);
      first.run(first.manager::sharedData);
      fleet.run(fleet.random.nextInt(fleet.any(List.of(10, 200))));
      fleet.kill(first);
      pass(1);
      boolean counted = count(fleet.any(fleet.nodes())).succeeded();
      SimNode back = fleet.startAt(first.address);
      fleet.awaitJoins();
      counts(counted ? 2 : 1, back);
    });
  }

  @Test
  void aRollingRestartWithoutPausesKeepsDataInMemory() {
    eachSeed(() -> {
      long count = 0;
      for (SimNode old : start(fleet.random.nextInt(1, 6))) {
        counts(++count, old);
        SimNode next = start(1).get(0);
        old.leave();
        counts(++count, next);
      }
    });
  }

  @Test
  @Tag("full")
  void aNewNodeStartsOnlyWhenItsSlowCopyIsComplete() {
    eachSeed(() -> {
      List<SimNode> old = start(3);
      pass(1);
      SimNode leader = fleet.leader(Directory.GROUP).orElseThrow();
      counts(1, old.get(old.get(0).equals(leader) ? 1 : 0));
      SimNode next = fleet.start(1).get(0);
      fleet.block(fleet.leader(DataGroup.NAME).orElseThrow(), next);

      fleet.run(Fleet.NODE_TIMEOUT + 1000);
      assertTrue(next.connected() && !next.joined());

      fleet.heal();
      fleet.awaitJoins();
      assertEquals("", next.manager.overview().trouble());
    });
  }

  @Test
  void allNodesWithDataLeaveItToOneThatIsStillJoining() {
    eachSeed(() -> {
      List<SimNode> old = start(1 + (int) fleet.world.seed() % 6);
      counts(1, old.get(0));
      pass(1);
      SimNode next = fleet.start(1).get(0);
      fleet.runUntil(Fleet.NODE_TIMEOUT, () -> old.stream().allMatch(node ->
        node.host.state(Directory.GROUP).orElseThrow().configuration().members().size() > old.size()));
      old.forEach(SimNode::leave);
      fleet.awaitJoins();
      pass(1);
      counts(2, next);
    });
  }

  @Test
  @Tag("full")
  void aNodeThatStartsWhileAllOthersStopGetsTheirDataOrBeginsEmpty() {
    IntStream.range(0, 12).forEach(millis -> eachSeed(() -> {
      List<SimNode> old = start(1 + (int) fleet.world.seed() % 6);
      counts(1, old.get(0));
      pass(1);
      fleet.after(5, () -> old.forEach(SimNode::leave));
      fleet.run(millis);
      Future<Long> count = count(start(1).get(0));
      assertTrue(count.succeeded(), () -> "started at " + millis + " ms: " + count.cause());
    }));
  }

  @Test
  void aNodeThatHasOnlyJustGotItsVoteContinuesWithTheData() {
    eachSeed(() -> {
      fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
      SimNode old = start(1).get(0);
      counts(1, old);
      SimNode next = fleet.start(1).get(0);
      fleet.runUntil(Fleet.NODE_TIMEOUT,
        () -> next.host.state(DataGroup.NAME).filter(own -> own.configuration().members().size() == 2).isPresent());
      fleet.block(next, old);
      fleet.run(1000);
      fleet.kill(old);
      pass(4);
      counts(2, next);
    });
  }

  @Test
  @Tag("full")
  void oneOfTwoNodesNamesTheOtherUntilThatIsRestarted() {
    eachSeed(() -> {
      List<SimNode> two = start(2);
      counts(1, fleet.any(two));
      fleet.kill(two.get(0));
      fleet.list(two.get(0).address);
      pass(4);
      refuses(two.get(0).address, two.get(1));
      SimNode restarted = fleet.startAt(two.get(0).address);
      fleet.awaitJoins();
      counts(2, restarted);
    });
  }

  @Test
  void tokensGrowAcrossAFullStopWithoutFolders() {
    eachSeed(() -> {
      long before = token(start(2).get(0));
      fleet.nodes().forEach(fleet::kill);
      assertTrue(token(start(2).get(0)) > before);
    });
  }

  @Test
  @Tag("full")
  void closingNodesWaitForOneThatWasTakenForDeadAndIsBack() {
    eachSeed(() -> {
      List<SimNode> three = start(3);
      SimNode returning = three.get(0);
      counts(1, returning);
      fleet.isolate(List.of(returning));
      pass(2);
      fleet.heal();
      fleet.runUntil(4 * Fleet.NODE_TIMEOUT, () -> three.stream().allMatch(node -> node.told.contains(returning.id)));
      three.subList(1, 3).forEach(SimNode::leave);
      pass(4);
      counts(2, returning);
    });
  }

  /** Under overload, a follower's reads are slow, and it may miss some heartbeats. */
  @Test
  void aCallWaitsThroughAnElectionOfASlowCluster() {
    eachSeed(() -> {
      SimNode follower = dataFollowerOfThree();
      fleet.lostDataRequests = PeerRequestType.COMMAND::equals;
      pass(1);
      fleet.lostDataRequests = kind -> true;
      fleet.await(Guarantee.IN_TIME, Fleet.NODE_TIMEOUT,
        () -> follower.host.state(DataGroup.NAME).flatMap(NodeState::leaderId));
      fleet.after(Fleet.NODE_TIMEOUT / 10, () -> fleet.lostDataRequests = kind -> false);
      counts(2, follower);
    });
  }

  @Test
  @Tag("full")
  void aCallFailsImmediatelyOnceTheDataHasHadNoQuorumForANodeTimeout() {
    eachSeed(() -> {
      SimNode follower = dataFollowerOfThree();
      fleet.lostDataRequests = kind -> true;
      pass(1);
      long calledAt = fleet.now();
      refuses("cannot reach a quorum", follower);
      assertEquals(calledAt, fleet.now());
    });
  }

  private SimNode dataFollowerOfThree() {
    List<SimNode> three = start(3);
    counts(1, three.get(0));
    pass(1);
    SimNode leader = fleet.leader(DataGroup.NAME).orElseThrow();
    return three.stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  @Test
  @Tag("full")
  void tokensGrowWhenAMinorityContinuesAndWhenItReturns() {
    eachSeed(() -> {
      fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
      List<SimNode> three = start(3);
      counts(1, three.get(0));
      fleet.isolate(three.subList(0, 1));
      pass(3);
      long ofMajority = token(three.get(1));
      counts(2, three.get(0));
      long ofMinority = token(three.get(0));
      assertTrue(ofMinority > ofMajority);
      fleet.heal();
      pass(4);
      assertTrue(token(three.get(1)) > ofMinority);
    });
  }
}
