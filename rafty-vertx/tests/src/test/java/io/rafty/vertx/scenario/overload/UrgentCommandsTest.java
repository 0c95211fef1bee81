package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A leader whose uncommitted entries take more bytes than the limit still accepts renewals of locks. An entry takes
 * more memory than its request, so many small commands exceed this limit before that of the requests.
 */
@Simulated
class UrgentCommandsTest {

  private static final int LIMIT = 1_024;
  /** By how many bytes urgent commands may exceed the limit together, with the overhead of their entries. */
  private static final int ROOM = 1_024 * 1_200;

  private static final class Renewals implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(command);
    }

    @Override
    public boolean isUrgent(Buffer command) {
      return command.getString(0, 7).equals("renewal");
    }
  }

  private final SimCluster cluster = SimCluster.of(7).machines(Renewals::new).limits(options -> options
    .setSessionTimeout(60_000).setMaxCommandBytes(1_000).setMaxPendingBytes(LIMIT).setMaxPendingRequests(30));
  private SimServer leader;

  @BeforeEach
  void start() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader that all know", 20_000, () -> cluster.leader().isPresent()
      && cluster.servers().stream().allMatch(server -> server.state().leaderId().equals(
        Optional.of(cluster.leader().get().id()))));
    leader = cluster.leader().orElseThrow();
    cluster.await(leader.node().request(Buffer.buffer("first")));
  }

  private List<Future<Buffer>> smallCommands() {
    List<Future<Buffer>> commands = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      commands.add(leader.node().request(Buffer.buffer("x")));
    }
    return commands;
  }

  @Test
  void aBusyLeaderAcceptsOnlyUrgentCommands() {
    cluster.isolate(leader.id());
    List<Future<Buffer>> commands = smallCommands();
    Future<Buffer> renewal = leader.node().request(Buffer.buffer("renewal"));
    cluster.run(1);
    Throwable rejected = commands.stream().filter(Future::isComplete).findFirst().orElseThrow().cause();
    assertEquals(Reason.OVERLOADED, assertInstanceOf(RejectedException.class, rejected).reason());
    assertTrue(rejected.getMessage().contains("wait to be committed"), rejected::getMessage);
    assertFalse(renewal.isComplete(), () -> "rejected: " + renewal.cause());
  }

  /** Here the state machine throws an exception when it is asked whether the command is urgent. */
  @Test
  void aCommandThatCannotBeReadIsNotUrgent() {
    cluster.isolate(leader.id());
    smallCommands();
    Future<Buffer> garbage = leader.node().request(Buffer.buffer("?"));
    cluster.run(1);
    assertEquals(Reason.OVERLOADED, assertInstanceOf(RejectedException.class, garbage.cause()).reason());
    assertTrue(leader.state().running());
  }

  /** The simulator's own limit on memory is that without urgent commands. */
  private void pass(long millis) {
    long end = cluster.world().micros() + 1_000 * millis;
    while (cluster.world().micros() < end) {
      try {
        cluster.runMicros(end - cluster.world().micros());
      } catch (Violation urgent) {
        assertTrue(urgent.getMessage().startsWith("memory bounds"), urgent::getMessage);
      }
    }
  }

  /** The followers answer, but their disks do not. */
  @Test
  @Tag("full")
  void urgentCommandsHaveALimitOfTheirOwn() {
    cluster.servers().stream().filter(server -> server != leader).forEach(server -> server.disk().stall(true));
    for (int second = 0; second < 30; second++) {
      for (int i = 0; i < 200; i++) {
        leader.node().request(Buffer.buffer("renewal" + "x".repeat(900)));
      }
      pass(1_000);
    }
    Future<NodeVitals> vitals = leader.node().vitals();
    pass(1);
    long bytes = vitals.result().uncommittedBytes();
    assertTrue(bytes > LIMIT && bytes <= LIMIT + ROOM, () -> bytes + " bytes are uncommitted");
  }

  /** A follower asks once in each turn with reads, so over a slow link many of its questions are open at once. */
  @Test
  void theReadsOfOtherServersDoNotTakeTheRoomOfUrgentCommands() {
    cluster.isolate(leader.id());
    for (int i = 0; i < 2_000; i++) {
      leader.node().endpoint().command(new CommandRequest(leader.state().configuration().clusterId(),
        CommandRequest.Kind.READ_INDEX, Buffer.buffer(), 1));
    }
    Future<Buffer> renewal = leader.node().request(Buffer.buffer("renewal"));
    pass(1);
    assertFalse(renewal.isComplete(), () -> "rejected: " + renewal.cause());
  }

  /** They wait for the next leader. */
  @Test
  void commandsDuringAHandoverAreNotRejected() {
    smallCommands();
    leader.node().transferLeadership();
    cluster.await(leader.node().request(Buffer.buffer("y")));
  }
}
