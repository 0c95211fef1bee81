package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.Depth;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.shared.UnreliableNode.Fault;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Servers use locks and watches while each single command may be delayed, overtaken, rejected or lost. What the servers
 * believe is compared with the state after every command. Without Raft, a run is cheap enough to reach the orders of
 * events that a simulated cluster rarely produces.
 */
class RandomCallsTest {

  private static final int LEASE_MILLIS = 1_000;
  private static final int TICK_MILLIS = 20;
  private static final int ROUNDS = 3;
  private static final List<String> LOCKS = List.of("a", "b", "c");

  @Test
  void locksAndWatchesKeepTheirGuarantees() {
    Set<String> events = new TreeSet<>();
    for (int seed : Depth.seeds(Depth.seedCount(30, 100, 2_000)).toArray()) {
      try {
        new Run(seed, events).play();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
    assertEquals(Set.of("granted", "lost", "not granted", "put", "put rejected"), events);
  }

  /** Unlike its superclass, this clock cancels timers. */
  private static final class Clock extends PassingTime {

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
      boolean[] cancelled = {false};
      super.schedule(delayMillis, () -> {
        if (!cancelled[0]) {
          task.run();
        }
      });
      return () -> cancelled[0] = true;
    }
  }

  private static final class Run {

    private final Clock clock = new Clock();
    private final Shared state = new Shared();
    private final SplittableRandom random;
    private final Set<String> events;
    private final List<Server> servers = new ArrayList<>();
    /** The locks that were granted and not released, with their names. */
    private final Map<FencedLock, String> granted = new LinkedHashMap<>();
    private final List<String> appliedValues = new ArrayList<>();
    private final Map<String, Future<Void>> puts = new LinkedHashMap<>();
    private boolean busy;

    private Run(int seed, Set<String> events) {
      this.random = new SplittableRandom(seed);
      this.events = events;
    }

    private void play() {
      servers.addAll(List.of(new Server("first"), new Server("second")));
      for (int round = 0; round < ROUNDS; round++) {
        busy = true;
        for (int phase = 0; phase < 4; phase++) {
          servers.forEach(server -> server.link.setFault(Fault.values()[random.nextInt(Fault.values().length)]));
          pass(random.nextInt(3 * LEASE_MILLIS / 2));
        }
        busy = false;
        servers.forEach(server -> server.link.setFault(Fault.NONE));
        pass(4 * LEASE_MILLIS);
        checkAtRest();
      }
    }

    /** Lets time pass. Each tick is applied as a command, so that leases expire as early as they may. */
    private void pass(int millis) {
      for (int passed = 0; passed < millis; passed += TICK_MILLIS) {
        clock.pass(TICK_MILLIS);
        apply(new Command.Tick().encode());
        if (busy) {
          servers.forEach(Server::work);
        }
      }
    }

    private Future<Buffer> apply(Buffer bytes) {
      SharedReply reply = state.at(clock.now()).apply(bytes);
      Command command = Command.decode(bytes);
      if ((command instanceof Command.Limited limited ? limited.command() : command) instanceof Command.Put put) {
        appliedValues.add(put.value().toString());
      }
      granted.keySet().removeIf(lock -> !lock.isHeld() && lock.lost().isComplete());
      granted.forEach((lock, name) -> assertEquals(List.of(lock.token()), tokensOf(name),
        () -> "the holder of '" + name + "' does not know that it has lost the lock, at " + clock.now() + " ms"));
      return Future.succeededFuture(reply.encode());
    }

    private List<Long> tokensOf(String lock) {
      return state.ask(new Query.Holders("lock/" + lock)).result().changes().stream().map(Change::revision).toList();
    }

    private void checkAtRest() {
      LOCKS.forEach(name -> assertEquals(List.of(), tokensOf(name), "no caller will release '" + name + "'"));
      servers.forEach(server -> assertEquals(appliedValues, server.watched, "the changes that a watch has reported"));
      puts.forEach((value, put) -> {
        long times = appliedValues.stream().filter(value::equals).count();
        boolean rejected = put.cause() instanceof RejectedException;
        events.add(rejected ? "put rejected" : "put");
        assertTrue(put.isComplete() && times >= (put.succeeded() ? 1 : 0) && times <= (rejected ? 0 : 1),
          () -> value + " was applied " + times + " times, and its result is " + put);
      });
    }

    private final class Server {

      private final UnreliableNode link =
        new UnreliableNode(clock, random, 2 * LEASE_MILLIS / 3, Run.this::apply, state.machine::query);
      private final List<String> watched = new ArrayList<>();
      private final RaftSharedData data;
      private final RaftMap<String, String> map;

      private Server(String name) {
        SharedDataOptions options = new SharedDataOptions().setLeaseMillis(LEASE_MILLIS);
        RaftNode node = link.node();
        data = random.nextBoolean() ? RaftSharedData.create(clock, node, options)
          : RaftSharedData.acrossNodes(clock, () -> node, options);
        map = data.getAsyncMap("map", Codec.text()).result();
        map.watchAll(0, change -> watched.add(change.value().orElseThrow()));
        holdForEver(name);
      }

      /**
       * Holds a lock to keep the lease alive. Otherwise the end of the lease would release a forgotten lock, and hide
       * the bug.
       */
      private void holdForEver(String name) {
        data.getLockWithTimeout(name, LEASE_MILLIS).onFailure(failure -> holdForEver(name)).onSuccess(lock -> {
          granted.put(lock, name);
          lock.lost().onSuccess(lost -> clock.schedule(1, () -> holdForEver(name)));
        });
      }

      private void work() {
        if (random.nextInt(8) == 0) {
          holdBriefly(LOCKS.get(random.nextInt(LOCKS.size())));
        }
        // Puts are so rare that the polls of a watch also reach their time limit.
        if (random.nextInt(80) == 0) {
          String value = "value " + puts.size();
          puts.put(value, map.put(value, value));
        }
      }

      private void holdBriefly(String name) {
        data.getLockWithTimeout(name, random.nextBoolean() ? 0 : random.nextInt(LEASE_MILLIS / 2))
          .onFailure(failure -> events.add("not granted")).onSuccess(lock -> {
            events.add("granted");
            granted.put(lock, name);
            lock.lost().onSuccess(lost -> events.add("lost"));
            clock.schedule(random.nextInt(LEASE_MILLIS / 4), () -> {
              granted.remove(lock);
              lock.release();
            });
          });
      }
    }
  }
}
