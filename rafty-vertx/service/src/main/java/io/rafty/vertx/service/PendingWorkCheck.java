package io.rafty.vertx.service;

import io.rafty.vertx.internal.spi.UnreadableEventException;
import io.rafty.vertx.service.internal.json.InvalidInputException;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.RereadException;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.UnknownJsonNameException;
import io.rafty.vertx.service.internal.json.ValueHooks;
import io.rafty.vertx.service.internal.loop.UnreadableData;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Searches for timers and unhandled events that this code cannot read, so that they are reported long before they are
 * needed. The search pauses at the first such timer or event, and continues once it is gone.
 */
final class PendingWorkCheck {

  private record UnreadableTimer(String key, ServiceMetadata.Timer timer, RuntimeException report) {
  }

  private final Service<?, ?> service;
  private final ServiceMetadata metadata;
  private final EventConsumerTracker<?> consumers;

  private Optional<UnreadableTimer> unreadableTimer = Optional.empty();
  private @Nullable String lastCheckedTimer;
  private boolean timersChecked;
  private Optional<RuntimeException> unreadableEvent = Optional.empty();
  private long lastCheckedEvent;
  /**
   * The last event that existed when the search began, or -1 before that. Later events are checked only when they are
   * delivered to a consumer.
   */
  private long lastEventToCheck = -1;

  PendingWorkCheck(Service<?, ?> service, ServiceMetadata metadata, EventConsumerTracker<?> consumers) {
    this.service = service;
    this.metadata = metadata;
    this.consumers = consumers;
  }

  /**
   * Describes why decoding failed. Only the library's own exception messages are shown, because any other message may
   * contain the application's data.
   */
  static String whyUnreadable(Throwable failure) {
    return failure instanceof UnknownJsonNameException || failure instanceof RereadException
      || failure instanceof InvalidInputException ? String.valueOf(failure.getMessage())
      : "a field has another type (" + failure.getClass().getName() + ")";
  }

  /** Decodes the command of a timer. If that fails, the timer is reported, and the result is empty. */
  Optional<Command<?>> decodeTimer(String key, ServiceMetadata.Timer timer) {
    try {
      return Optional.of((Command<?>) Objects.requireNonNull(Json.decode(service.commandSerializer(),
        Buffer.buffer(timer.command()),
        new TypeSerializer.Rules(metadata.version(), TypeSerializer.Use.REQUEST).with(ValueHooks.LOSSLESS))));
    } catch (RuntimeException e) {
      if (unreadableTimer.isEmpty()) {
        unreadableTimer = Optional.of(new UnreadableTimer(key, timer, new IllegalStateException("the timer '"
          + MessageText.shown(key) + "' is kept, but cannot run: " + whyUnreadable(e) + ". Deploy code"
          + " that reads its command, or cancel it", e)));
      }
      return Optional.empty();
    }
  }

  UnreadableData search(BooleanSupplier hasTime) {
    if (unreadableTimer.filter(found -> !metadata.timer(found.key).equals(Optional.of(found.timer))).isPresent()) {
      // a due timer may have been reported before the search reached it, so an unfinished search keeps its position
      lastCheckedTimer = timersChecked ? null : lastCheckedTimer;
      timersChecked = false;
      unreadableTimer = Optional.empty();
    }
    while (!timersChecked && unreadableTimer.isEmpty() && hasTime.getAsBoolean()) {
      Optional<Map.Entry<String, ServiceMetadata.Timer>> next = metadata.timerAfter(lastCheckedTimer);
      next.ifPresent(timer -> decodeTimer(timer.getKey(), timer.getValue()));
      timersChecked = next.isEmpty();
      lastCheckedTimer = next.map(Map.Entry::getKey).orElse(null);
    }
    boolean eventsChecked = searchEvents(hasTime);
    return new UnreadableData(unreadableTimer.map(UnreadableTimer::report).or(() -> unreadableEvent),
      eventsChecked && (timersChecked || unreadableTimer.isPresent()));
  }

  private boolean searchEvents(BooleanSupplier hasTime) {
    lastEventToCheck = lastEventToCheck < 0 ? metadata.lastChange() : lastEventToCheck;
    long handled = service.consumers().keySet().stream()
      .mapToLong(name -> metadata.positions().consumers().getOrDefault(name, Long.MAX_VALUE)).min()
      .orElse(Long.MAX_VALUE);
    if (handled >= lastCheckedEvent) {
      lastCheckedEvent = Math.min(handled, lastEventToCheck);
      unreadableEvent = Optional.empty();
    }
    while (unreadableEvent.isEmpty() && lastCheckedEvent < lastEventToCheck && hasTime.getAsBoolean()) {
      try {
        consumers.decode(metadata.event(++lastCheckedEvent));
      } catch (UnreadableEventException e) {
        unreadableEvent = Optional.of(new IllegalStateException("event " + lastCheckedEvent + " is kept, but no"
          + " consumer can get it: " + e.getMessage() + ". Deploy code that reads it", e.getCause()));
      }
    }
    return unreadableEvent.isPresent() || lastCheckedEvent >= lastEventToCheck;
  }
}
