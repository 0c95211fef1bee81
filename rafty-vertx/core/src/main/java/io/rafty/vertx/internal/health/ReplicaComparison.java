package io.rafty.vertx.internal.health;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Finds the servers whose state has diverged. The leader is not the reference, since its own state may be wrong: a
 * server is reported if at least half of the voters differ from it. If too few voters have responded to decide that,
 * every server that differs from any other is reported. Witnesses have no state, so they do not count as voters here.
 */
public final class ReplicaComparison {

  private final NavigableMap<String, StateFingerprint> fingerprints;
  private final Configuration configuration;
  /**
   * For each server, the servers whose state differs from its state, each with the first entry at which the difference
   * is known.
   */
  private final NavigableMap<String, Map<String, Long>> differences = new TreeMap<>();

  /** Compares the fingerprints of members, by their ids. */
  public ReplicaComparison(Map<String, StateFingerprint> fingerprints, Configuration configuration) {
    this.fingerprints = new TreeMap<>(fingerprints);
    this.fingerprints.keySet().removeIf(id -> configuration.member(id).isEmpty());
    this.configuration = configuration;
    this.fingerprints.forEach((id, mine) -> this.fingerprints.headMap(id).forEach((other, theirs) ->
      mine.differsAt(theirs).ifPresent(index -> {
        differences.computeIfAbsent(id, first -> new TreeMap<>()).put(other, index);
        differences.computeIfAbsent(other, first -> new TreeMap<>()).put(id, index);
      })));
  }

  /** The servers that differ, each with the first entry after which this is known. */
  public NavigableMap<String, Long> diverged() {
    boolean decided = differences.keySet().stream().anyMatch(this::lacksMajority);
    NavigableMap<String, Long> named = new TreeMap<>();
    differences.forEach((id, others) -> {
      if (!decided || lacksMajority(id)) {
        named.put(id, Collections.min(others.values()));
      }
    });
    return named;
  }

  /** True if the servers that have not diverged are a majority, so that their state should be kept. */
  public boolean hasMajority() {
    return differences.keySet().stream().anyMatch(this::lacksMajority)
      && isMajority(Predicate.not(diverged()::containsKey));
  }

  private boolean lacksMajority(String id) {
    return !isMajority(voter -> !differ(id, voter));
  }

  private boolean differ(String one, String other) {
    return differences.getOrDefault(one, Map.of()).containsKey(other);
  }

  private boolean isMajority(Predicate<String> holds) {
    return isMajorityOf(configuration.voters(), holds)
      && (!configuration.joint() || isMajorityOf(configuration.outgoingVoters(), holds));
  }

  private boolean isMajorityOf(List<String> voters, Predicate<String> holds) {
    List<String> replicas =
      voters.stream().filter(id -> !configuration.member(id).orElseThrow().role().witnesses()).toList();
    return replicas.stream().filter(holds).count() >= Quorum.majority(replicas.size());
  }

  /**
   * Returns an entry at which a majority of the voters has one state, and this server has another. That stops the
   * server, so it takes proof: for {@link #hasMajority}, it is enough that no difference is known between the others.
   * A server that only needs a newer version is on neither side.
   *
   * @param counts selects the servers that may be part of the majority
   */
  public OptionalLong outvotedAt(String id, Predicate<String> counts) {
    if (needsNewerVersion(id).isPresent()) {
      return OptionalLong.empty();
    }
    List<String> opponents = fingerprints.keySet().stream().filter(other -> differ(id, other) && counts.test(other)
      && configuration.isVoter(other) && needsNewerVersion(other).isEmpty()).toList();
    return opponents.stream()
      .map(first -> opponents.stream()
        .filter(other -> !differ(first, other) && differsFromAllAt(id, List.of(first, other)).isPresent()).toList())
      .filter(side -> isMajority(side::contains))
      .filter(side -> side.stream().noneMatch(one -> side.stream().anyMatch(other -> differ(one, other))))
      .flatMapToLong(side -> differsFromAllAt(id, side).stream()).min();
  }

  private OptionalLong differsFromAllAt(String id, List<String> others) {
    return Objects.requireNonNull(fingerprints.get(id))
      .differsFromAllAt(others.stream().map(other -> Objects.requireNonNull(fingerprints.get(other))).toList());
  }

  /**
   * Returns the entry for a new {@link DivergedStateMarker}, if the server has diverged and its current marker does not
   * show that yet.
   */
  public OptionalLong entryForNewLabel(String id) {
    StateFingerprint mine = fingerprints.get(id);
    if (mine == null || !lacksMajority(id)) {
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
