package io.rafty.vertx.node.repair;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.conditions.ConditionKind;
import io.rafty.vertx.node.peers.SecondClusterException;
import io.rafty.vertx.session.DatabaseBehindException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a server should set its data aside.
 *
 * @param what      what is wrong, without advice
 * @param clusterId the cluster to join; empty for the one that the files name
 * @param addresses servers of that cluster, besides the peers
 * @param hasState  true if the state machine may have been given commands or a snapshot
 */
public record RepairReason(Cause cause, String what, String clusterId, List<String> addresses, boolean hasState) {

  /** The reasons for a repair, with their subjects in the condition {@code repaired}. */
  public enum Cause {
    DAMAGE("damage"), DATABASE_BEHIND("database-behind"), SECOND_CLUSTER("second-cluster"),
    OUTDATED_COPY("outdated-copy"), OPERATOR(ConditionKind.BY_OPERATOR);

    final String subject;

    Cause(String subject) {
      this.subject = subject;
    }
  }

  /** A state machine may pass a failure on as a cause of its own, and causes may form a circle. */
  private static final int MAX_CAUSE_DEPTH = 16;

  /** The bad copy behind a failure; empty if a new copy of the data would not cure that. */
  public static Optional<RepairReason> of(Throwable failure, boolean hasState) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSE_DEPTH)
      .flatMap(cause -> itself(cause, hasState).stream()).findFirst();
  }

  private static Optional<RepairReason> itself(Throwable cause, boolean hasState) {
    if (cause instanceof SecondClusterException second) {
      return Optional.of(new RepairReason(Cause.SECOND_CLUSTER, what(cause), second.clusterId(),
        List.of(second.address()), second.hasState()));
    }
    return cause instanceof CorruptLogException || cause instanceof DatabaseBehindException
      ? Optional.of(new RepairReason(cause instanceof CorruptLogException ? Cause.DAMAGE : Cause.DATABASE_BEHIND,
        what(cause), "", List.of(), hasState)) : Optional.empty();
  }

  /** What is wrong, without the advice for a person that the message has. */
  static String what(Throwable cause) {
    if (cause instanceof CorruptLogException damage) {
      return (damage.file().isEmpty() ? "" : "file " + damage.file() + ", offset " + damage.offset() + ": ")
        + damage.what();
    }
    return String.valueOf(cause.getMessage()).split(": ", 2)[0];
  }
}
