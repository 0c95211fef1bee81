package io.rafty.vertx.internal.node.events;

import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.LogLines;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RaftMeasurements;
import io.rafty.vertx.spi.RaftMeasurements.Outcome;
import io.rafty.vertx.spi.RaftMeasurements.RequestKind;
import io.vertx.core.Completable;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Counts requests, and reports to the application's {@link RaftMeasurements} and tracer. Without these, all calls pass
 * straight through.
 */
public final class Instrumentation {

  private static final List<String> OPERATIONS = Stream.of(RequestKind.values())
    .map(kind -> "rafty." + kind.name().toLowerCase(Locale.ROOT)).toList();

  private static final long UNTIMED = Long.MIN_VALUE;

  private final Env env;
  private final Supplier<Map<String, String>> tags;
  private final LogLines lines;
  private final Traffic traffic;
  private volatile RaftMeasurements measurements = RaftMeasurements.NONE;

  public Instrumentation(Env env, LogLines lines, String nodeId, String group) {
    this.env = env;
    this.tags = () -> Map.of("rafty.node", nodeId, "rafty.group", group);
    this.lines = lines;
    this.traffic = new Traffic(env.now());
  }

  Traffic traffic() {
    return traffic;
  }

  public void tick(long now) {
    traffic.tick(now);
  }

  public void measure(RaftMeasurements by) {
    measurements = Objects.requireNonNull(by, "measurements");
  }

  /** True if the application receives measurements. */
  public boolean on() {
    return measurements != RaftMeasurements.NONE;
  }

  /** The time at which a write or a message begins, to be passed to {@link #written} or {@link #answered}. */
  public long begin() {
    return on() ? env.nanos() : UNTIMED;
  }

  /** Entries are durable. */
  public void written(List<LogEntry> entries, long began) {
    if (began != UNTIMED) {
      long nanos = env.nanos() - began;
      tell(to -> to.logWritten(entries.size(), EncodedEntryList.of(entries).bytes(), nanos));
    }
  }

  /** A member has answered a message with so many entries. */
  public void answered(String memberId, int entries, long began) {
    if (began != UNTIMED) {
      long nanos = env.nanos() - began;
      tell(to -> to.peerAnswered(memberId, entries, nanos));
    }
  }

  public void stateSize(long nodeBytes, long processBytes, long quotaBytes) {
    tell(to -> to.stateSize(nodeBytes, processBytes, quotaBytes));
  }

  /** Begins the span of a request, on the caller's thread. */
  public Env.Span span(RequestKind kind) {
    return env.span(OPERATIONS.get(kind.ordinal()), tags);
  }

  /**
   * Counts a request that begins on the node's thread. Returns what must receive its outcome, even an immediate
   * rejection, and passes it on to the caller.
   */
  public Completable<Buffer> observed(RequestKind kind, Completable<Buffer> caller) {
    boolean timed = traffic.count();
    if (!timed && !on()) {
      return caller;
    }
    if (timed) {
      traffic.advance(env.now());
    }
    boolean measured = on();
    long began = env.nanos();
    return (result, failure) -> {
      long nanos = env.nanos() - began;
      if (timed && failure == null) {
        traffic.took(nanos);
      }
      if (measured) {
        tell(to -> to.requestEnded(kind, failure == null ? Outcome.OK : outcome(failure), nanos));
      }
      caller.complete(result, failure);
    };
  }

  /** Reports the vitals after a turn; they are computed only if measurements are on. */
  public void turned(Supplier<NodeVitals> vitals) {
    if (on()) {
      NodeVitals now = vitals.get();
      tell(to -> to.turned(now));
    }
  }

  private static Outcome outcome(Throwable failure) {
    if (failure instanceof RejectedException) {
      return Outcome.REJECTED;
    }
    return failure instanceof UnknownOutcomeException ? Outcome.UNKNOWN : Outcome.FAILED;
  }

  /** An exception in the measurements must not affect the node: it switches them off. */
  public void tell(Consumer<RaftMeasurements> what) {
    Optional<Throwable> thrown = ExceptionSafeCalls.pass(what, measurements);
    if (thrown.isPresent()) {
      measurements = RaftMeasurements.NONE;
      lines.trouble("measurements are switched off: the RaftMeasurements object threw an exception", thrown.get());
    }
  }
}
