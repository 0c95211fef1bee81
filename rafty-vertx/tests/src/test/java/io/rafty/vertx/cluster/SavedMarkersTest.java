package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.cluster.SlowDisk.Speed;
import io.rafty.vertx.cluster.internal.group.MarkerHistory;
import io.rafty.vertx.cluster.internal.group.MarkerHistory.Cause;
import io.rafty.vertx.cluster.internal.group.MarkerHistory.Marker;
import io.rafty.vertx.cluster.internal.group.SavedMarkers;
import io.rafty.vertx.cluster.internal.group.Timing;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests when a node saves its markers, and which saved markers it trusts after a restart. */
@Simulated
class SavedMarkersTest {

  private static final long TICK = new Timing(NODE_TIMEOUT).tick();

  private final Fleet fleet = new Fleet(1);

  /** Files that were left beside a log which has been replaced. Each has a marker that the log does not have. */
  enum ForeignFile {
    OF_ANOTHER_MEMBER(own -> new SavedMarkers("other", own.cluster(), own.history())),
    OF_ANOTHER_CLUSTER(own -> new SavedMarkers(own.memberId(), "recovered", own.history())),
    OF_A_LONGER_LOG(own -> new SavedMarkers(own.memberId(), own.cluster(),
      new MarkerHistory(0, 1_000_000, own.history().term(), own.history().markers())));

    private final UnaryOperator<SavedMarkers> change;

    ForeignFile(UnaryOperator<SavedMarkers> change) {
      this.change = change;
    }
  }

  private List<SimNode> startWithFolders(int count) {
    fleet.options.setDataFolder("data");
    fleet.data.neverApart();
    List<SimNode> nodes = fleet.start(count);
    fleet.settle();
    return nodes;
  }

  private SavedMarkers fileOf(SimNode node) {
    return fleet.markerFiles.get(fleet.folder(node.address));
  }

  private static List<Marker> reportedBy(SimNode node) {
    return node.manager.self().folder().report().orElseThrow().history().orElseThrow().markers();
  }

  private void electAnotherLeader() {
    fleet.leader(DataGroup.NAME).orElseThrow().await(node -> Future.all(node.manager.replicas()
      .filter(own -> own.node().state().isLeader()).map(own -> own.node().transferLeadership()).toList())).await();
    fleet.run(NODE_TIMEOUT / 5);
  }

  /** Stops all nodes, changes the folder of one node, and starts only that node. */
  private SimNode restartAlone(SimNode node, Runnable changeFolder) {
    fleet.nodes().forEach(fleet::kill);
    changeFolder.run();
    SimNode alone = fleet.startAt(node.address);
    fleet.runUntil(8 * NODE_TIMEOUT, () -> alone.host.state(DataGroup.NAME).isPresent());
    fleet.run(NODE_TIMEOUT);
    return alone;
  }

  /** The simulator fails the test if a node then retires its folder. */
  private void startTheOthers(List<SimNode> all) {
    all.stream().filter(node -> fleet.at(node.address).isEmpty()).forEach(node -> fleet.startAt(node.address));
    fleet.settle();
    fleet.nodes().forEach(node -> assertEquals(reportedBy(node), fileOf(node).history().markers()));
  }

  @ParameterizedTest(name = "{0} bytes per second, {1} ms per sync")
  @CsvSource({"50000, 2", "3000000, 2", "3000000, 200"})
  @Tag("full")
  void anElectionOnSlowDisksCausesNoOtherElection(long bytesPerSecond, long syncMillis) {
    new ElectionOnSlowDisks(fleet, 3).pauseLeader(new Speed(bytesPerSecond, syncMillis));
  }

  @ParameterizedTest(name = "{0} ms per sync")
  @CsvSource({"560", "900"})
  @Tag("full")
  void theSyncOfTheMarkersDoesNotEndALeadership(long syncMillis) {
    new ElectionOnSlowDisks(fleet, 3).pauseLeaderUnderLoad(new Speed(100_000_000, syncMillis));
  }

  @Test
  void aMarkerIsSavedWithinATickAndWithoutASnapshot() {
    List<SimNode> three = startWithFolders(3);
    SimNode leader = fleet.leader(DataGroup.NAME).orElseThrow();
    List<Marker> before = reportedBy(leader);
    fleet.kill(leader);
    fleet.runUntil(2 * NODE_TIMEOUT, () -> fleet.nodes().stream().noneMatch(node -> reportedBy(node).equals(before)));

    fleet.run(TICK + TICK / 10);

    for (SimNode node : fleet.nodes()) {
      assertEquals(before.size() + 1, fileOf(node).history().markers().size());
      assertEquals(Optional.empty(), fleet.folder(node.address).snapshots().newest().result());
    }
    startTheOthers(three);
  }

