package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.peers.SecondClusterException;
import io.rafty.vertx.internal.session.DatabaseLostEntriesException;
import io.rafty.vertx.internal.util.Failures;
import java.util.List;
import java.util.Optional;

/**
 * Why a server should quarantine its data.
 *
 * @param what      what is wrong, without advice
 * @param clusterId the cluster to join; empty to use the cluster id in the files
 * @param addresses servers of that cluster, besides the peers
 * @param hasState  true if the state machine may have been given commands or a snapshot
 */
public record RepairReason(Cause cause, String what, String clusterId, List<String> addresses, boolean hasState) {

  /** The reasons for a repair, with their subjects in the condition {@code repaired}. */
  public enum Cause {
    DAMAGE(HealthConditionKind.FOR_DAMAGE), DATABASE_BEHIND("database-behind"), SECOND_CLUSTER("second-cluster"),
    OUTDATED_COPY("outdated-copy"), OPERATOR(HealthConditionKind.BY_OPERATOR);

    final String subject;

    Cause(String subject) {
      this.subject = subject;
    }
  }

  /**
   * Returns the reason for a repair that a failure implies; empty if a new copy of the data would not fix the failure.
   */
  public static Optional<RepairReason> of(Throwable failure, boolean hasState) {
    return Failures.causes(failure).flatMap(cause -> itself(cause, hasState).stream()).findFirst();
  }

  private static Optional<RepairReason> itself(Throwable cause, boolean hasState) {
    if (cause instanceof SecondClusterException second) {
      return Optional.of(new RepairReason(Cause.SECOND_CLUSTER, what(cause), second.clusterId(),
        List.of(second.address()), second.hasState()));
    }
    return cause instanceof CorruptLogException || cause instanceof DatabaseLostEntriesException
      ? Optional.of(new RepairReason(cause instanceof CorruptLogException ? Cause.DAMAGE : Cause.DATABASE_BEHIND,
        what(cause), "", List.of(), hasState)) : Optional.empty();
  }

  /** The description of the problem, without the advice that the exception's message contains. */
  static String what(Throwable cause) {
    if (cause instanceof CorruptLogException damage) {
      return (damage.file().isEmpty() ? "" : "file " + damage.file() + ", offset " + damage.offset() + ": ")
        + damage.what();
    }
    return String.valueOf(cause.getMessage()).split(": ", 2)[0];
  }
}
