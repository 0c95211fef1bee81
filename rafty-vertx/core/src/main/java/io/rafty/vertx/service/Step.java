package io.rafty.vertx.service;

import io.rafty.vertx.StateMachine;
import io.rafty.vertx.service.json.Choice;
import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.Shape;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * What a command knows and can do besides changing the state. It is the same on every server, and is valid only during
 * the call. If the command is refused, it has emitted, scheduled and cancelled nothing.
 *
 * @param <E> the type of the events
 */
public final class Step<E> {

  /** Longer than the cluster time can count. */
  private static final Duration FOR_EVER = Duration.ofMillis(1L << 48);

  private final Service<?, E> service;
  private final Ledger ledger;
  private final long index;
  private final List<Runnable> effects = new ArrayList<>();

  Step(Service<?, E> service, Ledger ledger, long index) {
    this.service = service;
    this.ledger = ledger;
    this.index = index;
  }

  /**
   * The position of the command in the log: an id that a retry does not change. A scheduled command shares it with the
   * entry that has brought its time.
   */
  public long index() {
    return index;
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
    Shape shape = service.eventShape();
    if (!(shape instanceof Choice kinds) || kinds.since(event) <= version()) {
      String json = stored(shape, Objects.requireNonNull(event, "event"), false);
      effects.add(() -> ledger.emit(json, service.keptBytes()));
    }
  }

  /**
   * Applies a command once, when so much cluster time has passed, and before any command that comes later. It replaces
   * the one that is scheduled under that key. Its result or refusal goes to nobody.
   */
  public void schedule(String key, Duration delay, Command<?> command) {
    Objects.requireNonNull(key, "key");
    if (service.commandShape().since(command) <= version()) {
      String json = stored(service.commandShape(), command, true);
      long millis = delay.isNegative() ? 0 : (delay.compareTo(FOR_EVER) < 0 ? delay : FOR_EVER).toMillis();
      effects.add(() -> ledger.schedule(key, clusterMillis() + millis, json));
    }
  }

  /** Forgets the command that is scheduled under that key, if there is one. */
  public void cancel(String key) {
    Objects.requireNonNull(key, "key");
    effects.add(() -> ledger.cancel(key));
  }

  private String stored(Shape shape, Object value, boolean strict) {
    return Json.encode(shape, value, new Shape.Rules(version(), strict)).toString();
  }

  void commit() {
    effects.forEach(Runnable::run);
  }
}
