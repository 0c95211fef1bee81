package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.BatchStateMachine;
import io.rafty.vertx.Depth;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.scenario.TimedMachine;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A state machine gets more commands than it can apply. Each command specifies how many milliseconds it takes. */
@Simulated
public class OverloadTest extends Story {

  private SimCluster measured() {
    SimCluster cluster = newCluster();
    cluster.machines(() -> new TimedMachine(cluster, command -> command.equals("urgent") ? 0 : Long.parseLong(command)))
      .start("1", "2", "3");
    for (int i = 0; i < 10; i++) {
      write(cluster, "10");
    }
    return cluster;
  }

  /** Sends 200 commands a second. Each rejection must come at once. */
  private static List<Future<Buffer>> load(SimCluster cluster, String id, int seconds, IntFunction<String> commands) {
    return load(cluster, id, seconds, commands, 0);
  }

  /**
   * Sends 200 commands a second. The fraction {@code lateShare} of the commands may wait before being rejected, as the
   * commands of a burst do.
   */
  private static List<Future<Buffer>> load(SimCluster cluster, String id, int seconds, IntFunction<String> commands,
                                           double lateShare) {
    List<Future<Buffer>> sent = new ArrayList<>();
    List<Boolean> atOnce = new ArrayList<>();
    for (int i = 0; i < 200 * seconds; i++) {
      long began = cluster.world().millis();
      sent.add(cluster.request(id, commands.apply(i)).onFailure(why -> atOnce.add(!(why instanceof RejectedException)
        || cluster.world().millis() - began < 20)));
      cluster.run(5);
    }
    long late = atOnce.stream().filter(quick -> !quick).count();
    assertTrue(late <= lateShare * sent.size(), late + " rejections have not come at once");
    return sent;
  }

