package io.rafty.vertx.scenario;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import java.time.Duration;
import java.util.Map;

/** A service whose reminders ring after a delay. Each command and each ring is an event. */
public final class Reminders {

  record Open(Map<Long, Long> deadlines) {
  }

  public record Event(long id, boolean rung, long due, long at) {
  }

  public record Remind(long millis) implements Command<Long> {
  }

  public record Ring(long id) implements Command<Void> {
  }

  public record Time() implements Query<Long> {
  }

  public record Waiting() implements Query<Integer> {
  }

  public static final Service<Open, Event> SERVICE = Service.create("reminders", Open.class, Event.class)
    .command(Remind.class, (open, remind, step) -> {
      long due = step.clusterMillis() + remind.millis();
      long id = step.newId();
      open.deadlines().put(id, due);
      step.schedule("r" + id, Duration.ofMillis(remind.millis()), new Ring(id));
      step.emit(new Event(id, false, due, step.clusterMillis()));
      return id;
    })
    .command(Ring.class, (open, ring, step) -> {
      if (!open.deadlines().containsKey(ring.id())) {
        throw new CommandFailedException("UNKNOWN", "there is no reminder " + ring.id());
      }
      step.emit(new Event(ring.id(), true, open.deadlines().remove(ring.id()), step.clusterMillis()));
      return null;
    })
    .query(Time.class, (open, time, now) -> now.clusterMillis())
    .query(Waiting.class, (open, waiting, now) -> open.deadlines().size());

  private Reminders() {
  }
}
