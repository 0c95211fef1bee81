package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.Depth;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.shared.internal.format.Command;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One server makes bursts of writes to two keys and a counter, with and without a time to live. The cluster rejects
 * some commands as overloaded, and applies the others in the order of their arrival. The results and the state must be
 * those of a model that runs the successful calls in the order in which they were made.
 */
@Tag("full")
class RandomBurstsTest {

  private static final int BURSTS = 20;
  private static final int MAX_CALLS_PER_BURST = 8;
  private static final int MAX_TTL = 3;

  @Test
  void successfulWritesTakeEffectInTheOrderOfTheirCalls() {
    for (int seed : Depth.seeds(Depth.seedCount(200, 5_000)).toArray()) {
      try {
        new Run(seed).play();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  /** {@code onModel} makes the same call on the model, and returns the expected result. */
  private record Call(String text, Future<?> result, Supplier<Object> onModel) {

    @Override
    public String toString() {
      return text + ": " + result;
    }
  }

  private record Stored(String value, long expires) {
  }

  private static final class Run {

    private final PassingTime clock = new PassingTime();
    private final Shared state = new Shared();
    private final SplittableRandom random;
    private final RaftMap<String, String> map;
    private final Counter counter;
    private final Map<String, Stored> entries = new HashMap<>();
    private long count;
    /** Advances by 1 ms after each burst, so that the model knows when an entry expires, however late it is written. */
    private long clusterMillis = 1_000;

    private Run(int seed) {
      random = new SplittableRandom(seed);
      UnreliableNode link = new UnreliableNode(clock, random, 10, this::applyOrReject, state.machine::query);
      RaftNode node = link.node();
      RaftSharedData data = RaftSharedData.create(clock, node, new SharedDataOptions());
      map = await(data.getAsyncMap("map", Codec.text()));
      counter = await(data.getCounter("counter"));
    }

    private Future<Buffer> applyOrReject(Buffer command) {
      return random.nextInt(3) == 0
        ? Future.failedFuture(new RejectedException(RejectedException.Reason.OVERLOADED, "busy"))
        : Future.succeededFuture(state.at(clusterMillis).apply(command).encode());
    }

    private void play() {
      for (int burst = 0; burst < BURSTS; burst++) {
        List<Call> calls = new ArrayList<>();
        for (int left = 1 + random.nextInt(MAX_CALLS_PER_BURST); left > 0; left--) {
          calls.add(anyCall());
          clock.pass(random.nextInt(4) == 0 ? random.nextInt(120) : 0);
        }
        await(Future.join(calls.stream().map(Call::result).toList()).otherwiseEmpty());
        check(calls);
        clusterMillis++;
        state.at(clusterMillis).apply(new Command.Tick());
        entries.values().removeIf(stored -> stored.expires() <= clusterMillis);
        checkState("the expiry that follows " + calls);
      }
    }

    private void check(List<Call> calls) {
      for (Call call : calls) {
        if (call.result().succeeded()) {
          assertEquals(call.onModel().get(), call.result().result(), () -> call + " in " + calls);
        } else {
          assertTrue(call.result().cause() instanceof RejectedException, calls::toString);
        }
      }
      assertTrue(calls.get(calls.size() - 1).result().succeeded(), () -> "the last call is not retried: " + calls);
      checkState(calls.toString());
    }

    private void checkState(String after) {
      Map<String, String> expected = new HashMap<>();
      entries.forEach((key, stored) -> expected.put(key, stored.value()));
      assertEquals(expected, await(map.entries()), "the entries after " + after);
      assertEquals(count, await(counter.get()), "the counter after " + after);
    }

    private <T> T await(Future<T> result) {
      for (int millis = 0; !result.isComplete(); millis++) {
        assertTrue(millis < 60_000, "a call does not end");
        clock.pass(1);
      }
      assertTrue(result.succeeded(), result::toString);
      return result.result();
    }

    private Call anyCall() {
      String key = "key " + random.nextInt(4) / 3;
      String old = anyValue();
      return switch (random.nextInt(12)) {
        case 0 -> new Call("clear", map.clear(), () -> nothing(entries::clear));
        case 1 -> new Call("remove " + key, map.remove(key), () -> valueOf(entries.remove(key)));
        case 2 -> new Call("removeIfPresent " + key + " " + old, map.removeIfPresent(key, old),
          () -> old.equals(valueOf(entries.get(key))) && entries.remove(key) != null);
        case 3, 4 -> anyCounterCall();
        default -> anyPut(key, old, random.nextBoolean() ? 0 : 1 + random.nextInt(MAX_TTL));
      };
    }

    /** Uses the overloads without a time to live if {@code ttl} is 0. */
    private Call anyPut(String key, String old, long ttl) {
      String value = anyValue();
      Stored next = new Stored(value, ttl == 0 ? Long.MAX_VALUE : clusterMillis + ttl);
      String arguments = " " + key + " " + value + " ttl " + ttl;
      return switch (random.nextInt(6)) {
        case 0 -> new Call("putIfAbsent" + arguments,
          ttl == 0 ? map.putIfAbsent(key, value) : map.putIfAbsent(key, value, ttl),
          () -> valueOf(entries.putIfAbsent(key, next)));
        case 1 -> new Call("replace" + arguments, ttl == 0 ? map.replace(key, value) : map.replace(key, value, ttl),
          () -> valueOf(entries.replace(key, next)));
        case 2 -> new Call("replaceIfPresent" + arguments + " for " + old,
          ttl == 0 ? map.replaceIfPresent(key, old, value) : map.replaceIfPresent(key, old, value, ttl),
          () -> old.equals(valueOf(entries.get(key))) && entries.replace(key, next) != null);
        default -> new Call("put" + arguments, ttl == 0 ? map.put(key, value) : map.put(key, value, ttl),
          () -> nothing(() -> entries.put(key, next)));
      };
    }

    private Call anyCounterCall() {
      if (random.nextBoolean()) {
        // Additions may overtake each other, so only their sum is checked.
        return new Call("increment", counter.incrementAndGet().mapEmpty(), () -> nothing(() -> count++));
      }
      long expected = count + random.nextInt(2);
      long value = random.nextInt(3);
      return new Call("compareAndSet " + expected + " " + value, counter.compareAndSet(expected, value), () -> {
        boolean equal = count == expected;
        count = equal ? value : count;
        return equal;
      });
    }

    private String anyValue() {
      return "v" + random.nextInt(3);
    }

    private static String valueOf(Stored stored) {
      return stored == null ? null : stored.value();
    }

    private static Void nothing(Runnable change) {
      change.run();
      return null;
    }
  }
}
