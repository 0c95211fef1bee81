package io.rafty.vertx.scenario.deploys;

import static io.rafty.vertx.scenario.Shops.FIRST;
import static io.rafty.vertx.scenario.Shops.MIGRATING;
import static io.rafty.vertx.scenario.Shops.WITHOUT_LINES;
import static io.rafty.vertx.scenario.Shops.WITHOUT_REQUIREMENT;
import static io.rafty.vertx.scenario.deploys.MigrationDeploys.IDS;
import static io.rafty.vertx.scenario.deploys.MigrationDeploys.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Shops;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.tool.SimulatedTool;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The third release of a shop removes the list that the second has migrated, and meets data of every age. */
@Simulated
class RequiredVersionTest {

  /** Neither has the list nor names it as removed. */
  record WithoutTrace(@Since(1) Map<Long, String> items) {
  }

  private static final String TOO_OLD =
    "it requires version 1, but the cluster has reached only version 0. Run an earlier release first";

  private final SimCluster cluster = SimCluster.of(5).unwrapped().withUnfitCode()
    .limits(options -> options.setSessionTimeout(600_000).setSnapshots(options.getSnapshots().setLogBytes(0)));
  private final List<String> acknowledged = new ArrayList<>();

  private void start(Service<?, ?> release, String... items) {
    cluster.machines(release::newMachine).start("a", "b", "c").run(5_000);
    Stream.of(items).forEach(this::add);
    cluster.run(1_000);
  }

  private RaftNode node(String id) {
    return cluster.server(id).node();
  }

  private String note(String id) {
    return cluster.server(id).state().note();
  }

  private void add(String item) {
    cluster.await(FIRST.on(cluster.leader().orElseThrow().node()).request(new Shops.Add(item)));
    acknowledged.add(item);
  }

  /** Restarts these servers at the same time. */
  private void deploy(Service<?, ?> release, String... ids) {
    cluster.machines(release::newMachine);
    Stream.of(ids).map(cluster::server).filter(SimServer::running).forEach(SimServer::kill);
    Stream.of(ids).map(cluster::server).forEach(SimServer::start);
    cluster.run(8_000);
  }

  private void roll(Service<?, ?> release) {
    IDS.forEach(id -> deploy(release, id));
  }

  private void snapshot(String... ids) {
    Stream.of(ids).forEach(id -> cluster.await(node(id).snapshot()).close());
  }

  private void assertWell() {
    add("last");
    cluster.run(2_000);
    for (SimServer server : cluster.servers().stream().filter(SimServer::running).toList()) {
      assertEquals(List.of(), server.node().conditions(), server.id());
      assertEquals(acknowledged, cluster.await(FIRST.on(server.node()).readLocal(new Shops.Items())), server.id());
    }
  }

