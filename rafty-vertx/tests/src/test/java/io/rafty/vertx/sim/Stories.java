package io.rafty.vertx.sim;

import io.rafty.vertx.testkit.internal.StoryEvent;
import io.rafty.vertx.testkit.internal.World;
import java.util.List;
import java.util.stream.Collectors;

/** Formats the events of a run as text. */
public final class Stories {

  private Stories() {
  }

  /** Returns the last lines of the run's events, leaving out commits. */
  public static String last(int lines, World world) {
    List<StoryEvent> told = world.story().stream().filter(event -> event.kind() != StoryEvent.Kind.COMMIT).toList();
    return told.subList(Math.max(0, told.size() - lines), told.size()).stream().map(StoryEvent::toString)
      .collect(Collectors.joining("\n"));
  }
}
