package io.rafty.vertx.shared.internal.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.RaftException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OverloadRetriesTest {
  private record Sent(Command command, Promise<SharedReply> reply) {
  }

  private static final SharedReply OK = SharedReply.of(SharedReply.Status.OK);
  private static final RejectedException OVERLOADED =
    new RejectedException(RejectedException.Reason.OVERLOADED, "full");
  private static final int WAITING_CALLS = 200;

  private final PassingTime time = new PassingTime();
  private final Deque<Sent> sent = new ArrayDeque<>();
  private final OverloadRetries retries = new OverloadRetries(time, command -> {
    sent.add(new Sent(command, Promise.promise()));
    return sent.getLast().reply().future();
  }, WAITING_CALLS * (OverloadRetries.CALL_OVERHEAD_BYTES + 4L));

  private static Command put(String key, int value) {
    return new Command.Put("map", key, Condition.ANY, 0, 0, Buffer.buffer("%03d".formatted(value)));
  }

  private void accept() {
    sent.remove().reply().complete(OK);
  }

  private void reject() {
    sent.remove().reply().fail(OVERLOADED);
  }

  private List<Command> afterDelay() {
    time.pass(OverloadRetries.RETRY_DELAY_MILLIS);
    return sent.stream().map(Sent::command).toList();
  }

  @Test
  void newWritesWaitBehindARejectedWrite() {
    Future<SharedReply> first = retries.write(put("k", 1));
    reject();
    Future<SharedReply> second = retries.write(put("k", 2));
    assertTrue(sent.isEmpty());
    assertEquals(List.of(put("k", 1), put("k", 2)), afterDelay());
    accept();
    accept();
    assertTrue(first.succeeded() && second.succeeded());
    assertFalse(retries.write(put("k", 3)).isComplete());
    assertEquals(1, sent.size(), "writes are sent at once again");
  }

  @Test
  void anUnknownOutcomeAndOtherRejectionsAreNotRetried() {
    for (RaftException failure : List.of(new UnknownOutcomeException("lost"),
      new RejectedException(RejectedException.Reason.TOO_LARGE, "large"))) {
      Future<SharedReply> add = retries.write(new Command.Add("counter", 1));
      sent.remove().reply().fail(failure);
      assertSame(failure, add.cause());
      assertEquals(List.of(), afterDelay());
    }
  }

  @Test
  void aRejectedWriteFailsRatherThanOvertakeALaterWriteOfItsKey() {
    Command remove = new Command.Remove("map", "k", Condition.ANY);
    for (List<Command> pair : List.of(List.of(put("k", 1), remove), List.of(remove, put("k", 1)),
      List.of(put("k", 1), new Command.Clear("map")), List.of(new Command.Clear("map"), put("k", 1)),
      List.<Command>of(new Command.Add("c", 1), new Command.Swap("c", 0, 5)))) {
      Future<SharedReply> earlier = retries.write(pair.get(0));
      Future<SharedReply> later = retries.write(pair.get(1));
      reject();
      assertEquals(List.of(pair.get(1)), afterDelay(), "no retry while the later write is on its way");
      accept();
      assertEquals(List.of(), afterDelay());
      assertSame(OVERLOADED, earlier.cause());
      assertTrue(later.succeeded());
    }
  }

  @Test
  @Tag("full")
  void aLaterPutWithAnUnknownOutcomeIsNotOvertaken() {
    Future<SharedReply> earlier = retries.write(put("k", 1));
    Future<SharedReply> later = retries.write(put("k", 2));
    reject();
    sent.remove().reply().fail(new UnknownOutcomeException("lost"));
    assertEquals(List.of(), afterDelay());
    assertSame(OVERLOADED, earlier.cause());
    assertTrue(later.failed());
  }

  @Test
  void underRandomRejectionsAllCallsSucceedAndTheLastPutOfEachKeyStays() {
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Map<String, String> expected = new HashMap<>();
      Map<String, String> stored = new HashMap<>();
      List<Future<SharedReply>> calls = new ArrayList<>();
      long counter = 0;
      for (int i = 0; i < 100 || !calls.stream().allMatch(Future::isComplete); i++) {
        if (i < 100) {
          String key = Integer.toString(random.nextInt(5));
          expected.put(key, "%03d".formatted(i));
          calls.addAll(List.of(retries.write(put(key, i)), retries.write(new Command.Add("counter", 1))));
        }
        for (int ended = random.nextInt(4); ended > 0 && !sent.isEmpty(); ended--) {
          if (random.nextInt(4) == 0) {
            reject();
            continue;
          } else if (sent.element().command() instanceof Command.Put put) {
            stored.put(put.key(), put.value().toString());
          } else {
            counter++;
          }
          accept();
        }
        time.pass(10);
      }
      assertTrue(calls.stream().allMatch(Future::succeeded), "seed " + seed);
      assertEquals(expected, stored, "seed " + seed);
      assertEquals(100, counter, "seed " + seed);
    }
  }

  @Test
  void underRandomOutcomesNoWriteOvertakesALaterWriteOfTheSameData() {
    for (int seed : Depth.seeds(Depth.seedCount(1_000, 20_000)).toArray()) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Command> calls = new ArrayList<>();
      List<Future<SharedReply>> results = new ArrayList<>();
      List<Integer> applied = new ArrayList<>();
      while (calls.size() < 8 || !results.stream().allMatch(Future::isComplete)) {
        if (calls.size() < 8 && random.nextInt(3) > 0) {
          calls.add(anyWrite(random));
          results.add(retries.write(calls.get(calls.size() - 1)));
        } else if (sent.isEmpty()) {
          afterDelay();
        } else {
          // Compare by identity, because two calls may have equal commands.
          int call = IntStream.range(0, calls.size()).filter(i -> calls.get(i) == sent.element().command())
            .findFirst().orElseThrow();
          if (endAtRandom(random)) {
            applied.add(call);
          }
        }
      }
      afterDelay();
      checkOrder(seed, calls, results, applied);
    }
  }

  private static Command anyWrite(SplittableRandom random) {
    String map = "map " + random.nextInt(4) / 3;
    String key = "key " + random.nextInt(2);
    Condition condition = random.nextInt(3) == 0 ? Condition.PRESENT : Condition.ANY;
    return switch (random.nextInt(7)) {
      case 0 -> new Command.Clear(map);
      case 1 -> new Command.Remove(map, key, condition);
      case 2 -> new Command.Add("counter", 1);
      case 3 -> new Command.Swap("counter", 0, 5);
      default -> new Command.Put(map, key, condition, 0, random.nextInt(4) / 3, Buffer.buffer("v"));
    };
  }

  /** Ends the oldest command that was sent, and returns whether it has taken effect. */
  private boolean endAtRandom(SplittableRandom random) {
    Promise<SharedReply> reply = sent.remove().reply();
    int outcome = random.nextInt(8);
    switch (outcome) {
      case 0, 1 -> reply.complete(OK);
      case 2, 3 -> reply.fail(new UnknownOutcomeException("lost"));
      case 4 -> reply.fail(new RejectedException(RejectedException.Reason.NO_LEADER, "no leader"));
      default -> reply.fail(OVERLOADED);
    }
    return outcome <= 2;
  }

  private static void checkOrder(int seed, List<Command> calls, List<Future<SharedReply>> results,
                                 List<Integer> applied) {
    Supplier<String> run = () -> "seed " + seed + ": of " + calls + ", " + applied + " are applied: " + results;
    assertEquals(applied.stream().distinct().toList(), applied, run);
    for (int i = 0; i < calls.size(); i++) {
      Command call = calls.get(i);
      for (int later = i + 1; later < calls.size(); later++) {
        if (applied.contains(later) && orderMatters(call, calls.get(later))) {
          assertTrue(applied.indexOf(i) < applied.indexOf(later), run);
        }
      }
      boolean replaced = isPlainPut(call) && nextAppliedWriteOfKey(i, calls, applied).stream()
        .anyMatch(next -> isPlainPut(calls.get(next)) && results.get(next).succeeded());
      assertTrue(applied.contains(i) ? !(results.get(i).cause() instanceof RejectedException)
        : results.get(i).failed() || replaced, run);
    }
  }

  /** Only this write may replace a put. If another write came between them, it would have had to see the put. */
  private static OptionalInt nextAppliedWriteOfKey(int put, List<Command> calls, List<Integer> applied) {
    return IntStream.range(put + 1, calls.size())
      .filter(later -> applied.contains(later) && pathOf(calls.get(later)).equals(pathOf(calls.get(put)))).findFirst();
  }

  private static boolean isPlainPut(Command command) {
    return command instanceof Command.Put put && put.condition().equals(Condition.ANY) && put.lease() == 0;
  }

  private static boolean orderMatters(Command one, Command other) {
    boolean commute = one.equals(other) && (one instanceof Command.Add || one instanceof Command.Clear);
    return !commute && (pathOf(one).startsWith(pathOf(other)) || pathOf(other).startsWith(pathOf(one)));
  }

  private static String pathOf(Command write) {
    if (write instanceof Command.Put put) {
      return put.map() + "/" + put.key();
    } else if (write instanceof Command.Remove remove) {
      return remove.map() + "/" + remove.key();
    }
    return write instanceof Command.Clear clear ? clear.map() + "/" : "counter";
  }

  @Test
  void aLastingOverloadIsReportedAfterTheTimeout() {
    Future<SharedReply> write = retries.write(put("k", 1));
    Future<SharedReply> read = retries.read(1, () -> Future.failedFuture(OVERLOADED));
    while (time.now() < OverloadRetries.TIMEOUT_MILLIS) {
      assertFalse(write.isComplete() || read.isComplete());
      reject();
      afterDelay();
    }
    assertSame(OVERLOADED, write.cause());
    assertSame(OVERLOADED, read.cause());
  }

  @Test
  void aWaitingReadFailsWhenTheSharedDataIsClosed() {
    Future<SharedReply> read = retries.read(1, () -> Future.failedFuture(OVERLOADED));
    retries.close();
    assertTrue(read.cause() instanceof SharedDataException);
  }

  @Test
  void waitingWritesAreLimitedAndFailWhenTheSharedDataIsClosed() {
    List<Future<SharedReply>> calls = new ArrayList<>(List.of(retries.write(put("k", 0))));
    reject();
    IntStream.range(1, WAITING_CALLS).forEach(i -> calls.add(retries.write(put("k", i))));
    assertSame(OVERLOADED, retries.write(put("k", 0)).cause());
    assertTrue(calls.stream().noneMatch(Future::isComplete));
    retries.close();
    assertTrue(calls.stream().allMatch(call -> call.cause() instanceof SharedDataException));
    assertEquals(List.of(), afterDelay());
  }
}
