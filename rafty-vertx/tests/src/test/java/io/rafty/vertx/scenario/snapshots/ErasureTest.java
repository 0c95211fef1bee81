package io.rafty.vertx.scenario.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.shared.SimulatedSharedData;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.sim.Application;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the option {@code eraseWithin}. Each test searches all files of all servers when the stated time is over. */
@Simulated
class ErasureTest {

  private static final long LIMIT = 60_000;
  private static final String SECRET = "zebulon";
  private static final List<String> IDS = List.of("a", "b", "c");

  enum Store {
    SERVICE, KEY_VALUE, DATABASE, SHARED_DATA
  }

  record People(Map<String, String> names) {
  }

  record Put(String key, String name) implements Command<String> {
  }

  record Remove(String key) implements Command<String> {
  }

  record RemoveLater(String key, Duration delay) implements Command<Void> {
  }

  private final SimCluster cluster = SimCluster.of(3);
  private final Set<String> handled = new TreeSet<>();
  private final SnapshotOptions snapshots = new SnapshotOptions();
  private Store store = Store.SERVICE;
  private boolean consumerFails;
  private int requests;
  private UnaryOperator<Service<People, String>> deployment = UnaryOperator.identity();

  /** A service that puts a name into its state, into an event, and into the results of both commands. */
  private Service<People, String> service() {
    Service<People, String> service = Service.create("people", People.class, String.class)
      .command(Put.class, (people, put, step) -> {
        people.names.put(put.key, put.name);
        step.emit(put.name);
        return put.name;
      })
      .command(Remove.class, (people, remove, step) -> people.names.remove(remove.key))
      .command(RemoveLater.class, (people, later, step) -> {
        step.schedule(later.key, later.delay, new Remove(later.key));
        return null;
      });
    return deployment.apply(service).consumer("mail", (event, key) ->
      consumerFails ? Future.failedFuture("the mail server is down") : Future.succeededFuture(handled.add(event)));
  }

  private StateMachine newMachine() {
    return switch (store) {
      case SERVICE -> service().newMachine();
      case KEY_VALUE, DATABASE -> KeyValueStateMachine.create();
      case SHARED_DATA -> SharedStateMachine.create();
    };
  }

  /** Starts three servers, of which 'c' may have other options. */
  private void start(long limit, UnaryOperator<RaftOptions> ofThird) {
    (store == Store.DATABASE ? cluster.onDatabases() : cluster.unwrapped()).machines(this::newMachine)
      .limits(options -> options.setSessionTimeout(LIMIT / 2).setEraseWithin(limit).setIdleSlowdown(10)
        .setSnapshots(snapshots).setPriority(options.getNodeId().equals("a") ? 1 : 0));
    IDS.forEach(id -> cluster.add(id, IDS));
    cluster.server("c").options(ofThird);
    cluster.servers().forEach(SimServer::start);
    cluster.runUntil("'a' leads", 60_000, () -> cluster.leader().filter(first()::equals).isPresent());
    cluster.run(5_000);
  }

  private void start() {
    start(LIMIT, UnaryOperator.identity());
  }

  private SimServer first() {
    return cluster.server("a");
  }

  private ServiceNode<String> people() {
    return service().on(first().node());
  }

  private <T> T onSharedMap(Function<RaftMap<String, Buffer>, Future<T>> call) {
    return cluster.await(SimulatedSharedData.create(first().surroundings(), first().node(), new SharedDataOptions())
      .getAsyncMap("names").compose(call));
  }

  private Future<?> send(KvCommand command) {
    return first().node().request("request" + requests++, KvCommand.CODEC.encode(command));
  }

  private void put(String key, String name) {
    switch (store) {
      case SERVICE -> cluster.await(people().request("request" + requests++, new Put(key, name)));
      case KEY_VALUE, DATABASE -> cluster.await(send(KvCommand.put(key, Buffer.buffer(name), KvCommand.ANY)));
      case SHARED_DATA -> onSharedMap(map -> map.put(key, Buffer.buffer(name)));
    }
  }

