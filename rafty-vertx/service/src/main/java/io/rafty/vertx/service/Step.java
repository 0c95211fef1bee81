package io.rafty.vertx.service;

import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.UnknownJsonNameException;
import io.rafty.vertx.service.internal.json.UnreachedVersionException;
import io.rafty.vertx.service.internal.json.ValueHooks;
import io.rafty.vertx.service.internal.state.CollectionAccessBlocker;
import io.rafty.vertx.service.internal.state.StatementLimit;
import io.rafty.vertx.service.internal.state.UnstorableException;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Gives the handler of a command access to ids, the cluster time, events and scheduled commands. A step is valid only
 * while the handler runs. If the command fails, no event is emitted, and nothing is scheduled or cancelled.
 *
 * @param <E> the type of the events
 */
public final class Step<E> {

  /** Longer delays are shortened to this delay of about 9,000 years, so that the due time cannot overflow. */
  private static final Duration MAX_DELAY = Duration.ofMillis(1L << 48);
  private static final long EFFECT_OVERHEAD_BYTES = 100;

  private final Service<?, E> service;
  private final ServiceMetadata metadata;
  private final boolean scheduled;
  private final List<ServiceMetadataChange> effects;
  /** The time and memory limit of the handler. */
  private final StatementLimit limit;
  private final CollectionAccessBlocker locks;
  private long eventBytes;
  private boolean ended;
  /** Why the first event or timer could not be stored yet. It is thrown later, so that no handler can catch it. */
  private @Nullable UnreachedVersionException unreached;

  /**
   * Creates a step. If {@code scheduled} is true, the commands that this step schedules are due after at least 1 ms.
   * This prevents an endless loop of scheduled commands.
   */
  Step(Service<?, E> service, ServiceMetadata metadata, boolean scheduled, StatementLimit limit,
       CollectionAccessBlocker locks, List<ServiceMetadataChange> effects) {
    this.effects = effects;
    this.limit = limit;
    this.locks = locks;
    this.service = service;
    this.metadata = metadata;
    this.scheduled = scheduled;
  }

  /** True if the handler runs for a timer, and not for a caller. */
  boolean isScheduled() {
    return scheduled;
  }

  /**
   * Returns a new id, which is unique in this service: 1, 2, 3 and so on. A retry of the command returns the result of
   * its first execution. After a restore or a recovery, ids jump to 16 digits so that none is repeated. They are still
   * exact in JavaScript, but never cast one to an {@code int}.
   */
  public long newId() {
    requireRunning();
    return metadata.newId();
  }

  /** The cluster time: see {@link StateMachine#apply(long, long, Buffer)}. */
  public long clusterMillis() {
    return metadata.time();
  }

  /** The version that all members have reached. Check it before you do anything that older versions do not do. */
  public int version() {
    return metadata.version();
  }

  /**
   * Emits an event, which {@link ServiceNode#changes} streams. Later changes to the object have no effect.
   *
   * @throws IllegalArgumentException if the event would change when it is written as JSON and read back. The command
   *   then fails
   */
  public void emit(E event) {
    stored(service.eventOutput().serializer(), Objects.requireNonNull(event, "event"), TypeSerializer.Use.OUTPUT)
      .ifPresent(json -> {
        add(new ServiceMetadataChange.Emit(json));
        eventBytes += ServiceMetadata.weight(json);
      });
  }

  /**
   * Schedules a command. It is applied once, after {@code delay} has passed in cluster time, and before any command
   * that arrives later. It replaces any command that is scheduled under the same key. Its result or rejection is
   * discarded. The delay is rounded up to whole milliseconds.
   *
   * <p>If its handler fails with anything but a {@code CommandFailedException}, the timer is kept. Each new leader
   * tries it once, and again when a version is reached or a migration ends. After a timeout, a server tries it only
   * once after each start. The command may therefore run after later commands, so it must identify what it ends.
   *
   * @return always true
   */
  public boolean schedule(String key, Duration delay, Command<?> command) {
    Objects.requireNonNull(key, "key");
    Optional<String> json = stored(service.commandSerializer(), command, TypeSerializer.Use.REQUEST);
    long due = clusterMillis() + Math.max(scheduled ? 1 : 0, wholeMillis(delay));
    json.ifPresent(text -> add(new ServiceMetadataChange.Schedule(key, due, text)));
    return true;
  }

  /** Rounds up, so that a timer never runs early. */
  private static long wholeMillis(Duration delay) {
    Duration limited = delay.isNegative() ? Duration.ZERO : delay.compareTo(MAX_DELAY) < 0 ? delay : MAX_DELAY;
    return limited.plusNanos(999_999).toMillis();
  }

  /** Cancels the command that is scheduled under this key, if there is one. */
  public void cancel(String key) {
    Objects.requireNonNull(key, "key");
    add(new ServiceMetadataChange.Cancel(key));
  }

  /** Encodes a value. Returns empty if it needs a version that is not reached, which rejects the command. */
  private Optional<String> stored(TypeSerializer serializer, Object value, TypeSerializer.Use use) {
    return locks.passingOn(() -> encode(serializer, value, use));
  }

  /** Encodes the result of the handler. */
  Buffer result(TypeSerializer serializer, @Nullable Object value) {
    return locks.passingOn(() -> Json.encode(serializer, value, TypeSerializer.Rules.LENIENT));
  }

  private Optional<String> encode(TypeSerializer serializer, Object value, TypeSerializer.Use use) {
    TypeSerializer.Rules rules = new TypeSerializer.Rules(version(), use, TypeSerializer.View.STORED, null,
      ValueHooks.UNCHANGED);
    String what = use == TypeSerializer.Use.OUTPUT ? "the event " : "the scheduled command ";
    String json;
    try {
      json = Json.encodeText(serializer, value, rules);
    } catch (UnknownJsonNameException tooNew) {
      return rejectLater(tooNew.asUnreachedVersion().orElseThrow(() -> tooNew));
    } catch (UnreachedVersionException tooNew) {
      return rejectLater(tooNew);
    }
    // check now that the JSON can be read back, because it is too late to fail the command when the JSON is used
    try {
      if (!ExceptionSafeCalls.value(() -> serializer.isUnchangedByJson(value, version()), false)) {
        Json.decode(serializer, Buffer.buffer(json), rules);
      }
    } catch (RuntimeException e) {
      throw UnstorableException.naming(what + value.getClass().getSimpleName(), e);
    }
    limit.allocating(json.length());
    return Optional.of(json);
  }

  private Optional<String> rejectLater(UnreachedVersionException why) {
    unreached = unreached == null ? why : unreached;
    return Optional.empty();
  }

  /** Throws if an event or a timer of the handler that has returned needs a version that is not reached. */
  void requireStored() {
    if (unreached != null) {
      throw unreached;
    }
  }

  private void add(ServiceMetadataChange effect) {
    requireRunning();
    limit.allocating(EFFECT_OVERHEAD_BYTES);
    effects.add(effect);
  }

  private void requireRunning() {
    if (ended) {
      throw new IllegalStateException("this Step belongs to a command that has ended: use it only within the handler");
    }
    limit.count();
  }

  /** Invalidates this step. */
  void end() {
    ended = true;
  }

  /** The total weight of the events that this step has emitted. */
  long eventBytes() {
    return eventBytes;
  }
}
