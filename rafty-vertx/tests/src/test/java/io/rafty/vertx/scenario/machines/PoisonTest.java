package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.health.RaftHealth;
import io.rafty.vertx.scenario.HeldMachine;
import io.rafty.vertx.sim.Journal;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.healthchecks.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command at which the state machine fails: how the cluster behaves, and how it is repaired. */
@Simulated
class PoisonTest {

  static final String POISON = "poison";

  /** A journal that runs {@code poison} when it gets the poisonous command. */
  record Frail(Journal journal, Runnable poison) implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      if (command.toString().equals(POISON)) {
        poison.run();
      }
      return journal.apply(index, command);
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return journal.query(query);
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return journal.snapshot();
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return journal.restore(index, chunks);
    }
  }

  static final Supplier<StateMachine> FAILS = () -> new Frail(new Journal(), () -> {
    throw new IllegalStateException("who would write that?");
  });
  static final Supplier<StateMachine> TOLERATES = () -> new Frail(new Journal(), () -> { });

  private final SimCluster cluster = SimCluster.of(11).machines(FAILS)
    .limits(options -> options.setSessionTimeout(600_000));
  private final Map<String, List<RaftEvent>> events = new HashMap<>();

  private void start() {
    cluster.start("1", "2", "3");
    leader();
    cluster.servers().forEach(server -> server.node().onEvent(event ->
      events.computeIfAbsent(server.id(), none -> new ArrayList<>()).add(event)));
    List.of("a", "b").forEach(this::write);
  }

  private SimServer leader() {
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  private void write(String command) {
    cluster.await(cluster.request(leader().id(), command));
  }

  private Throwable failure(Future<?> future) {
    cluster.runUntil("an answer", 60_000, future::isComplete);
    assertTrue(future.failed(), () -> "it succeeded with " + future.result());
    return future.cause();
  }

  private long failedAt(SimServer server) {
    return cluster.await(server.node().vitals()).failedAt();
  }

  private void allFail() {
    assertInstanceOf(UnknownOutcomeException.class, failure(cluster.request(leader().id(), POISON)));
    cluster.runUntil("all have failed", 10_000, () -> cluster.servers().stream().allMatch(each -> failedAt(each) > 0));
  }

  private void restartAll() {
    for (SimServer server : cluster.servers()) {
      server.kill();
      server.start();
    }
  }

  private String read(SimServer server) {
    cluster.runUntil("a leader that it knows", 20_000, () -> server.state().leaderId().isPresent());
    return cluster.await(server.node().read(Buffer.buffer())).toString();
  }

  @Test
  void serversThatAllFailAtACommandKeepRunningAndSayWhatToDo() {
    start();
    allFail();
    SimServer leader = leader();
    long index = failedAt(leader);
    cluster.run(120_000);
    assertEquals(leader, leader(), "leadership keeps moving");
    for (SimServer server : cluster.servers()) {
      NodeState state = server.state();
      assertEquals(index - 1, state.lastApplied());
      assertEquals("the state machine has failed at entry " + index + " (java.lang.IllegalStateException: who would"
        + " write that?): start this server with a version that can apply the entry. If all servers fail at this entry,"
        + " you can instead skip it with rafty skip", state.note());
      for (Future<Buffer> asked : List.of(cluster.request(server.id(), "c"), server.node().readLocal(Buffer.buffer()),
        server.node().read(Buffer.buffer()), server.node().request("key", Buffer.buffer("c")))) {
        RejectedException refusal = assertInstanceOf(RejectedException.class, failure(asked));
        assertEquals(Reason.STOPPED, refusal.reason());
        assertTrue(refusal.getMessage().contains("has failed at entry " + index), refusal::getMessage);
      }
      Promise<Status> health = Promise.promise();
      RaftHealth.readiness(server.node()).handle(health);
      assertEquals("its state machine has failed at entry " + index,
        cluster.await(health.future()).getData().getJsonArray("reasons").getString(0));
      assertEquals(1, events.get(server.id()).stream().filter(event ->
        event instanceof RaftEvent.StateMachineFailed failed && failed.index() == index).count());
    }
  }

  @Test
  void aSkippedCommandIsAppliedNowhereAndAllOthersEverywhere() {
    start();
    Future<Buffer> poisoned = leader().node().request("its-key", Buffer.buffer(POISON));
    assertInstanceOf(UnknownOutcomeException.class, failure(poisoned));
    long index = failedAt(leader());
    SimServer follower = cluster.servers().stream().filter(server -> server != leader()).findFirst().orElseThrow();
    assertEquals(List.of(index), cluster.await(follower.node().skip(index)).skipped());
    cluster.runUntil("all have stopped", 20_000, () -> cluster.servers().stream().noneMatch(SimServer::running));
    cluster.servers().forEach(SimServer::start);
    write("c");
    assertInstanceOf(CommandFailedException.class,
      failure(leader().node().request("its-key", Buffer.buffer(POISON))));
    write("d");
    cluster.servers().forEach(server -> assertEquals("a b c d", read(server)));
    restartAll();
    leader();
    cluster.servers().forEach(server -> assertEquals("a b c d", read(server)));
  }

  @Test
  void aVersionThatCanApplyTheCommandRepairsServerByServer() {
    start();
    allFail();
    cluster.machines(TOLERATES);
    for (SimServer server : cluster.servers()) {
      server.kill();
      server.start();
      cluster.run(5_000);
    }
    write("c");
    cluster.servers().forEach(server -> assertTrue(read(server).matches("a b poison( poison)* c"), read(server)));
  }

  @Test
  void ifOnlyOneServerFailsTheOthersContinueAndTheCommandIsNotSkipped() {
    start();
    SimServer failing = leader();
    cluster.machines(TOLERATES);
    cluster.servers().stream().filter(server -> server != failing).forEach(server -> {
      server.kill();
      server.start();
    });
    cluster.run(3_000);
    assertEquals(failing, leader());
    assertEquals("3", cluster.await(failing.node().request(Buffer.buffer(POISON))).toString(),
      "another server leads, and has applied it");
    write("c");
    long index = failedAt(failing);
    RejectedException refusal = assertInstanceOf(RejectedException.class, failure(failing.node().skip(index)));
    assertEquals(Reason.INVALID_CHANGE, refusal.reason());
    assertTrue(refusal.getMessage().contains("the command can be applied"), refusal::getMessage);
    assertEquals("a b poison c", read(leader()));
  }

  /** Restarts stopped servers, as supervisors do. */
  private void supervise(long millis) {
    for (long passed = 0; passed < millis; passed += 100) {
      cluster.servers().stream().filter(server -> !server.running()).forEach(SimServer::start);
      cluster.run(100);
    }
  }

  private SimServer follower() {
    return cluster.servers().stream().filter(server -> server != leader()).findFirst().orElseThrow();
  }

  /** A follower that can apply the command, unlike the others. */
  private SimServer healthyFollower(Supplier<StateMachine> machine) {
    SimServer healthy = follower();
    cluster.machines(machine);
    healthy.kill();
    healthy.start();
    cluster.machines(FAILS);
    cluster.run(3_000);
    return healthy;
  }

  private void skip() {
    SimServer leader = leader();
    cluster.await(leader.node().skip(failedAt(leader)));
  }

  @Test
  void aSingleServerIsRepairedToo() {
    cluster.start("1");
    write("a");
    failure(cluster.request("1", POISON));
    skip();
    supervise(5_000);
    write("b");
    assertEquals("a b", read(leader()));
  }

  /** It has no state that could contain the entry, so it need not restart. */
  @Test
  void aWitnessHelpsToDecideAndKeepsRunning() {
    cluster.limits(options -> options.setWitness(options.getNodeId().equals("3")));
    cluster.start("1", "2", "3");
    write("a");
    failure(cluster.request(leader().id(), POISON));
    SimServer witness = cluster.server("3");
    cluster.runUntil("both fail", 9_000, () -> failedAt(cluster.server("1")) > 0 && failedAt(cluster.server("2")) > 0);
    cluster.run(30_000);
    assertTrue(leader() != witness);
    skip();
    cluster.runUntil("both stop", 20_000, () -> !cluster.server("1").running() && !cluster.server("2").running());
    assertTrue(witness.running());
    supervise(5_000);
    write("b");
    assertEquals("a b", read(leader()));
  }

  /** Lets these followers apply the command, and cuts them off before they could lead and acknowledge it. */
  private void appliedOnlyBy(List<SimServer> healthy) {
    long index = leader().state().lastIndex() + 1;
    cluster.request(leader().id(), POISON);
    cluster.runUntil("they have applied it", 1_000,
      () -> healthy.stream().allMatch(server -> server.state().lastApplied() >= index));
    healthy.forEach(server -> cluster.isolate(server.id()));
  }

  private void assertNotSkipped(long index) {
    RejectedException refusal = assertInstanceOf(RejectedException.class, failure(leader().node().skip(index)));
    assertTrue(refusal.getMessage().contains("may have been acknowledged"), refusal::getMessage);
  }

  @Test
  void aCommandThatAnAbsentLeaderMayHaveAcknowledgedIsNotSkipped() {
    start();
    SimServer healthy = healthyFollower(TOLERATES);
    assertEquals("3", cluster.await(leader().node().request(Buffer.buffer(POISON))).toString());
    assertEquals(healthy, leader());
    cluster.run(1_000);
    healthy.kill();
    cluster.run(10_000);
    assertNotSkipped(failedAt(leader()));
  }

  @Test
  void norIsOneThatFailsOnlyWhenAWorseVersionReplaysTheLog() {
    cluster.machines(TOLERATES);
    start();
    write(POISON);
    cluster.machines(FAILS);
    restartAll();
    cluster.run(10_000);
    assertNotSkipped(failedAt(leader()));

    cluster.machines(TOLERATES);
    restartAll();
    assertEquals("a b poison", read(leader()));
  }

  @Test
  void aCommandThatWasNeverAcknowledgedIsSkippedAfterRestartsToo() {
    start();
    allFail();
    restartAll();
    cluster.run(10_000);
    skip();
    supervise(5_000);
    assertEquals("a b", read(leader()));
  }

  @Test
  void soIsOneAtWhichTheLeaderFailsOnlyAfterItHasHandedOver() {
    Promise<Void> work = Promise.promise();
    cluster.machines(() -> (index, command) -> command.toString().equals(POISON)
      ? work.future().mapEmpty() : Future.succeededFuture());
    start();
    SimServer first = leader();
    first.node().request(Buffer.buffer(POISON));
    cluster.run(50);
    cluster.await(first.node().transferLeadership(follower().id()));
    work.fail("who would write that?");
    cluster.run(10_000);

    skip();
  }

  /** It was cut off when the others decided. */
  @Test
  void aServerThatHadAppliedTheSkippedCommandRestartsWithoutIt() {
    start();
    appliedOnlyBy(List.of(healthyFollower(TOLERATES)));
    cluster.run(10_000);
    skip();
    cluster.run(3_000);
    cluster.heal();
    supervise(20_000);
    write("c");
    cluster.servers().forEach(server -> assertEquals("a b c", read(server)));
  }

  /** Its disk is stalled, so it cannot take over leadership; but a caller has the result of the command. */
  @Test
  void aCommandAppliedByAServerThatCannotLeadNowIsNotSkipped() {
    start();
    SimServer healthy = healthyFollower(TOLERATES);
    cluster.await(leader().node().request(Buffer.buffer(POISON)));
    healthy.disk().stall(true);
    cluster.request(healthy.id(), "c");
    cluster.runUntil("another leader", 20_000, () -> leader() != healthy);
    long index = failedAt(leader());
    RejectedException refusal = assertInstanceOf(RejectedException.class, failure(leader().node().skip(index)));
    assertEquals(Reason.INVALID_CHANGE, refusal.reason());
    assertTrue(refusal.getMessage().contains("'" + healthy.id() + "' has applied entry"), refusal::getMessage);
    healthy.disk().stall(false);
    cluster.runUntil("it leads again", 60_000, () -> leader() == healthy);
    write("d");
    assertEquals("a b poison c d", read(leader()));
  }

  /** Only a new copy of the state repairs them, and until they get one their votes may be needed. */
  @Test
  @Tag("full")
  void serversWithTheSkippedCommandInASnapshotVoteUntilTheyAreRepaired() {
    cluster.repairing().limits(options -> options.setSnapshots(new SnapshotOptions().setLogBytes(1)));
    cluster.start("1", "2", "3", "4", "5");
    write("a");
    List<SimServer> healthy = List.of(cluster.server("1"), cluster.server("2"));
    cluster.machines(TOLERATES);
    for (SimServer server : healthy) {
      server.kill();
      server.start();
      cluster.run(3_000);
    }
    cluster.machines(FAILS);
    cluster.await(leader().node().transferLeadership("3"));
    cluster.run(1_000);
    appliedOnlyBy(healthy);
    cluster.run(10_000);
    skip();
    supervise(5_000);
    cluster.heal();
    supervise(5_000);
    cluster.isolate("5");
    supervise(10_000);
    write("b");
    for (SimServer server : healthy) {
      assertTrue(server.state().note().contains("The entry is in its snapshot, too: run rafty repair " + server.id()),
        server.state()::note);
      cluster.await(leader().node().repair(server.id()));
      supervise(10_000);
      assertEquals("a b", read(server));
    }
  }

  /** The command that it has just applied counts, although the batch is not complete. */
  @Test
  void aServerThatIsBusyWithTheNextCommandRestartsToo() {
    start();
    SimServer healthy = healthyFollower(() -> new HeldMachine(HeldMachine.noWork(), "long"::equals));
    SimServer failing = leader();
    cluster.request(failing.id(), POISON);
    cluster.request(failing.id(), "long");
    cluster.runUntil("it fails", 5_000, () -> failedAt(failing) > 0);
    cluster.runUntil("the healthy server has applied it", 5_000,
      () -> healthy.state().lastApplied() == failedAt(failing));
    cluster.isolate(healthy.id());
    cluster.run(5_000);
    skip();
    cluster.heal();
    cluster.runUntil("it stops, to restart without the command", 5_000, () -> !healthy.running());
  }

  @Test
  @Tag("full")
  void aNewServerSkipsTheCommandEvenIfItCouldApplyIt() {
    start();
    allFail();
    skip();
    supervise(5_000);
    write("c");
    cluster.machines(TOLERATES);
    cluster.add("4", List.of("1", "2", "3")).start();
    supervise(20_000);
    assertEquals("a b c", read(cluster.server("4")));
    assertTrue(leader().state().configuration().isVoter("4"));
  }

  /** Each attempt would delay requests by an election timeout, again and again. */
  @Test
  @Tag("full")
  void aServerThatFailedAloneIsNotOfferedLeadershipWhateverItsPriority() {
    cluster.limits(options -> options.setPriority(options.getNodeId().equals("2") ? 5 : 0));
    cluster.machines(TOLERATES).start("1", "3");
    cluster.machines(FAILS).add("2", List.of("1", "3")).start();
    cluster.runUntil("it leads", 60_000, () -> cluster.leader().filter(cluster.server("2")::equals).isPresent());
    cluster.request("2", POISON);
    cluster.run(10_000);
    assertTrue(failedAt(cluster.server("2")) > 0);
    for (int i = 0; i < 120; i++) {
      write("c" + i);
      cluster.run(500);
    }
  }

  /** It has failed alone, and the leader's log no longer has the entries that it needs. */
  @Test
  void aFailedServerRestartsWithTheStateOfAHealthyLeader() {
    cluster.limits(options -> options.setSessionTimeout(600_000).setSnapshots(new SnapshotOptions().setLogBytes(300)));
    start();
    SimServer failing = follower();
    cluster.machines(TOLERATES);
    cluster.servers().stream().filter(server -> server != failing).forEach(server -> {
      server.kill();
      server.start();
      cluster.run(3_000);
    });
    write(POISON);
    cluster.runUntil("it fails", 5_000, () -> failedAt(failing) > 0);
    cluster.isolate(failing.id());
    // the leader keeps its log for a follower that it takes for alive
    cluster.run(2_000);
    for (int i = 0; i < 100; i++) {
      write("command " + i);
    }
    cluster.heal();
    cluster.machines(FAILS);
    supervise(20_000);
    assertEquals(read(leader()), read(failing));
  }
}
