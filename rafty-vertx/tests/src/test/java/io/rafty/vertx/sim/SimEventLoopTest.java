package io.rafty.vertx.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The simulated event loop orders and times its work as Vert.x does. */
@Simulated
class SimEventLoopTest {

  /** A command takes 10 ms in the state machine, and other work nearly nothing. */
  private static final WorkCosts COSTS = new WorkCosts(1, 0, 0, 0, 10_000_000, 0);

  private final World world = new World(1);
  private final SimEventLoop loop = new SimEventLoop(world, COSTS);
  private final EventLoopEnv env = newEnv();
  private final List<String> done = new ArrayList<>();

  private EventLoopEnv newEnv() {
    return new EventLoopEnv(loop, world, world.split(), new SimClock(world, 1), () -> { });
  }

  private void work() {
    env.applied(Buffer.buffer());
  }

  private Runnable note(String what) {
    return () -> done.add(what + " at " + env.now());
  }

  private void runAll() {
    while (world.step(Long.MAX_VALUE - 1)) {
      assertEquals(0, loop.taskNanos());
    }
  }

  @Test
  void workAdvancesTheClockAndDelaysTheMessagesOfItsTask() {
    env.execute(() -> {
      env.write(0, note("sent"));
      work();
      note("worked").run();
      work();
    });
    runAll();
    assertEquals(List.of("worked at 10", "sent at 20"), done);
  }

  @Test
  void messagesAndThenTimersWaitUntilNoTaskIsLeft() {
    env.schedule(1, note("timer"));
    world.after(2_000, () -> env.read(0, note("message")));
    env.execute(() -> {
      work();
      env.afterNetwork(note("after the network"));
      env.execute(this::work);
    });
    runAll();
    assertEquals(List.of("message at 20", "timer at 20", "after the network at 20"), done);
    assertEquals(20_000, loop.takeLongestPassMicros());
  }

  @Test
  void aPassEndsAtTheFirstCheckOfTheClockAfterASecond() {
    for (int i = 0; i < 200; i++) {
      env.execute(this::work);
    }
    world.after(2_000, () -> env.read(0, note("message")));
    runAll();
    assertEquals(List.of("message at 1280"), done);
  }

  @Test
  void aPauseInterruptsATaskAndStopsAllNodesOfTheLoop() {
    EventLoopEnv other = newEnv();
    env.execute(this::work);
    other.execute(note("other node"));
    world.after(4_000, env::pause);
    world.after(104_000, env::resume);
    runAll();
    assertEquals(List.of("other node at 110"), done);
    assertEquals(10_000, loop.takeLongestPassMicros());
  }
}
