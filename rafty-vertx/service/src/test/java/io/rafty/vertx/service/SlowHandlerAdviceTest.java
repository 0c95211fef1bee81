package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.memory.HeapMeter;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a node advises when a service has blocked its event loop. */
class SlowHandlerAdviceTest {

  record State(Map<Integer, Integer> numbers) {
  }

  record Work() implements Command<Void> {
  }

  record Slow(int number) {

    /** Runs when a value is created, which includes reading it from a log entry. */
    private static final ThreadLocal<Runnable> ON_CREATION = ThreadLocal.withInitial(() -> () -> { });

    Slow {
      ON_CREATION.get().run();
    }
  }

  record SlowState(List<Slow> all) {
  }

  private final InMemoryLog log = InMemoryLog.create();
  private final List<String> warnings = new ArrayList<>();
  private final List<Runnable> watchdog = new ArrayList<>();
  private long blockedMillis;
  private long pausedMillis;
  private Runnable inHandler = () -> { };
  private Runnable inFunction = () -> { };
  private final PassingTime time = new PassingTime() {
    @Override
    public long now() {
      return super.now() + blockedMillis + pausedMillis;
    }

    @Override
    public Timer watch(Runnable task) {
      watchdog.add(task);
      return () -> { };
    }

    @Override
    public HeapUsage heapUsage() {
      return new HeapUsage(heap(), new Collector());
    }

    @Override
    public void log(Level level, String line, Optional<Throwable> cause) {
      if (level == Level.WARNING) {
        warnings.add(line);
      }
    }
  };
  private final Service<State, Void> service = Service.create("numbers", State.class)
    .index(Index.on("value", State::numbers, value -> {
      inFunction.run();
      return value;
    }))
    .command(Work.class, (state, work, step) -> {
      inHandler.run();
      state.numbers.put(1, 1);
      return null;
    });

  private final class Collector implements HeapMeter {
    @Override
    public long used() {
      return 0;
    }

    @Override
    public long survived() {
      return 0;
    }

    @Override
    public long survivedMajorCollection() {
      return 0;
    }

    @Override
    public long pausedMillis() {
      return pausedMillis;
    }
  }

  private LocalNode work(Service<?, ?> started) {
    LocalNode node = LocalNode.create(time, new RaftOptions().setNodeId("a").setAddress("a"), log,
      InMemorySnapshots.create(), StateMachines.of(started.newMachine()), InProcessPeers.create());
    node.start();
    time.pass(10_000);
    watchdog.forEach(Runnable::run);
    Future<?> done = started.on(node).request(new Work());
    time.pass(100);
    assertTrue(done.succeeded(), done::toString);
    return node;
  }

  private void assertWarnings(String... parts) {
    assertEquals(parts.length, warnings.size(), warnings::toString);
    for (int i = 0; i < parts.length; i++) {
      assertTrue(warnings.get(i).contains(parts[i]), warnings::toString);
    }
  }

  @Test
  void aPauseOfTheCollectorIsBlamedNeitherOnAHandlerNorOnAnIndex() {
    inHandler = () -> {
      pausedMillis += 2200;
      watchdog.forEach(Runnable::run);
    };
    inFunction = inHandler;
    work(service);
    assertWarnings();
  }

  @Test
  void aSlowHandlerIsNamedDespitePauses() {
    pausedMillis = 60_000;
    inHandler = () -> {
      pausedMillis += 300;
      blockedMillis += 2200;
      watchdog.forEach(Runnable::run);
    };
    work(service);
    assertWarnings("the handler of Work is still running", "the handler of Work blocked the event loop for 2500 ms");
  }

  @Test
  void aSlowIndexFunctionIsNotBlamedOnTheHandler() {
    inFunction = () -> blockedMillis += 400;
    work(service);
    assertWarnings("the upkeep of the indexes blocked the event loop for 400 ms");
  }

  @Test
  void aServiceIsNotToldToUseExecuteBlocking() {
    Service<SlowState, Void> slow = Service.create("slow", SlowState.class).command(Work.class, (state, work, step) -> {
      state.all.add(new Slow(1));
      return null;
    });
    work(slow).stop();
    time.pass(10_000);
    Slow.ON_CREATION.set(() -> {
      blockedMillis += 1500;
      Slow.ON_CREATION.remove();
    });
    // the restarted node applies the entry of the first command again
    work(slow);
    assertWarnings("blocked the event loop for 1500 ms");
    assertTrue(warnings.stream().noneMatch(line -> line.contains("executeBlocking")), warnings::toString);
  }
}
