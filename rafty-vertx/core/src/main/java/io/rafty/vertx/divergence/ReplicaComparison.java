package io.rafty.vertx.divergence;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.quorum.Quorum;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the servers whose state has diverged. The leader is not the reference, since its own state may be wrong: a
 * server is reported if at least half of all replicas differ from it. If too few replicas have responded to decide
 * that, every server that differs from any other is reported.
 */
public final class ReplicaComparison {

  private final SortedMap<String, StateFingerprint> fingerprints;
  private final int replicas;
  /**
   * For each server, the servers whose state differs from its state, each with the first entry at which the difference
   * is known.
   */
  private final SortedMap<String, Map<String, Long>> differences = new TreeMap<>();

  private ReplicaComparison(Map<String, StateFingerprint> fingerprints, Configuration configuration) {
    this.fingerprints = new TreeMap<>(fingerprints);
    this.fingerprints.keySet().removeIf(id -> configuration.member(id).isEmpty());
    this.replicas = (int) configuration.everybody().stream().filter(member -> !member.role().witnesses()).count();
    this.fingerprints.forEach((id, mine) -> this.fingerprints.headMap(id).forEach((other, theirs) ->
      mine.differsAt(theirs).ifPresent(index -> {
        differences.computeIfAbsent(id, first -> new TreeMap<>()).put(other, index);
        differences.computeIfAbsent(other, first -> new TreeMap<>()).put(id, index);
      })));
  }

  /** Compares the fingerprints of members, by their ids. */
  public static ReplicaComparison of(Map<String, StateFingerprint> fingerprints, Configuration configuration) {
    return new ReplicaComparison(fingerprints, configuration);
  }

  /** The servers that differ, each with the first entry after which this is known. */
  public SortedMap<String, Long> diverged() {
    boolean decided = differences.keySet().stream().anyMatch(this::outvoted);
    SortedMap<String, Long> named = new TreeMap<>();
    differences.forEach((id, others) -> {
      if (!decided || outvoted(id)) {
        named.put(id, Collections.min(others.values()));
      }
    });
    return named;
  }

  /** True if the servers that have not diverged are a majority, so that their state should be kept. */
  public boolean hasMajority() {
    return differences.keySet().stream().anyMatch(this::outvoted)
      && replicas - diverged().size() >= Quorum.majority(replicas);
  }

  private boolean outvoted(String id) {
    return replicas - differences.getOrDefault(id, Map.of()).size() < Quorum.majority(replicas);
  }

  /**
   * Returns the entry for a new {@link DivergedStateMarker}, if the server has diverged and its current marker does not
   * show that yet.
   */
  public OptionalLong entryForNewLabel(String id) {
    StateFingerprint mine = fingerprints.get(id);
    if (mine == null || !outvoted(id)) {
      return OptionalLong.empty();
    }
    Map<String, Long> others = differences.getOrDefault(id, Map.of());
    return fingerprints.entrySet().stream().filter(other -> other.getValue().label().equals(mine.label()))
      .mapToLong(other -> others.getOrDefault(other.getKey(), 0L)).filter(index -> index > 0).min();
  }

  /** An entry that the server has rejected as unreadable, although another server could decode it. */
  public OptionalLong needsNewerVersion(String id) {
    StateFingerprint mine = fingerprints.get(id);
    return mine == null || mine.refused().unreadable().isEmpty() ? OptionalLong.empty()
      : fingerprints.values().stream().flatMapToLong(other -> mine.outdatedAt(other).stream()).min();
  }
}
