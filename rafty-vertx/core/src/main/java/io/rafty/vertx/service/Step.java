package io.rafty.vertx.service;

import io.rafty.vertx.StateMachine;
import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.Shape;
import io.rafty.vertx.service.json.UnknownKindException;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What a command knows and can do besides changing the state. It is valid only during the call. If the
 * command fails, it has emitted, scheduled and cancelled nothing.
 *
 * @param <E> the type of the events
 */
public final class Step<E> {

  /** Longer than the cluster time can count. */
  private static final Duration MAX_DELAY = Duration.ofMillis(1L << 48);

  private final Service<?, E> service;
  private final ServiceLedger ledger;
  private final long leastDelay;
  private final List<LedgerEffect> effects = new ArrayList<>();
  private boolean ended;

  /** What a scheduled command schedules is never due at once, so that the due commands have an end. */
  Step(Service<?, E> service, ServiceLedger ledger, boolean scheduled) {
    this.service = service;
    this.ledger = ledger;
    this.leastDelay = scheduled ? 1 : 0;
  }

  /** An id that this service has never given: 1, 2, 3 and so on. A retry of the command gets its first result. */
  public long newId() {
    requireRunning();
    return ledger.newId();
  }

  /** The cluster time: see {@link StateMachine#apply(long, long, Buffer)}. */
  public long clusterMillis() {
    return ledger.time();
  }

  /** The version that all members have reached. Ask for it before doing anything that older versions do not. */
  public int version() {
    return ledger.version();
  }

  /** Adds an event, as it is now, to those that {@link ServiceNode#changes} streams. */
  public void emit(E event) {
    stored(service.eventOutput().shape(), Objects.requireNonNull(event, "event"), Shape.Use.OUTPUT)
      .ifPresent(json -> add(new LedgerEffect.Emit(json)));
  }

  /**
   * Applies a command once, when so much cluster time has passed, and before any command that comes later. It replaces
   * the one that is scheduled under that key. Its result or refusal goes to nobody.
   *
   * @return false if nothing is scheduled or replaced, because not all members know the command yet: see {@link Since}
   */
  public boolean schedule(String key, Duration delay, Command<?> command) {
    Objects.requireNonNull(key, "key");
    Optional<String> json = stored(service.commandShape(), command, Shape.Use.REQUEST);
    long millis = delay.isNegative() ? 0 : (delay.compareTo(MAX_DELAY) < 0 ? delay : MAX_DELAY).toMillis();
    long due = clusterMillis() + Math.max(leastDelay, millis);
    json.ifPresent(text -> add(new LedgerEffect.Schedule(key, due, text)));
    return json.isPresent();
  }

  /** Forgets the command that is scheduled under that key, if there is one. */
  public void cancel(String key) {
    Objects.requireNonNull(key, "key");
    add(new LedgerEffect.Cancel(key));
  }

  /** Empty for a value that an older member could not have made. */
  private Optional<String> stored(Shape shape, Object value, Shape.Use use) {
    try {
      return Optional.of(Json.encodeText(shape, value, new Shape.Rules(version(), use)));
    } catch (UnknownKindException tooNew) {
      return Optional.empty();
    }
  }

  private void add(LedgerEffect effect) {
    requireRunning();
    effects.add(effect);
  }

  private void requireRunning() {
    if (ended) {
      throw new IllegalStateException("this Step belongs to a command that has ended: use it only within the handler");
    }
  }

  /** Makes this step invalid. */
  void end() {
    ended = true;
  }

  List<LedgerEffect> effects() {
    return effects;
  }
}