  @Test
  void nodesWithoutAFolderSaveNothing() {
    fleet.start(3);
    fleet.settle();

    electAnotherLeader();

    assertTrue(fleet.markerFiles.isEmpty());
  }

  @Test
  void aNodeWithoutAQuorumKeepsItsMarkersThroughRestarts() {
    List<SimNode> three = startWithFolders(3);
    electAnotherLeader();
    List<Marker> committed = reportedBy(three.get(0));

    SimNode alone = restartAlone(restartAlone(three.get(0), () -> { }), () -> { });

    assertEquals(0, alone.host.state(DataGroup.NAME).orElseThrow().lastApplied());
    assertEquals(committed, reportedBy(alone));
    startTheOthers(three);
  }

  /** A release that ignores the file leaves it like this, and so does a crash before the sync. */
  @Test
  void anOutdatedFileShowsNoForkAndIsReplaced() {
    List<SimNode> three = startWithFolders(3);
    SimNode node = three.get(0);
    SavedMarkers outdated = fileOf(node);
    electAnotherLeader();
    assertNotEquals(outdated, fileOf(node));

    SimNode alone = restartAlone(node, () -> fleet.markerFiles.put(fleet.folder(node.address), outdated));

    assertEquals(outdated.history().markers(), reportedBy(alone));
    startTheOthers(three);
  }

  @ParameterizedTest
  @EnumSource
  void theFileOfAnotherLogIsIgnoredAndReplaced(ForeignFile foreign) {
    List<SimNode> three = startWithFolders(3);
    SimNode node = three.get(0);
    SavedMarkers file = foreign.change.apply(withOtherMarker(fileOf(node), fileOf(node).history().upTo()));

    SimNode alone = restartAlone(node, () -> fleet.markerFiles.put(fleet.folder(node.address), file));

    assertEquals(List.of(), reportedBy(alone));
    assertEquals(List.of(), fileOf(alone).history().markers());
    startTheOthers(three);
  }

  /** The log was restored from an older backup, and release c534df7c then ran on it and took a snapshot. */
  @Test
  void aFileThatContradictsTheSnapshotIsIgnored() {
    List<SimNode> three = startWithFolders(3);
    SimNode node = three.get(0);
    node.await(on -> Future.all(on.manager.replicas().map(own -> own.node().snapshot()).toList())).await();
    List<Marker> inSnapshot = reportedBy(node);
    node.await(fleet.data::put).await();
    fleet.run(NODE_TIMEOUT);
    SavedMarkers file = withOtherMarker(fileOf(node), node.host.state(DataGroup.NAME).orElseThrow().lastApplied());

    SimNode alone = restartAlone(node, () -> fleet.markerFiles.put(fleet.folder(node.address), file));

    assertEquals(inSnapshot, reportedBy(alone));
    startTheOthers(three);
  }

  private static SavedMarkers withOtherMarker(SavedMarkers file, long upTo) {
    Marker real = file.history().markers().get(0);
    Marker other = new Marker(real.index(), Cause.ELECTION, real.term(), real.termBegin(), 0, 0);
    return new SavedMarkers(file.memberId(), file.cluster(),
      new MarkerHistory(0, upTo, file.history().term(), List.of(other)));
  }

  @Test
  void aFileThatCannotBeReadDoesNotKeepTheNodeFromStarting() {
    List<SimNode> three = startWithFolders(3);

    SimNode alone = restartAlone(three.get(0), () -> fleet.markerFileFails = address -> true);

    assertEquals(List.of(), reportedBy(alone));
    fleet.markerFileFails = address -> false;
    startTheOthers(three);
  }

  @Test
  void aWriteThatFailsIsRepeated() {
    fleet.markerFileFails = address -> true;
    SimNode node = startWithFolders(1).get(0);
    assertNull(fileOf(node));

    fleet.markerFileFails = address -> false;
    fleet.run(NODE_TIMEOUT + 2 * TICK);

    assertEquals(reportedBy(node), fileOf(node).history().markers());
  }

  @Test
  @Tag("full")
  void aForkIsNoticedAfterACrashOnASlowDisk() {
    fleet.diskSpeed(new Speed(50_000, 20));
    RestoredVolume volume = new RestoredVolume(fleet, 3);
    volume.write(volume.withCopy, 1);
    fleet.kill(volume.copy);
    SimNode partner = volume.restart(volume.withCopy.nodes().get(0));

    fleet.heal();

    assertSame(volume.withOriginal, volume.awaitOneSide(volume.withOriginal));
    assertTrue(partner.refusal().isPresent());
  }
}
