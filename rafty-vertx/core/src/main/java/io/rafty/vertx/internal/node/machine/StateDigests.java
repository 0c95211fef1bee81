package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.health.StateFingerprint.DigestKey;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.session.Machines;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.spi.EntryType;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Computes digests of the state at entries that all servers choose in the same way: before the first command of each
 * second of cluster time, and after the last command when the cluster is idle. If digests are slow, the period is
 * doubled until they take at most a tenth of the time. Servers with different periods still have entries in common.
 */
final class StateDigests {

  private static final long MILLIS_PER_SECOND = 1000;
  private static final int DIGESTS_KEPT_PER_MACHINE = 8;
  private static final int PERIODS_PER_DIGEST = 10;
  private static final String DIGEST = "stateDigest() of the state machine";

  private final NodeContext context;
  private final SessionMachine machine;
  private final Machines machines;
  /** The state machines that may have a digest. */
  private final List<String> names;
  private final Map<DigestKey, Long> recent = new LinkedHashMap<>();
  private long period = MILLIS_PER_SECOND;
  private long lastIndex;
  private long nextInLog = Long.MIN_VALUE;
  private long nextWhenIdle = Long.MIN_VALUE;
  private long askedAt;
  private boolean wanted;
  private boolean warned;

  StateDigests(NodeContext context) {
    this.context = context;
    this.machine = context.machine();
    this.machines = context.machines();
    this.names = new ArrayList<>(machine.checksum().isPresent() ? machines.names() : List.of());
  }

  /**
   * True if the state must be digested before this entry is applied. While the log is being replayed, most of the
   * periodic digests are skipped.
   */
  boolean dueBefore(EncodedEntryRange run, long index) {
    return !names.isEmpty() && run.type() == EntryType.COMMAND
      && machine.timeOf(run, index) / period > machine.time() / period && possibleAt(index - 1)
      && context.now() >= nextInLog;
  }

  private boolean possibleAt(long index) {
    return index > lastIndex && !machines.isAheadOf(index);
  }

  /** Takes the digest that {@link #dueBefore} has asked for. Never fails. */
  Future<Void> takeBefore(long index) {
    nextInLog = context.now() + period / 2;
    return take(index - 1);
  }

  /**
   * Returns the recent digests. A second call at the same entry shows that the cluster is idle, and so requests a
   * digest at that entry.
   */
  Map<DigestKey, Long> recent(long lastApplied) {
    wanted = askedAt == lastApplied && !isSettled(lastApplied) && context.now() >= nextWhenIdle;
    askedAt = lastApplied;
    return new LinkedHashMap<>(recent);
  }

  /** Called when the state is replaced, because the digests of the old state say nothing about the new state. */
  void forget() {
    recent.clear();
  }

  /** Whether no more digests will be taken until the next command. */
  boolean isSettled(long lastApplied) {
    return names.isEmpty() || !possibleAt(lastApplied);
  }

  /** Whether {@link #takeIfIdle} should be called between two commands. */
  boolean wanted() {
    return wanted;
  }

  /** Takes the digest of an idle cluster, if that is wanted. Never fails. */
  Future<Void> takeIfIdle(long lastApplied) {
    boolean due = wanted && askedAt == lastApplied && !isSettled(lastApplied);
    wanted = false;
    if (!due) {
      return Future.succeededFuture();
    }
    nextWhenIdle = context.now() + period;
    return take(lastApplied);
  }

  private Future<Void> take(long index) {
    long began = context.now();
    Map<String, Future<OptionalLong>> asked = new LinkedHashMap<>();
    names.forEach(name -> asked.put(name,
      context.watch(DIGEST, machines.read(name, DIGEST, StateMachine::stateDigest))));
    Promise<Void> taken = context.env().promise();
    Runnable end = () -> {
      lastIndex = index;
      asked.forEach((name, digest) -> keep(new DigestKey(index, name, machines.named(name).machineVersion()), digest));
      period = MILLIS_PER_SECOND
        * Long.highestOneBit(2 * (PERIODS_PER_DIGEST * (context.now() - began) / MILLIS_PER_SECOND) + 1);
      taken.complete();
    };
    if (asked.values().stream().allMatch(Future::isComplete)) {
      end.run();
    } else {
      context.back(Future.join(List.copyOf(asked.values())), all -> end.run(), failed -> end.run());
    }
    return taken.future();
  }

  private void keep(DigestKey key, Future<OptionalLong> digest) {
    if (digest.failed()) {
      if (!warned) {
        context.lines().trouble("stateDigest() has failed, so only results are compared", digest.cause());
      }
      warned = true;
    } else if (digest.result() == null || digest.result().isEmpty()) {
      names.remove(key.machine());
    } else {
      recent.put(key, digest.result().getAsLong());
      while (recent.size() > DIGESTS_KEPT_PER_MACHINE * names.size()) {
        recent.remove(recent.keySet().iterator().next());
      }
    }
  }
}
