package io.rafty.vertx.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a service stored beside its collections when a round of the option {@code eraseWithin} began. All of it may
 * contain deleted data, and should be gone when the next round begins.
 *
 * @param lastEvent the number of the last event
 * @param time the cluster time, by which the earlier timers were due
 * @param migration the version of the running migration or backfill, whose position contains keys; 0 if there was none
 */
record ErasureRound(long lastEvent, long time, int migration) {

  static final ErasureRound NONE = new ErasureRound(0, Long.MIN_VALUE, 0);

  static ErasureRound begin(ServiceMetadata metadata) {
    return new ErasureRound(metadata.lastChange(), metadata.time(),
      metadata.positions().running().map(BackgroundProgress.Migration::version).orElse(0));
  }

  /** Says what the service still stores of this round. The text names no key, because a key may be deleted data. */
  Optional<String> remains(String service, ServiceMetadata metadata) {
    List<String> causes = new ArrayList<>();
    BackgroundProgress positions = metadata.positions();
    List<String> consumers = positions.consumers().entrySet().stream()
      .filter(position -> position.getValue() < lastEvent).map(Map.Entry::getKey).toList();
    if (!consumers.isEmpty()) {
      causes.add("the consumers " + consumers + " of '" + service + "' still need old events: see 'rafty consumers'");
    }
    if (positions.running().filter(running -> running.version() == migration).isPresent()) {
      causes.add("the " + (positions.isBackfilling() ? "backfill" : "migration") + " of '" + service + "' to version "
        + migration + " has not ended, and its position contains keys of its collection: see the leader's conditions");
    }
    if (metadata.timerQueue().hasDue(time)) {
      causes.add("timers of '" + service + "' are overdue, and keep their keys and commands: see the leader's"
        + " conditions");
    }
    return causes.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", causes));
  }
}
