package io.rafty.vertx.internal.health.conditions;

import io.rafty.vertx.NodeCondition;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How well a server could serve as the leader, the best case first. It follows from the server's conditions, so its
 * leader, other members and the command line all come to the same result.
 *
 * <p>A follower reports it in every acknowledgement, in the upper half of the field whose lower half is the apply
 * delay.
 */
public enum LeaderFitness {

  /** The server could serve all requests. */
  FIT(0),
  /**
   * The server's code has a version that is not reached, but no command has needed that version yet. A leader counts
   * such a server as {@link #FIT} or as {@link #AWAITS_VERSION}: see {@code FollowerHealth.fitness}.
   */
  AHEAD(3),
  /** The server would reject some commands until the version of its code is reached. */
  AWAITS_VERSION(4),
  /** The server would reject some requests until its state machine has finished preparing itself. */
  PREPARING(1),
  /** The server would hand the leadership over at once, even to a voter that is preparing. */
  HANDS_OVER(2);

  private static final List<LeaderFitness> ALL = List.of(values());
  private static final Set<String> UNABLE_TO_LEAD = Stream.of(HealthConditionKind.STOPPED,
    HealthConditionKind.DISK_STALLED, HealthConditionKind.STATE_MACHINE_FAILED, HealthConditionKind.OUTVOTED,
    HealthConditionKind.RESTORING_SNAPSHOT, HealthConditionKind.SCHEMA_CHANGED)
    .map(HealthConditionKind::stableName).collect(Collectors.toSet());

  private final long code;

  LeaderFitness(long code) {
    this.code = code;
  }

  /** The fitness of a server with these conditions, apart from the version of its code. */
  public static LeaderFitness of(List<NodeCondition> conditions) {
    LeaderFitness fitness = FIT;
    // a node calls this in its turns, so it allocates nothing
    for (int i = 0; i < conditions.size(); i++) {
      if (UNABLE_TO_LEAD.contains(conditions.get(i).kind())) {
        return HANDS_OVER;
      } else if (HealthConditionKind.INDEX_BUILDING.is(conditions.get(i))) {
        fitness = PREPARING;
      }
    }
    return fitness;
  }

  /** True if the server may get the leadership from a leader that could keep it. */
  public boolean isReady() {
    return PREPARING.isWorseThan(this);
  }

  /** True if the server may get the leadership from a leader that must give it up. */
  public boolean keepsLeadership() {
    return this != HANDS_OVER;
  }

  public boolean isWorseThan(LeaderFitness other) {
    return compareTo(other) > 0;
  }

  /** The value of {@code conflictIndex} in an acknowledgement. */
  public long encodeWith(long applyDelay) {
    return (code << Integer.SIZE) | Math.min(applyDelay, Integer.MAX_VALUE);
  }

  /** Reads that value. A code that this release does not know counts as the worst case. */
  public static LeaderFitness decode(long field) {
    long code = field >>> Integer.SIZE;
    for (int i = 0; i < ALL.size(); i++) {
      if (ALL.get(i).code == code) {
        return ALL.get(i);
      }
    }
    return HANDS_OVER;
  }
}
