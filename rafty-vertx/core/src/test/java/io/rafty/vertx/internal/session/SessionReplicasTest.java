package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Depth;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.StatePairs;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All servers apply the same commands, however they got their sessions. */
@Tag("full")
class SessionReplicasTest {

  /** Its snapshot is empty; some answers are so long that not all are kept. */
  private static final class Journal implements StateMachine, ChunkSource {

    private final List<Long> applied = new ArrayList<>();
    private long durableIndex;

    @Override
    public Future<Long> lastApplied() {
      return Future.succeededFuture(durableIndex);
    }

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      applied.add(index);
      return Future.succeededFuture(Buffer.buffer(new byte[command.length() == 0 ? 3 << 20 : 10]));
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(this));
    }

    @Override
    public Future<Optional<Buffer>> next() {
      return Future.succeededFuture(Optional.empty());
    }

    @Override
    public void close() {
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return Future.succeededFuture();
    }
  }

  /** A log of many sessions and some keys, with gaps, repetitions and very late commands. */
  private static List<Buffer> log(SplittableRandom random, int length) {
    List<Buffer> log = new ArrayList<>();
    long time = 0;
    long[] lowest = new long[60];
    for (int index = 1; index <= length; index++) {
      time += random.nextInt(40) == 0 ? 300 : random.nextInt(5);
      int dice = random.nextInt(100);
      long since = Math.max(0, index - 1 - random.nextInt(200));
      long timeout = random.nextBoolean() ? 20 + random.nextInt(400) : 100_000;
      Buffer command = random.nextInt(8) == 0 ? Buffer.buffer() : Buffer.buffer("c");
      Buffer entry;
      if (dice < 70) {
        int session = random.nextInt(lowest.length);
        lowest[session] = Math.max(1, lowest[session] + (random.nextInt(4) == 0 ? 1 : 0));
        long number = Math.max(1, lowest[session] + random.nextInt(3) - 1);
        entry = new Envelope.Writer().numbered(new SessionId(7, session), number, Math.min(number, lowest[session]),
          since, timeout, command).toBuffer();
      } else if (dice < 95) {
        entry = new Envelope.Writer().keyed(SessionId.ofKey("k" + random.nextInt(30)), since, random.nextInt(300),
          Buffer.buffer("k")).toBuffer();
      } else {
        entry = new Envelope.Writer().plain(command).toBuffer();
      }
      Envelopes.stamp(entry, Math.max(0, time - random.nextInt(10)));
      log.add(entry);
    }
    return log;
  }

  private static void apply(SessionMachine machine, List<Buffer> log, int from, int to) {
    for (int index = from + 1; index <= to; index++) {
      assertTrue(machine.apply(index, log.get(index - 1).copy()).succeeded());
    }
  }

  /** Replay one seed with {@code -Drafty.search.from=SEED -Drafty.seeds=1}. */
  @Test
  void everyAnswerAndStateMatchesTheModel() {
    StatePairs<SessionStates.Step> pairs = SessionStates.create();
    Depth.seeds(Depth.seedCount(200, 3_000)).forEach(seed -> SessionReplica.runCluster(seed, pairs));
    pairs.check(10_000, seed -> SessionReplica.runCluster(seed, pairs));
  }

  @Test
  void snapshotsAndRestartsDoNotChangeWhichCommandsAreApplied() {
    for (int seed : Depth.seeds(Depth.seedCount(5, 20)).toArray()) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Buffer> log = log(random, 1_500);
      int cut = random.nextInt(log.size());
      Journal always = new Journal();
      SessionMachine one = SessionMachine.of(StateMachines.of(always));
      apply(one, log, 0, cut);
      int before = always.applied.size();
      ChunkSource snapshot = one.snapshot().result().orElseThrow();
      ChunkSource readLater = one.snapshot().result().orElseThrow();

      Journal restored = new Journal();
      SessionMachine other = SessionMachine.of(StateMachines.of(restored));
      assertTrue(other.restore(cut, snapshot).succeeded());
      assertEquals(sessions(one), sessions(other), "seed " + seed);

      Journal durable = new Journal();
      SessionMachine third = SessionMachine.of(StateMachines.of(durable));
      durable.durableIndex = cut;
      assertEquals(cut, third.lastApplied().result());

      apply(one, log, cut, log.size());
      apply(other, log, cut, log.size());
      apply(third, log, 0, log.size());
      List<Long> expected = always.applied.subList(before, always.applied.size());
      assertEquals(expected, restored.applied, "seed " + seed);
      assertEquals(expected, durable.applied, "seed " + seed);
      assertEquals(sessions(one), sessions(other), "seed " + seed);
      assertEquals(expected, appliedAfterRestoring(readLater, cut, log), "seed " + seed);
      assertTrue(always.applied.size() < log.size() && expected.size() > 0);
      assertOnce(log, always.applied, "seed " + seed);
    }
  }

  /**
   * A node goes on applying commands while it writes a snapshot. Such a snapshot may lack answers that were dropped
   * meanwhile, so only the applied commands can be compared.
   */
  private static List<Long> appliedAfterRestoring(ChunkSource snapshot, int index, List<Buffer> log) {
    Journal journal = new Journal();
    SessionMachine machine = SessionMachine.of(StateMachines.of(journal));
    assertTrue(machine.restore(index, snapshot).succeeded());
    apply(machine, log, index, log.size());
    return journal.applied;
  }

  /** Commands with the same number in a session, or the same key, may be copies of one command. */
  private static void assertOnce(List<Buffer> log, List<Long> applied, String where) {
    Map<String, Long> appliedAt = new HashMap<>();
    for (long index : applied) {
      Buffer entry = log.get((int) index - 1);
      long since = new EnvelopeHead().of(entry).since();
      Envelopes.identity(entry).ifPresent(command -> {
        long before = appliedAt.getOrDefault(command, 0L);
        assertTrue(before <= since, () -> where + ": " + command + " is applied at " + index + " and was at " + before
          + ", after entry " + since + ", before which it was never sent");
        appliedAt.put(command, index);
      });
    }
  }

  private static Buffer sessions(SessionMachine machine) {
    Buffer all = Buffer.buffer();
    machine.snapshot().result().orElseThrow().forEach(all::appendBuffer);
    return all;
  }
}
