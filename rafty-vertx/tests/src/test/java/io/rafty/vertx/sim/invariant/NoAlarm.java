package io.rafty.vertx.sim.invariant;

import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import java.util.Optional;

/**
 * Checks that no server reports diverged replicas. With a deterministic state machine, such a report is a bug, whether
 * it is true or false.
 */
public final class NoAlarm implements Observer {

  private Optional<String> alarm = Optional.empty();

  @Override
  public void told(SimServer server, RaftEvent event) {
    if (alarm.isEmpty() && event instanceof RaftEvent.Diverged diverged) {
      alarm = Optional.of(server.id() + " reports that " + diverged.memberId() + " differs since " + diverged.index());
    }
  }

  /** Called at the end of a run, so that a more specific invariant can report the cause of a real divergence first. */
  public void check() {
    alarm.ifPresent(why -> {
      throw new Violation("equal replicas", why);
    });
  }
}