  private static List<Future<Buffer>> burst(SimCluster cluster, int count, String command) {
    List<Future<Buffer>> sent = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sent.add(cluster.request(leader(cluster).id(), command));
    }
    return sent;
  }

  private static long answered(List<Future<Buffer>> sent) {
    return sent.stream().filter(Future::succeeded).count();
  }

  private static long rejected(List<Future<Buffer>> sent) {
    return sent.stream().filter(each -> each.cause() instanceof RejectedException).count();
  }

  private static void bearsTwiceItsCapacity(SimCluster cluster, String id) {
    long term = leader(cluster).state().term();
    List<Future<Buffer>> sent = load(cluster, id, 12, i -> "10");
    cluster.run(1000);

    assertTrue(answered(sent) >= 1150, () -> answered(sent) + " answered");
    assertEquals(sent.size(), answered(sent) + rejected(sent), "no outcome is open or unknown");
    cluster.runUntil("latency is normal", 30, cluster.request(id, "10")::succeeded);
    assertEquals(term, leader(cluster).state().term());
  }

  @Test
  @Tag("full")
  public void theExcessOfTwiceTheCapacityIsRejectedAtTheLeader() {
    SimCluster cluster = measured();
    bearsTwiceItsCapacity(cluster, leader(cluster).id());
  }

  @Test
  @Tag("full")
  public void theExcessOfTwiceTheCapacityIsRejectedThroughAFollower() {
    SimCluster cluster = measured();
    bearsTwiceItsCapacity(cluster, followers(cluster).get(0).id());
  }

  @Test
  @Tag("full")
  public void commandsOfVeryDifferentCostKeepTheStateMachineBusy() {
    // with seed 6, runs of cheap commands interrupt the beginning of the overload
    for (int seed : IntStream.concat(IntStream.of(6), IntStream.range(0, Depth.of(4, 24))).distinct().toArray()) {
      SimCluster cluster = measured();
      List<String> costs = new SplittableRandom(seed).ints(5000, 0, 20).mapToObj(dice -> dice == 0 ? "200" : "1")
        .toList();
      List<Future<Buffer>> sent = load(cluster, leader(cluster).id(), 25, costs::get, 0.05);
      cluster.run(5000);

      long worked = IntStream.range(0, sent.size()).filter(i -> sent.get(i).succeeded())
        .mapToLong(i -> Long.parseLong(costs.get(i))).sum();
      assertTrue(worked >= 22_000, "seed " + seed + ": the answered commands took " + worked + " ms of 25 s");
      assertEquals(sent.size(), answered(sent) + rejected(sent), "seed " + seed);
    }
  }

  @Test
  @Tag("full")
  public void aBurstThatFitsIntoTheTimeoutIsAnsweredEvenAfterAnOverload() {
    SimCluster cluster = measured();
    List<Future<Buffer>> tooMany = burst(cluster, 2000, "10");
    cluster.run(5000);
    assertEquals(2000, answered(tooMany) + rejected(tooMany));

    List<Future<Buffer>> sent = burst(cluster, 440, "10");
    cluster.run(5000);
    assertEquals(440, answered(sent));
  }

  /** The first commands are slow, as in a JVM that has just started. At their speed, the burst would take 50 s. */
  @Test
  @Tag("full")
  public void aBurstSucceedsThatIsMuchFasterThanTheCommandsBeforeIt() {
    SimCluster cluster = measured();
    List<Future<Buffer>> sent = burst(cluster, 20, "10");
    sent.addAll(burst(cluster, 3000, "1"));
    cluster.run(5000);
    assertEquals(sent.size(), answered(sent));
  }

  @Test
  public void aFewCallersAreNotRejectedAfterAPauseOfTheStateMachine() {
    SimCluster cluster = measured();
    List<Future<Buffer>> sent = burst(cluster, 3, "1200");
    cluster.run(2000);
    sent.addAll(burst(cluster, 20, "1"));
    cluster.run(3000);
    assertEquals(sent.size(), answered(sent));
  }

  @Test
  public void theExcessOfABurstIsRejectedAndNotLeftUnknown() {
    for (boolean atLeader : List.of(true, false)) {
      for (int millis : List.of(10, 50, 400)) {
        SimCluster cluster = measured();
        IntStream.range(0, 16).forEach(i -> write(cluster, Integer.toString(millis)));
        String id = (atLeader ? leader(cluster) : followers(cluster).get(0)).id();
        List<Future<Buffer>> sent =
          IntStream.range(0, 6000 / millis).mapToObj(i -> cluster.request(id, Integer.toString(millis))).toList();
        cluster.run(6000);
        assertEquals(sent.size(), answered(sent) + rejected(sent), millis + " ms, at the leader: " + atLeader);
        assertTrue(answered(sent) * millis >= 4000, answered(sent) + " of " + millis + " ms");
      }
    }
  }

  @Test
  @Tag("full")
  void aStateMachineThatTakesBatchesGetsABurstInLargeBatches() {
    SimCluster cluster = newCluster();
    cluster.limits(options -> new RaftOptions().setNodeId(options.getNodeId()).setAddress(options.getAddress()))
      .unwrapped().machines(() -> (BatchStateMachine) batch -> Future.future(done ->
        cluster.world().after(250_000, () -> {
          batch.forEach(command -> command.succeed(Buffer.buffer()));
          done.complete();
        }))).start("1", "2", "3");
    IntStream.range(0, 10).forEach(i -> write(cluster, "single"));
    List<Future<Buffer>> sent = burst(cluster, 5000, "many");
    cluster.run(5000);
    assertEquals(sent.size(), answered(sent));
  }

  @Test
  @Tag("full")
  public void aSlowSpellThatIsLongOverDoesNotLowerTheBound() {
    SimCluster cluster = measured();
    IntStream.range(0, 310).forEach(i -> write(cluster, i < 10 ? "300" : "1"));
    cluster.run(60_000);

    List<Future<Buffer>> sent = burst(cluster, 1000, "1");
    cluster.run(5000);
    assertEquals(1000, answered(sent));
  }

  @Test
  @Tag("full")
  public void oneLongCommandDoesNotLowerTheBound() {
    SimCluster cluster = measured();
    write(cluster, "3000");

    List<Future<Buffer>> sent = burst(cluster, 400, "10");
    cluster.run(5000);
    assertEquals(400, answered(sent));
  }

  @Test
  @Tag("full")
  public void theBoundRisesWhenTheStateMachineGetsFaster() {
    SimCluster cluster = measured();
    burst(cluster, 200, "1");
    cluster.run(1000);

    List<Future<Buffer>> sent = burst(cluster, 2000, "1");
    cluster.run(5000);
    assertEquals(2000, answered(sent));
  }

  /** The rate at which a light load is committed says nothing about what the links can carry. */
  @Test
  @Tag("full")
  public void aLargeCommandAmongSmallOnesIsNoOverload() {
    SimCluster cluster = newCluster();
    cluster.limits(options -> new RaftOptions().setNodeId(options.getNodeId()).setAddress(options.getAddress()))
      .machines(() -> (index, command) -> Future.succeededFuture(Buffer.buffer())).start("1", "2", "3");
    cluster.network().weather(new Network.Weather(0, 0, 10_000, 10_000, 0));
    write(cluster, "first");

    List<Future<Buffer>> sent = load(cluster, leader(cluster).id(), 4, i -> "x".repeat(i == 600 ? 500_000 : 10));
    cluster.run(1000);
    assertEquals(sent.size(), answered(sent));
  }

  @Test
  void theWaitForTheThreadOfTheNodeCountsTowardTheTimeout() {
    for (long pause : List.of(4_600L, 5_100L)) {
      List<String> applied = new ArrayList<>();
      SimCluster cluster = newCluster();
      cluster.machines(() -> new TimedMachine(cluster, command -> applied.add(command) ? 1 : 0)).start("1");
      write(cluster, "first");
      leader(cluster).pause();
      Future<Buffer> late = cluster.request("1", "late");
      cluster.run(pause - 1_000);
      Future<Buffer> inTime = cluster.request("1", "in time");
      cluster.run(1_000);
      cluster.server("1").resume();
      cluster.run(100);

      assertEquals(1, rejected(List.of(late)));
      assertTrue(inTime.succeeded());
      assertEquals(List.of("first", "in time"), applied);
    }
  }

  @Test
  public void anUrgentCommandIsNotRejected() {
    SimCluster cluster = measured();
    burst(cluster, 1000, "10");
    cluster.run(500);

    write(cluster, "urgent");
  }
}