  /** Puts the secret and removes it again, which leaves it in the snapshots and in the logs. */
  private void putAndRemoveSecret() {
    put("kept", "survivor");
    put(SECRET, SECRET);
    cluster.run(LIMIT / 4);
    put(SECRET, SECRET);
    switch (store) {
      case SERVICE -> cluster.await(people().request(new Remove(SECRET)));
      case KEY_VALUE, DATABASE -> cluster.await(send(KvCommand.delete(SECRET, KvCommand.ANY)));
      case SHARED_DATA -> onSharedMap(map -> map.remove(SECRET));
    }
    assertFalse(filesWith(SECRET).isEmpty());
  }

  private List<String> filesWith(String text) {
    return cluster.servers().stream().flatMap(server ->
      Stream.of(server.disks().log(), server.disks().journal(), server.disks().snapshots()).flatMap(disk ->
        disk.list().stream().filter(name -> content(disk, name).contains(text)).map(name -> server.id() + "/" + name)))
      .toList();
  }

  private static String content(SimDisk disk, String name) {
    try (Disk.DiskFile file = disk.open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes);
      return new String(bytes.array(), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void assertErased() {
    assertEquals(List.of(), filesWith(SECRET));
    cluster.servers().forEach(server -> assertEquals("", delay(server)));
  }

  private static String delay(SimServer server) {
    return server.node().conditions().stream().filter(HealthConditionKind.ERASURE_DELAYED::is)
      .map(NodeCondition::detail).collect(Collectors.joining());
  }

  private void assertBecomesIdle() {
    cluster.run(LIMIT);
    Supplier<List<String>> work = () -> cluster.servers().stream()
      .map(server -> server.state().lastIndex() + " " + server.disks().snapshots().list()).toList();
    List<String> before = work.get();
    cluster.run(2 * LIMIT);
    assertEquals(before, work.get());
  }

  private void restart(SimServer server, long limit) {
    cluster.await(server.stop());
    server.options(options -> options.setEraseWithin(limit));
    cluster.await(server.start());
    cluster.run(5_000);
  }

  @ParameterizedTest
  @EnumSource
  void anIdleClusterErasesInTimeAndBecomesIdleAgain(Store kind) {
    store = kind;
    start();
    putAndRemoveSecret();
    cluster.run(LIMIT);
    assertErased();
    assertBecomesIdle();
    assertEquals(kind == Store.DATABASE ? 0 : IDS.size(), filesWith("survivor").size());
  }

  @ParameterizedTest
  @CsvSource({"SERVICE,false", "SERVICE,true", "KEY_VALUE,true", "SHARED_DATA,false"})
  @Tag("full")
  void aBusyClusterErasesInTime(Store kind, boolean journals) {
    store = kind;
    if (journals) {
      cluster.withJournals();
    }
    start();
    Runnable work = () -> {
      put("visitor", "visitor" + requests);
      cluster.run(200);
    };
    Stream.generate(() -> work).limit(20).forEach(Runnable::run);
    putAndRemoveSecret();
    assertEquals(journals, !cluster.server("b").disks().journal().list().isEmpty());
    for (long end = cluster.world().millis() + LIMIT - 200; cluster.world().millis() < end; ) {
      work.run();
    }
    assertErased();
  }

  @ParameterizedTest
  @CsvSource({"SERVICE,true", "DATABASE,true", "SERVICE,false"})
  void witnessesAndReadReplicasErase(Store kind, boolean witness) {
    store = kind;
    start(LIMIT, options -> options.setWitness(witness).setReadReplica(!witness));
    put("large", "x".repeat(10_000));
    putAndRemoveSecret();
    cluster.run(LIMIT);
    assertErased();
    assertBecomesIdle();
  }

  @ParameterizedTest
  @CsvSource({"SERVICE,false", "SERVICE,true", "DATABASE,true", "SHARED_DATA,false"})
  @Tag("full")
  void aServerThatWasDownIsReportedAndErasesAfterItsReturn(Store kind, boolean witness) {
    store = kind;
    start(LIMIT, options -> options.setWitness(witness));
    putAndRemoveSecret();
    cluster.server("c").crash();
    // the leader's attempt to send a snapshot keeps that file for up to ten election timeouts
    cluster.run(LIMIT + 10 * first().options().getMaxElectionTimeout());
    assertEquals(Set.of('c'), filesWith(SECRET).stream().map(file -> file.charAt(0)).collect(Collectors.toSet()));
    assertTrue(delay(first()).contains("server 'c' is down"), delay(first()));
    cluster.server("c").start();
    cluster.run(LIMIT);
    assertErased();
    assertBecomesIdle();
  }

  @Test
  void aSnapshotThatWasReceivedOnlyInPartIsErased() {
    snapshots.setMaxBytesPerSecond(1_000);
    start();
    cluster.server("c").crash();
    put("large", "x".repeat(50_000));
    cluster.run(LIMIT);
    cluster.server("c").start();
    cluster.run(10_000);
    cluster.isolate("c");
    assertTrue(cluster.server("c").snapshotDisk().list().toString().contains(".part"));
    cluster.run(LIMIT);
    assertFalse(cluster.server("c").snapshotDisk().list().toString().contains(".part"));
  }

  @ParameterizedTest
  @EnumSource(names = {"SERVICE", "SHARED_DATA"})
  void aFollowerErasesItsOldFilesWhileTheLeaderLacksTheOption(Store kind) {
    store = kind;
    start(0, UnaryOperator.identity());
    putAndRemoveSecret();
    cluster.run(LIMIT);
    put("other", "other");
    SimServer follower = cluster.server("b");
    cluster.await(follower.node().snapshot().compose(reader -> reader.close()));
    assertTrue(filesWith(SECRET).stream().anyMatch(file -> file.matches("b/.*snapshot")));
    restart(follower, LIMIT);
    cluster.run(LIMIT - 5_000);
    assertEquals(Set.of('a', 'c'), filesWith(SECRET).stream().map(file -> file.charAt(0)).collect(Collectors.toSet()));
    assertBecomesIdle();
  }

  @Test
  @Tag("full")
  void restartsWithinEachRoundDoNotPreventErasure() {
    long month = 30 * 86_400_000L;
    start(month, UnaryOperator.identity());
    putAndRemoveSecret();
    for (int deployment = 0; deployment < 4; deployment++) {
      cluster.servers().forEach(server -> restart(server, month));
      cluster.run(150_000);
    }
    assertErased();
  }

  @Test
  void aStuckConsumerKeepsItsEventsAndIsReported() {
    start();
    consumerFails = true;
    putAndRemoveSecret();
    cluster.run(LIMIT);
    cluster.servers().forEach(server -> assertTrue(delay(server).contains("[mail]"), delay(server)));
    cluster.servers().forEach(server -> restart(server, LIMIT));
    consumerFails = false;
    cluster.runUntil("the consumer has its events", LIMIT, () -> handled.equals(Set.of("survivor", SECRET)));
    cluster.run(LIMIT);
    assertErased();
  }

  /** Deploys a migration or backfill that fails at each key after the secret, which is then its position. */
  private void deployStuck(boolean backfill, AtomicBoolean isStuck) {
    Service.Migrator<People, Map.Entry<String, String>, String> function = (people, entry, step) -> {
      if (isStuck.get() && !entry.getKey().equals(SECRET)) {
        throw new IllegalStateException("planned");
      }
    };
    deployment = service -> backfill ? service.backfill(1, People::names, function)
      : service.migration(1, people -> people.names.entrySet(), function);
    cluster.servers().forEach(server -> restart(server, LIMIT));
  }

  @Test
  void aStuckBackfillKeepsADeletedKeyAndIsReported() {
    start();
    put(SECRET, "first");
    put("zoe", "second");
    AtomicBoolean isStuck = new AtomicBoolean(true);
    deployStuck(true, isStuck);
    cluster.await(people().request(new Remove(SECRET)));
    cluster.run(LIMIT);
    assertFalse(filesWith(SECRET).isEmpty());
    cluster.servers().forEach(server -> assertTrue(delay(server).contains("the backfill of 'people'"), delay(server)));
    isStuck.set(false);
    cluster.run(LIMIT);
    assertErased();
  }

  @Test
  void aStuckMigrationAndTheTimerBehindItAreReported() {
    start();
    put(SECRET, "first");
    put("zoe", "second");
    cluster.await(people().request(new RemoveLater(SECRET, Duration.ofMillis(LIMIT))));
    cluster.run(LIMIT / 2);
    cluster.servers().forEach(server -> assertEquals("", delay(server)));
    AtomicBoolean isStuck = new AtomicBoolean(true);
    deployStuck(false, isStuck);
    cluster.run(2 * LIMIT);
    cluster.servers().stream().map(ErasureTest::delay).forEach(delay -> assertTrue(!delay.contains(SECRET)
      && delay.contains("the migration of 'people'") && delay.contains("timers of 'people' are overdue"), delay));
    isStuck.set(false);
    cluster.run(2 * LIMIT);
    assertErased();
  }

  @Test
  void failingSnapshotsAreReportedAndRepeatedWithoutFurtherCommands() {
    start();
    cluster.server("b").snapshotDisk().failWrites(true);
    putAndRemoveSecret();
    cluster.run(2 * LIMIT);
    assertTrue(delay(cluster.server("b")).contains("no recent snapshot"), delay(cluster.server("b")));
    cluster.server("b").snapshotDisk().failWrites(false);
    cluster.run(LIMIT);
    assertErased();
  }

  @Test
  void resultsThatOutliveTheLimitAreReported() {
    start(0, UnaryOperator.identity());
    first().options(options -> options.setSessionTimeout(3 * LIMIT));
    restart(first(), 0);
    put("older", "older");
    first().options(options -> options.setSessionTimeout(LIMIT / 2));
    cluster.servers().forEach(server -> restart(server, LIMIT));
    // results expire in the order of their last use, so the older result holds up the newer results
    putAndRemoveSecret();
    cluster.run(LIMIT);
    assertFalse(filesWith(SECRET).isEmpty());
    cluster.servers().forEach(server -> assertTrue(delay(server).contains("stored results"), delay(server)));
    cluster.run(3 * LIMIT);
    assertErased();
    assertBecomesIdle();
  }

  @Test
  void aServerThatNoLongerAppliesEntriesIsReported() {
    Application application = new Application();
    String poison = application.poison();
    cluster.machines(application::machine).limits(options -> options.setSessionTimeout(0).setEraseWithin(LIMIT)
      .setPriority(options.getNodeId().equals("c") ? 0 : 1)).start("a", "b", "c").run(5_000);
    application.fix();
    restart(first(), LIMIT);
    restart(cluster.server("b"), LIMIT);
    cluster.request("a", poison);
    cluster.run(1_000);
    cluster.await(cluster.request("a", SECRET));
    cluster.run(LIMIT);
    assertTrue(filesWith(SECRET).stream().anyMatch(file -> file.matches("c/.*log")));
    assertTrue(delay(cluster.server("c")).contains("has not applied"), delay(cluster.server("c")));
  }

  @Test
  void aSnapshotFromBeforeTheOptionIsReportedUntilItIsReplaced() {
    start(0, UnaryOperator.identity());
    putAndRemoveSecret();
    SimServer follower = cluster.server("b");
    cluster.run(1_000);
    cluster.await(follower.node().snapshot().compose(reader -> reader.close()));
    cluster.isolate("b");
    restart(follower, LIMIT);
    cluster.run(LIMIT);
    assertTrue(delay(follower).contains("no recent snapshot"), delay(follower));
    cluster.heal();
    cluster.run(LIMIT);
    assertEquals("", delay(follower));
  }

  @Test
  @Tag("full")
  void aDatabaseIsNotCopiedAgainWhileAWitnessStillReceivesIt() {
    long round = 10 * LIMIT;
    int valueBytes = 400_000;
    store = Store.DATABASE;
    snapshots.setLogBytes(4_096).setMaxBytesPerSecond(4_000);
    start(5 * round, options -> options.setWitness(true));
    IDS.forEach(key -> put(key, "x".repeat(valueBytes)));
    cluster.run(2 * round - LIMIT);
    Set<String> copies = new TreeSet<>();
    SimDisk disk = first().snapshotDisk();
    for (long end = cluster.world().millis() + round; cluster.world().millis() < end; ) {
      put("visitor", "y".repeat(5_000));
      for (int second = 0; second < 20; second++) {
        cluster.run(1_000);
        disk.list().stream().filter(name -> name.endsWith(".snapshot") && !copies.contains(name))
          .filter(name -> content(disk, name).length() > valueBytes).forEach(copies::add);
      }
    }
    assertEquals(1, copies.size(), copies::toString);
  }

  @Test
  void aLogThatCannotEraseIsReportedAndKeepsWorking() {
    cluster.plant(new Plant() {
      @Override
      public Log log(String server, Log log) {
        return new ForwardingLog(log) {
          @Override
          public Future<Void> eraseOnCompaction() {
            return Future.failedFuture(new UnsupportedOperationException("it cannot erase"));
          }
        };
      }
    });
    start();
    cluster.run(LIMIT / 2);
    put("kept", "survivor");
    assertTrue(delay(first()).endsWith("the log keeps old entries, because it cannot erase"), delay(first()));
  }

  /** Reads the events that follow the given event number, until the stream fails. */
  private Future<Void> read(long after, List<String> events) {
    Promise<Void> ended = Promise.promise();
    people().changes(after).exceptionHandler(ended::fail).handler(change -> events.add(change.event()));
    cluster.run(1_000);
    return ended.future();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReaderOfErasedEventsGetsAnErrorAndOtherReadersContinue(boolean restarts) {
    start();
    List<String> live = new ArrayList<>();
    put("first", "first");
    cluster.run(LIMIT / 5 - 2_000);
    read(0, live);
    assertEquals(List.of("first"), live, "an event stays for a round");
    cluster.run(restarts ? 5_000 : LIMIT / 4);
    if (restarts) {
      restart(first(), LIMIT);
      read(1, live);
    }
    assertInstanceOf(ChangesLostException.class, read(0, live).cause());
    put("second", "second");
    cluster.run(1_000);
    assertEquals(List.of("first", "second"), live);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWatcherOfErasedChangesGetsAnErrorAndOtherWatchersContinue(boolean restarts) {
    store = Store.SHARED_DATA;
    start();
    put("first", "first");
    long revision = onSharedMap(RaftMap::state).revision();
    cluster.run(restarts ? LIMIT / 4 : LIMIT / 2);
    if (restarts) {
      restart(first(), LIMIT);
    }
    List<String> keys = new ArrayList<>();
    Watch late = onSharedMap(map -> Future.succeededFuture(map.watchAll(0, change -> keys.add(change.key()))));
    onSharedMap(map -> Future.succeededFuture(map.watchAll(revision, change -> keys.add(change.key()))));
    cluster.run(LIMIT);
    put("second", "second");
    cluster.run(1_000);
    assertEquals(SharedDataException.Reason.WATCHER_LAGS,
      assertInstanceOf(SharedDataException.class, late.ended().cause()).reason());
    assertEquals(List.of("second"), keys);
  }

  @Test
  void theEntriesOfAnIdleClusterNeverReachTheApplication() {
    cluster.limits(options -> options.setSessionTimeout(LIMIT / 2).setEraseWithin(LIMIT)).start("a", "b", "c")
      .run(5_000);
    cluster.await(cluster.request("a", "command"));
    long last = cluster.leader().orElseThrow().state().lastIndex();
    cluster.run(LIMIT);
    assertTrue(cluster.leader().orElseThrow().state().lastIndex() > last);
    IDS.forEach(id -> assertEquals(List.of("command"), cluster.journal(id)));
  }
}
