package io.rafty.vertx.sim;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.memory.HeapMeter;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.Env;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The limits of one server under {@link Pressure}. Each limit is either out of reach, or so low that a run reaches it.
 *
 * @param bytesPerPass the bulk work after which the event loop pauses
 * @param passMillis the longest of those pauses
 */
record Limits(int bytesPerPass, int passMillis, long heapBytes, long maxStateBytes, int maxPendingRequests) {

  /** Leaves room for the largest result, and for the whole list of a ledger. */
  private static final int MAX_COMMAND_BYTES = 256 << 10;
  /** The highest limit with which a follower still forwards only 1,024 commands at once. */
  private static final int AMPLE_PENDING_REQUESTS = 16 * 1024;

  static Limits draw(RandomGenerator random) {
    return new Limits(random.nextInt(5) == 0 ? BulkWork.BYTES_PER_PASS : 256 << random.nextInt(6),
      random.nextInt(1, 8), random.nextBoolean() ? Long.MAX_VALUE : random.nextLong(4 << 20, 64 << 20),
      random.nextInt(4) > 0 ? RaftOptions.DEFAULT_MAX_STATE_BYTES : random.nextLong(1 << 20, 2 << 20),
      random.nextBoolean() ? AMPLE_PENDING_REQUESTS : random.nextInt(30, Provocations.LARGE_BURST));
  }

  RaftOptions applyTo(RaftOptions options) {
    return options.setMaxCommandBytes(MAX_COMMAND_BYTES).setMaxStateBytes(maxStateBytes)
      .setMaxPendingRequests(maxPendingRequests);
  }

  Env applyTo(Env env, RandomGenerator random) {
    HeapUsage usage = new HeapUsage(heapBytes, HeapMeter.NONE);
    return ChangedEnv.with(env, Map.of("bytesPerPass", none -> bytesPerPass, "heap", none -> heapBytes,
      "heapUsage", none -> usage,
      "afterNetwork", given -> env.schedule(1 + random.nextInt(passMillis), (Runnable) given[0])));
  }
}
