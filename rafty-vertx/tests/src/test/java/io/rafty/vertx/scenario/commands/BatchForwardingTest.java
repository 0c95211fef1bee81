package io.rafty.vertx.scenario.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.sim.BatchRules;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.TrueOutcomes;
import io.rafty.vertx.sim.transport.Host;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A follower forwards batches over the production transport. Server 1 leads. There are no sessions, so no retry can
 * hide a lost outcome.
 */
@Simulated
class BatchForwardingTest {

  private static final int COMMANDS = 10;
  private static final int PROMPT_MILLIS = 50;

  private final SimCluster cluster = SimCluster.of(1).overHttp(Host.Tuning.PLAIN).withoutAppliedMarks();
  private final TrueOutcomes outcomes = new TrueOutcomes(cluster);

  @AfterEach
  void close() {
    cluster.close();
  }

  private void start(UnaryOperator<RaftOptions> limits) {
    cluster.limits(options -> limits.apply(options.setSessionTimeout(0).setPriority(isLeader(options) ? 1 : 0)))
      .start("1", "2", "3");
    awaitLeader();
  }

  private static boolean isLeader(RaftOptions options) {
    return options.getNodeId().equals("1");
  }

  /** Ends with a command, which opens the follower's stream. */
  private void awaitLeader() {
    cluster.runUntil("the preferred leader", 60_000, () -> cluster.leader().orElse(null) == cluster.server("1"));
    cluster.run(2_000);
    cluster.await(command(Integer.BYTES));
  }

  private Future<Buffer> command(int bytes) {
    return outcomes.command(cluster.server("2"), bytes, false);
  }

  private List<Future<Buffer>> commands(int count) {
    return Stream.generate(() -> command(Integer.BYTES)).limit(count).toList();
  }

  private long batchesFor(int count) {
    long before = cluster.coverage().of(BatchRules.BATCHES);
    cluster.await(Future.all(commands(count)));
    return cluster.coverage().of(BatchRules.BATCHES) - before;
  }

  private void restartLeader() {
    cluster.await(cluster.server("1").stop());
    cluster.server("1").start();
    awaitLeader();
  }

  @Test
  void severalCommandsShareABatchAlsoAfterARestartOfTheLeader() {
    start(options -> options);
    assertEquals(1, batchesFor(COMMANDS));
    assertEquals(1, cluster.coverage().of(BatchRules.SHARED_RESPONSES));
    assertEquals(0, batchesFor(1));

    restartLeader();
    assertEquals(1, batchesFor(COMMANDS));
  }

  @Test
  void theLeaderRejectsSomeCommandsOfABatchAndAppliesTheOthers() {
    start(options -> isLeader(options) ? options.setMaxCommandBytes(100).setMaxPendingRequests(3) : options);

    List<Future<Buffer>> sent = Stream.of(4, 1_000, 4, 4, 4).map(this::command).toList();
    cluster.run(PROMPT_MILLIS);

    assertEquals(1, cluster.coverage().of(BatchRules.BATCHES));
    assertEquals(List.of("applied", "TOO_LARGE", "applied", "applied", "OVERLOADED"), sent.stream().map(each ->
      each.succeeded() ? "applied" : assertInstanceOf(RejectedException.class, each.cause()).reason().name()).toList());
  }

  @Test
  void noOutcomeWaitsForACommandThatIsGivenUp() {
    start(options -> isLeader(options) ? options.setMaxCommandBytes(100) : options);
    long timeout = cluster.server("2").options().getRequestTimeout();
    outcomes.hangAfter(cluster.server("1"), 2, 2 * timeout);

    List<Future<Buffer>> sent = Stream.of(4, 4, 4, 1_000).map(this::command).toList();
    cluster.run(PROMPT_MILLIS);

    assertEquals(1, cluster.coverage().of(BatchRules.BATCHES));
    assertTrue(sent.get(0).succeeded() && sent.get(1).succeeded(), sent::toString);
    assertFalse(sent.get(2).isComplete());
    assertInstanceOf(RejectedException.class, sent.get(3).cause());
    cluster.run(3 * timeout);
    assertInstanceOf(UnknownOutcomeException.class, sent.get(2).cause());
    assertEquals(0, cluster.await(cluster.server("2").node().vitals()).openRequests());
  }

  @Test
  void aCommandFreesItsRoomBeforeItsCallerSendsTheNextOne() {
    start(options -> options.setMaxPendingRequests(COMMANDS));
    SimServer follower = cluster.server("2");
    List<Future<Buffer>> sent = new ArrayList<>();

    follower.env().execute(() -> commands(COMMANDS).forEach(first ->
      sent.add(first.compose(result -> command(Integer.BYTES)))));
    cluster.run(PROMPT_MILLIS);

    assertEquals(COMMANDS, sent.stream().filter(Future::succeeded).count(), sent::toString);
    assertEquals(2, cluster.coverage().of(BatchRules.BATCHES));
  }

  @Test
  void theCommandsOfABatchHaveUnknownOutcomesIfItsConnectionBreaks() {
    start(options -> options);
    outcomes.hangAfter(cluster.server("1"), 1, 1_000);
    List<Future<Buffer>> sent = commands(3);
    cluster.run(PROMPT_MILLIS);

    cluster.server("2").disconnectedFrom(cluster.server("1"));
    cluster.run(PROMPT_MILLIS);

    assertTrue(sent.getFirst().succeeded(), sent::toString);
    sent.subList(1, 3).forEach(each -> assertInstanceOf(UnknownOutcomeException.class, each.cause()));
  }

  @Test
  void aFollowerThatStopsRejectsTheCommandsThatItHasNotSent() {
    start(options -> options);
    SimServer follower = cluster.server("2");
    List<Future<Buffer>> sent = new ArrayList<>();

    follower.env().execute(() -> {
      // the node halts in a later task, before the turn that would send the commands
      follower.stop();
      sent.addAll(commands(COMMANDS));
    });
    cluster.run(10_000);

    assertEquals(COMMANDS, sent.stream().filter(each -> each.cause() instanceof RejectedException).count(),
      sent::toString);
    assertEquals(0, cluster.coverage().of(BatchRules.BATCHES));
  }
}
