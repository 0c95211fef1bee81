package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Depth;
import io.rafty.vertx.shared.internal.format.Capacity;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.QuotaCountedItem;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * The limits {@code maxItems} and {@code maxBytes} are exact: a write is refused if, and only if, it makes the state
 * grow beyond a limit. Each command carries limits that are just below, at or just above the usage after that command.
 */
class RandomLimitsTest {

  private static final int WRITES = 500;

  @Test
  void aWriteIsRefusedExactlyIfItGrowsTheStateBeyondALimit() {
    for (int seed : Depth.seeds(Depth.seedCount(2, 10, 200)).toArray()) {
      Run run = new Run(seed);
      for (int i = 0; i < WRITES; i++) {
        run.writeAtRandom();
      }
    }
  }

  private static final class Run {

    private final int seed;
    private final SplittableRandom random;
    private final Shared shared = new Shared();
    /** The expected size of each entry and counter. */
    private Map<String, Long> sizes = Map.of();

    private Run(int seed) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
    }

    private void writeAtRandom() {
      String key = "k".repeat(random.nextInt(1, 5));
      int amount = random.nextInt(3);
      Map<String, Long> after = new HashMap<>(sizes);
      switch (random.nextInt(6)) {
        case 0 -> {
          after.remove("entry " + key);
          check(new Command.Remove("map", key, Condition.ANY), after);
        }
        case 1 -> {
          // A counter at 0 takes no room.
          after.compute("counter " + key,
            (name, size) -> amount == 0 ? null : QuotaCountedItem.sizeOf(key, Long.BYTES));
          check(new Command.Swap(key, shared.ask(new Query.Count(key)).result().number(), amount), after);
        }
        default -> {
          after.put("entry " + key, QuotaCountedItem.sizeOf(key, amount));
          check(new Command.Put("map", key, Condition.ANY, 0, 0, Buffer.buffer("v".repeat(amount))), after);
        }
      }
    }

    private void check(Command write, Map<String, Long> after) {
      Capacity limits = new Capacity(Math.max(1, after.size() + random.nextInt(-1, 2)),
        Math.max(1, bytes(after) + random.nextInt(-1, 2)), 1);
      boolean full = after.size() > Math.max(sizes.size(), limits.items())
        || bytes(after) > Math.max(bytes(sizes), limits.bytes());

      assertEquals(full, shared.apply(limits.attachTo(write)).status() == Status.FULL,
        () -> "seed " + seed + ": whether " + write + " is refused with " + limits + " and the sizes " + sizes);
      sizes = full ? sizes : after;
    }

    private static long bytes(Map<String, Long> sizes) {
      return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
  }
}
