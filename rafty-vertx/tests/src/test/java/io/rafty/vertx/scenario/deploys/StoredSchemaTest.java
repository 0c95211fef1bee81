package io.rafty.vertx.scenario.deploys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.scenario.Shops;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.invariant.NoAlarm;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rolling deployments of code whose types differ from the recorded schema. */
@Simulated
class StoredSchemaTest {

  private static final List<String> IDS = List.of("a", "b", "c");

  private final NoAlarm noAlarm = new NoAlarm();
  private final SimCluster cluster = SimCluster.of(7).unwrapped().watch(noAlarm)
    .limits(options -> options.setSessionTimeout(600_000).setSnapshots(options.getSnapshots().setLogBytes(0)));
  private final List<String> acknowledged = new ArrayList<>();

  @AfterEach
  void noReplicaDiffers() {
    noAlarm.check();
  }

  /** Starts three servers with the first release. Server "a" is the leader. */
  private void start(UnaryOperator<RaftOptions> optionsOfC) {
    cluster.machines(Shops.FIRST::newMachine);
    IDS.forEach(id -> cluster.add(id, IDS));
    cluster.server("c").options(optionsOfC);
    cluster.servers().forEach(SimServer::start);
    cluster.run(5_000);
    cluster.await(node("a").transferLeadership("a"));
    add("tea");
    add("tea");
  }

  private void start() {
    start(UnaryOperator.identity());
  }

  private RaftNode node(String id) {
    return cluster.server(id).node();
  }

  private ServiceNode<Void> shop(String id) {
    return Shops.FIRST.on(node(id));
  }

  private String leader() {
    return cluster.leader().orElseThrow().id();
  }

  private void add(String item) {
    cluster.await(shop(leader()).request(new Shops.Add(item)));
    acknowledged.add(item);
  }

  /** Restarts these servers at the same time. */
  private void deploy(Service<?, ?> release, String... ids) {
    cluster.machines(release::newMachine);
    Stream.of(ids).map(cluster::server).filter(SimServer::running).forEach(SimServer::kill);
    Stream.of(ids).map(cluster::server).forEach(SimServer::start);
    cluster.run(5_000);
  }

  private void roll(Service<?, ?> release) {
    Stream.of("c", "b", "a").forEach(id -> deploy(release, id));
  }

  private void snapshot(String... ids) {
    Stream.of(ids).forEach(id -> cluster.await(node(id).snapshot()).close());
  }

  private List<String> conditions(String id) {
    return node(id).conditions().stream().map(NodeCondition::kind).toList();
  }

  private ClusterStatus status() {
    return cluster.await(ClusterStatus.of(node(leader())));
  }

  private static void assertContains(String text, String... parts) {
    assertTrue(Stream.of(parts).allMatch(text::contains), text);
  }

  private void assertWell() {
    cluster.run(2_000);
    for (SimServer server : cluster.servers()) {
      assertEquals(acknowledged, cluster.await(shop(server.id()).readLocal(new Shops.Items())), server.id());
      assertEquals(List.of(), conditions(server.id()), server.id());
    }
    assertEquals(ClusterStatus.Health.WELL, status().health(), () -> status().toString());
  }

  @Test
  void aForgottenSinceStopsADeploymentAtItsFirstServer() {
    start();
    deploy(Shops.FORGOTTEN_SINCE, "c");
    add("milk");
    assertEquals(acknowledged, cluster.await(shop("c").read(new Shops.Items())));
    assertEquals(List.of("schema-changed"), conditions("c"));
    assertEquals(ClusterStatus.Health.AT_RISK, status().health());
    assertContains(status().toString(), "Line.note is new, but has no @Since", "Roll this server back");

    deploy(Shops.FIRST, "c");
    assertWell();
  }

  @Test
  void aServerWithAChangedSchemaHandsOverBeforeItWrites() {
    start();
    deploy(Shops.FORGOTTEN_SINCE, "c");
    // only c can win the next election
    cluster.isolate("b");
    add("milk");
    cluster.server("a").kill();
    cluster.heal();
    cluster.runUntil("c leads", 10_000, () -> cluster.server("c").state().isLeader());
    cluster.await(shop("c").request(new Shops.Add("rice")));
    acknowledged.add("rice");
    assertEquals("b", leader());

    deploy(Shops.FIRST, "a", "c");
    assertWell();
  }

  @Test
  void aServerWithAChangedSchemaWaitsForAVoterWhoseDiskStallsBriefly() {
    start();
    deploy(Shops.FORGOTTEN_SINCE, "c");
    deploy(Shops.FORGOTTEN_SINCE, "a");
    assertEquals("b", leader());
    cluster.server("b").disk().stall(true);
    Future<?> milk = shop("b").request(new Shops.Add("milk"));
    cluster.runUntil("another server leads", 10_000,
      () -> cluster.leader().filter(server -> !server.id().equals("b")).isPresent());
    cluster.run(500);
    assertEquals(List.of("disk-stalled"), conditions("b"));
    cluster.server("b").disk().stall(false);
    cluster.await(milk);
    acknowledged.add("milk");
    cluster.run(5_000);
    assertEquals("b", leader());

    deploy(Shops.FIRST, "a", "c");
    assertWell();
  }