  private void followTheAdvice() {
    roll(MIGRATING);
    roll(WITHOUT_LINES);
    assertWell();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReleaseThatWasRolledBackMustRunAgain(boolean snapshots) {
    start(FIRST, "tea");
    deploy(MIGRATING, "c");
    deploy(FIRST, "c");
    IDS.stream().filter(any -> snapshots).forEach(this::snapshot);
    deploy(WITHOUT_LINES, "c");
    assertContains(note("c"), TOO_OLD);
    deploy(FIRST, "c");
    assertWell();
    followTheAdvice();
  }

  @Test
  void serversThatAllSkipAReleaseDoNotReachTheirVersion() {
    start(FIRST, "tea");
    deploy(WITHOUT_LINES, "a", "b", "c");
    IDS.forEach(id -> assertContains(note(id), TOO_OLD));
    roll(FIRST);
    assertWell();
  }

  @Test
  void aMemberThatWasDownHasHeldBackTheMigration() {
    start(FIRST, "tea");
    cluster.server("c").kill();
    deploy(MIGRATING, "a", "b");
    deploy(WITHOUT_LINES, "c");
    assertContains(note("c"), TOO_OLD);
    followTheAdvice();
  }

  @Test
  void anOlderBackupNeedsTheEarlierRelease() {
    start(FIRST, "tea");
    SimulatedTool tool = new SimulatedTool(cluster);
    SimulatedTool.Saved backup = tool.backup(cluster.leader().orElseThrow());
    roll(MIGRATING);
    roll(WITHOUT_LINES);
    cluster.servers().forEach(SimServer::kill);
    tool.restore(backup, cluster.server("a"));
    cluster.server("a").seeds(List.of());
    deploy(WITHOUT_LINES, "a");
    assertContains(note("a"), TOO_OLD);
    deploy(MIGRATING, "a");
    deploy(WITHOUT_LINES, "a");
    assertWell();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aServerThatCannotCatchUpNeitherStoresNorShowsItsIncompleteState(boolean statesRequirement) {
    start(FIRST, "tea");
    snapshot("c");
    add("milk");
    cluster.run(3_000);
    cluster.isolate("c");
    cluster.server("c").options(options -> options.setSnapshots(options.getSnapshots().setLogBytes(1)));
    deploy(statesRequirement ? WITHOUT_LINES : WITHOUT_REQUIREMENT, "c");
    Future<?> read = FIRST.on(node("c")).readLocal(new Shops.Items());
    Future<?> snapshot = node("c").snapshot();
    cluster.run(5_000);
    cluster.heal();
    cluster.runUntil("both responses", 30_000, () -> read.isComplete() && snapshot.isComplete());
    assertFalse(read.succeeded());
    assertFalse(snapshot.succeeded());
    deploy(FIRST, "c");
    assertWell();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void serversWithOlderDataOrNoneAreJudgedWhenTheyHaveCaughtUp(boolean snapshots) {
    start(FIRST, "tea");
    IDS.stream().filter(any -> snapshots).forEach(this::snapshot);
    add("milk");
    followTheAdvice();
    cluster.add("d", IDS).start();
    cluster.run(20_000);
    assertWell();
    snapshot("a", "b", "c", "d");
  }

  @Test
  void anEmptyServerRejectsAClusterThatIsTooOld() {
    start(FIRST, "tea");
    cluster.machines(WITHOUT_LINES::newMachine).add("d", IDS).start();
    cluster.run(20_000);
    assertContains(note("d"), TOO_OLD);
  }

  @Test
  void aNewClusterNeedsNoEarlierRelease() {
    start(WITHOUT_LINES, "tea");
    roll(WITHOUT_LINES);
    assertWell();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aNewClusterFinishesTheMigrationsThatItsCodeBothHasAndRequires(int backfill) {
    Service<Shops.Moved, Void> release = WITHOUT_LINES.requiresVersion(3)
      .backfill(backfill, Shops.Moved::items, (shop, entry, step) -> { })
      .migration(backfill == 1 ? 2 : 1, shop -> shop.items().values(), (shop, item, step) -> { });
    cluster.machines(release::newMachine).start("a", "b", "c");
    cluster.runUntil("a leader", 30_000, () -> cluster.leader().isPresent());
    assertWell();
    roll(release);
    assertWell();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClusterWithoutACommandMaySkipReleases(boolean hasMigrated) {
    start(hasMigrated ? MIGRATING : FIRST);
    snapshot("a", "b");
    roll(WITHOUT_LINES.requiresVersion(5));
    assertWell();
  }

  @Test
  void theFirstCommandOfAMixedClusterRunsOnTheOldCodeAndStopsTheNewCode() {
    start(FIRST);
    deploy(WITHOUT_LINES, "c");
    cluster.await(node("c").transferLeadership("c"));
    Future<Void> early = FIRST.on(node("c")).request(new Shops.Add("tea"));
    cluster.runUntil("a response", 60_000, early::isComplete);
    if (early.succeeded()) {
      acknowledged.add("tea");
    }
    cluster.await(node("a").transferLeadership("a"));
    add("milk");
    cluster.run(2_000);
    assertContains(note("c"), TOO_OLD);
    followTheAdvice();
  }

  @Test
  void aRemovalThatSkipsAVersionIsToldToRequireTheHighestSkippedVersion() {
    start(FIRST, "tea");
    deploy(WITHOUT_REQUIREMENT, "c");
    assertContains(note("c"), "it removes Moved.lines and skips version 1", "Add .requiresVersion(1)",
      "If no release had that number, renumber the new code so that it leaves no gap");
    Service<Shops.Moved, Void> later = WITHOUT_REQUIREMENT.version(4)
      .migration(3, shop -> shop.items().values(), (shop, item, step) -> { });
    deploy(later, "c");
    assertContains(note("c"), "Add .requiresVersion(2)");
    followTheAdvice();
  }

  @Test
  void aSkippedVersionIsNoMistakeWithoutARemovalOrWithItsMigration() {
    start(FIRST, "tea");
    roll(MIGRATING.version(7));
    assertWell();
    roll(WITHOUT_LINES.migration(8, shop -> shop.items().values(), (shop, item, step) -> { }).version(9));
    assertWell();
  }

  @Test
  void anOldSnapshotThatTheCodeCannotReadAsksForTheEarlierRelease() {
    start(FIRST, "tea");
    snapshot("c");
    deploy(Service.create("shop", WithoutTrace.class).requiresVersion(1), "c");
    assertContains(note("c"), TOO_OLD, "rafty snapshot", "WithoutTrace.lines");
    followTheAdvice();
  }
}
