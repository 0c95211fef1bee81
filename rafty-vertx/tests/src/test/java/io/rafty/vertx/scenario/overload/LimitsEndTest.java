package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster serves again when the cause of its rejections is gone, and an operator can remove that cause. */
@Simulated
@Tag("full")
class LimitsEndTest {

  record Notes(List<String> all, Cell<Boolean> stopped) {
  }

  record Add(int letters) implements Command<Void> {
  }

  record Plan(int first, int count) implements Command<Void> {
  }

  record Poll(int device) implements Command<Void> {
  }

  record Stop() implements Command<Void> {
  }

  private static final Service<Notes, Void> NOTES = Service.create("notes", Notes.class)
    .command(Add.class, (notes, add, step) -> {
      notes.all.add("x".repeat(add.letters));
      return null;
    })
    .command(Plan.class, (notes, plan, step) -> {
      IntStream.range(plan.first, plan.first + plan.count)
        .forEach(each -> step.schedule("p" + each, Duration.ofSeconds(20), new Poll(each)));
      return null;
    })
    .command(Poll.class, (notes, poll, step) -> {
      if (!notes.stopped.get()) {
        step.schedule("p" + poll.device, Duration.ofSeconds(1), poll);
      }
      return null;
    })
    .command(Stop.class, (notes, stop, step) -> {
      notes.stopped.set(true);
      return null;
    });

  private final SimCluster cluster = SimCluster.of(7).unwrapped().machines(NOTES::newMachine);

  private Future<?> ended(Command<?> command) {
    Future<?> request = NOTES.on(cluster.leader().orElseThrow().node()).request(command);
    cluster.runUntil("a response", 30_000, request::isComplete);
    return request;
  }

  private void restart(SimServer server, long quota) {
    server.kill();
    server.options(options -> options.setMaxStateBytes(quota));
    server.start();
    cluster.run(5_000);
  }

  @Test
  void theFirstWriteAfterAFullVoterHasGotALargerQuotaSucceeds() {
    cluster.start("a", "b", "c").run(5_000);
    SimServer small = cluster.servers().stream().filter(each -> !each.state().isLeader()).findFirst().orElseThrow();
    restart(small, 2 << 20);
    IntStream.range(0, 25).forEach(each -> ended(new Add(100_000)));
    assertTrue(ended(new Add(1)).failed());

    restart(small, 0);
    cluster.run(600_000);

    assertEquals(Optional.empty(), Optional.ofNullable(ended(new Add(1)).cause()));
  }

  @Test
  void aLargerRequestTimeoutLetsACommandStopTimersWhoseRoundTakesTooLong() {
    cluster.limits(options -> options.setRequestTimeout(2_000)).start("a", "b", "c").run(5_000);
    IntStream.range(0, 6).forEach(part -> assertTrue(ended(new Plan(part * 5_000, 5_000)).succeeded()));
    cluster.run(19_000);
    cluster.network().weather(new Network.Weather(0, 0, 90_000, 100_000, 0));
    cluster.run(3_000);

    assertEquals(OverloadCause.TIMERS,
      assertInstanceOf(RejectedException.class, ended(new Stop()).cause()).overloadCause());

    for (SimServer server : cluster.servers()) {
      server.kill();
      server.options(options -> options.setRequestTimeout(20_000));
      server.start();
      cluster.run(4_000);
    }

    assertEquals(Optional.empty(), Optional.ofNullable(ended(new Stop()).cause()));
  }
}