  @Test
  @Tag("full")
  void priorityDoesNotMakeAServerWithAChangedSchemaTheLeader() {
    start(options -> options.setPriority(5));
    deploy(Shops.FORGOTTEN_SINCE, "c");
    cluster.run(5_000);
    long term = node("c").state().term();
    cluster.run(30_000);
    assertNotEquals("c", leader());
    assertEquals(term, node("c").state().term());

    roll(Shops.FORGOTTEN_SINCE);
    cluster.run(5_000);
    assertEquals("c", leader());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("full")
  void aServerWithAChangedSchemaCanBeRolledBackOrCorrectedAfterItsSnapshotWasDue(boolean corrected) {
    start(options -> options.setSnapshots(options.getSnapshots().setLogBytes(200)));
    deploy(Shops.FORGOTTEN_SINCE, "c");
    Stream.of("milk", "rice", "salt", "soap").forEach(this::add);
    cluster.run(2_000);
    deploy(corrected ? Shops.WITH_SINCE : Shops.FIRST, "c");
    assertWell();
  }

  @Test
  void aServerWithAChangedSchemaRefusesASnapshotThatTheOldCodeCouldNotRead() {
    start();
    deploy(Shops.FORGOTTEN_SINCE, "c");
    Future<?> refused = node("c").snapshot();
    cluster.runUntil("a response", 30_000, refused::isComplete);
    assertContains(String.valueOf(refused.cause()), "Line.note", "another server");

    roll(Shops.FORGOTTEN_SINCE);
    snapshot("c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "c"})
  void aRollbackFindsTheValuesOfARemovedField(String leader) {
    start(options -> options.setSnapshots(options.getSnapshots().setLogBytes(200)));
    deploy(Shops.EMPTIED, "c");
    cluster.await(node("a").transferLeadership(leader));
    Future<?> refused = node("c").snapshot();
    cluster.runUntil("a response", 30_000, refused::isComplete);
    assertContains(String.valueOf(refused.cause()), "removes Moved.lines", "rollback");

    deploy(Shops.FIRST, "c");
    assertWell();
    roll(Shops.EMPTIED);
    snapshot("c");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("full")
  void aFullDeploymentRecordsTheSchema(boolean rolling) {
    start();
    if (rolling) {
      roll(Shops.FORGOTTEN_SINCE);
    } else {
      deploy(Shops.FORGOTTEN_SINCE, "a", "b", "c");
    }
    add("milk");
    assertWell();
    deploy(Shops.FORGOTTEN_SINCE, "c");
    assertWell();
  }

  @Test
  @Tag("full")
  void newServersWithAForgottenSinceCanReplaceTheOldServers() {
    start();
    cluster.machines(Shops.FORGOTTEN_SINCE::newMachine);
    for (String old : IDS) {
      cluster.add(old + "2", cluster.servers().stream().map(SimServer::id).toList()).start();
      cluster.run(5_000);
      cluster.await(cluster.server(old).leave(20_000));
      cluster.run(5_000);
      add("milk");
    }
    assertEquals(acknowledged, cluster.await(shop("a2").read(new Shops.Items())));
    assertEquals(List.of(), conditions("a2"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aServerRecordsItsChangedSchemaIfNoOtherServerCanLead(boolean witness) {
    start(options -> witness ? options.setWitness(true) : options.setReadReplica(true));
    deploy(Shops.FORGOTTEN_SINCE, "b");
    add("milk");
    assertEquals("a", leader());
    deploy(Shops.FORGOTTEN_SINCE, "a");
    add("rice");
    assertEquals(List.of(), conditions("b"));
    deploy(Shops.FORGOTTEN_SINCE, "c");
    assertEquals(acknowledged, cluster.await(shop(witness ? "b" : "c").read(new Shops.Items())));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aChangedTypeAppliesNothingButKeepsVoting(boolean inSnapshot) {
    start();
    if (inSnapshot) {
      snapshot("c");
    }
    deploy(Shops.CHANGED_TYPE, "c");
    assertTrue(cluster.await(node("c").vitals()).failedAt() > 0);
    assertContains(node("c").state().note(), "AsSet.lines is stored as List<a record>",
      "declares it as Set<a record>", "add a new field with @Since");
    assertContains(status().toString(), "The code of c does not fit the stored data", "Keep its data folder");
    Future<?> local = shop("c").readLocal(new Shops.Items());
    Future<?> snapshot = node("c").snapshot();
    cluster.runUntil("both responses", 30_000, () -> local.isComplete() && snapshot.isComplete());
    assertFalse(snapshot.succeeded());
    assertContains(String.valueOf(local.cause()), "ask another server", "AsSet.lines is stored as List");

    cluster.isolate("b");
    add("milk");
    cluster.server("a").kill();
    cluster.heal();
    cluster.run(10_000);
    add("rice");
    deploy(Shops.FIRST, "a", "c");
    assertWell();
  }

  @Test
  @Tag("full")
  void aSingleServerNeedsNoAnnotation() {
    cluster.machines(Shops.FIRST::newMachine).start("a").run(2_000);
    add("tea");
    deploy(Shops.FORGOTTEN_SINCE, "a");
    add("milk");
    snapshot("a");
    assertEquals(acknowledged, cluster.await(shop("a").read(new Shops.Items())));
    assertEquals(List.of(), conditions("a"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  @Tag("full")
  void aChangedTypeOnAllServersAsksForTheOldCode(int serversWithSnapshot) {
    start();
    IDS.stream().limit(serversWithSnapshot).forEach(this::snapshot);
    deploy(Shops.CHANGED_TYPE, "a", "b", "c");
    assertEquals(ClusterStatus.Health.STOPPED, status().health());
    assertContains(status().next(), "does not fit the stored data");
    Future<?> skip = node(leader()).skip(cluster.await(node(leader()).vitals()).failedAt());
    cluster.runUntil("a response", 30_000, skip::isComplete);
    boolean isInOtherSnapshot = serversWithSnapshot == 1 && !leader().equals("a");
    assertContains(String.valueOf(skip.cause()), isInOtherSnapshot ? "'a' has applied" : "must not be skipped");

    roll(Shops.FIRST);
    add("milk");
    assertWell();
  }

  @Test
  @Tag("full")
  void reorderedFieldsRaiseNoAlarm() {
    start();
    deploy(Shops.REORDERED, "c");
    for (int i = 0; i < 10; i++) {
      add("milk");
      cluster.run(3_000);
    }
    assertWell();
    roll(Shops.REORDERED);
    roll(Shops.FIRST);
    assertWell();
  }

  @Test
  void aVersionIsNotReachedWhileItsServersDisagreeAboutItsTypes() {
    start();
    deploy(Shops.WITH_LOG, "c");
    deploy(Shops.WITH_LOG_AS_SET, "b");
    deploy(Shops.WITH_LOG_AS_SET, "a");
    assertEquals(0, cluster.await(shop("a").reachedVersion()));
    deploy(Shops.WITH_LOG_AS_SET, "c");
    assertEquals(1, cluster.await(shop("a").reachedVersion()));
    assertWell();
  }

  /** Removes the schemas from the reports of server "c" while {@code hides} is true. */
  private record ReportsWithoutSchema(BooleanSupplier hides) implements Plant {

    @Override
    @SuppressWarnings("unchecked") // the response keeps its type
    public <T> T response(String from, String to, Object request, T message) {
      if (from.equals("c") && hides.getAsBoolean() && message instanceof CommandResponse response
        && response.result().toString().contains("\"reachedVersions\"")) {
        JsonObject report = new JsonObject(response.result());
        report.remove("schemas");
        return (T) new CommandResponse(response.outcome(), report.toBuffer(), response.reason(), response.message(),
          response.leaderId());
      }
      return message;
    }
  }

  @Test
  void aMemberThatReportsNoSchemaDelaysOnlyTheSchema() {
    AtomicBoolean oldLibrary = new AtomicBoolean(true);
    cluster.plant(new ReportsWithoutSchema(oldLibrary::get));
    start();
    deploy(Shops.WITH_LOG, "c", "b");
    deploy(Shops.WITH_LOG, "a");
    cluster.await(node("a").transferLeadership("a"));
    cluster.run(3_000);
    add("milk");
    assertEquals(1, cluster.await(shop("a").reachedVersion()));
    assertWell();

    oldLibrary.set(false);
    cluster.run(3_000);
    deploy(Shops.WITH_LOG_AS_SET, "b");
    assertContains(node("b").state().note(), "WithLogAsSet.log is stored as List<String>");
  }

  @Test
  @Tag("full")
  void anEmptyServerJoinsAfterAFieldWasRemoved() {
    start();
    roll(Shops.MIGRATING);
    add("milk");
    snapshot("a", "b", "c");
    roll(Shops.WITHOUT_LINES);
    cluster.add("d", IDS).start();
    cluster.server("b").kill();
    cluster.server("b").wipe();
    cluster.server("b").start();
    cluster.run(30_000);
    for (String id : List.of("b", "d")) {
      assertEquals(acknowledged, cluster.await(shop(id).readLocal(new Shops.Items())));
    }
  }
}
