package io.rafty.vertx.status;

import io.rafty.vertx.internal.health.ReportedCondition;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.memory.StateQuotaSizes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The work that keeps a server with a large state from serving for a while, and that ends without an operator. */
enum LongPhase {

  STARTING("is starting"),
  AWAITING_SNAPSHOT("is waiting for the leader's snapshot"),
  RESTORING("is getting its state from the leader's snapshot"),
  RECEIVING("is receiving the leader's snapshot"),
  REPLAYING("is replaying its log"),
  INDEXING("is building its indexes");

  /** The conditions by which a server reports that its work makes no progress. */
  private static final List<HealthConditionKind> STALLS =
    List.of(HealthConditionKind.CALL_OVERDUE, HealthConditionKind.CATCH_UP_STALLED);

  /** The words that follow the server's id in its summary. */
  final String summary;

  LongPhase(String summary) {
    this.summary = summary;
  }

  /** The earliest phase that a server is in. */
  static Optional<LongPhase> of(Survey survey, String id) {
    return Stream.of(values()).filter(phase -> phase.progress(survey, id).isPresent()).findFirst();
  }

  /** The finding that says why a server makes no progress. */
  static Optional<ReportedCondition> stall(Survey survey, String id) {
    return survey.findings(id).stream().filter(finding -> STALLS.stream().anyMatch(finding::is)).findFirst();
  }

  /** Describes how far a server has come; empty if the server is not in this phase. */
  Optional<String> progress(Survey survey, String id) {
    return switch (this) {
      case STARTING -> survey.reported(id, HealthConditionKind.STARTING);
      case AWAITING_SNAPSHOT -> survey.awaitedSnapshot(id).map("waiting while the leader is "::concat);
      case RESTORING -> survey.reported(id, HealthConditionKind.RESTORING_SNAPSHOT);
      case RECEIVING -> {
        Optional<String> own = survey.reported(id, HealthConditionKind.RECEIVING_SNAPSHOT);
        // a witness also gets copies that it does not wait for, and a receiver may not have seen a chunk yet
        boolean waits = own.isPresent() || (!survey.isWitness(id) && survey.runs(id));
        yield waits ? sentByLeader(survey, id).or(() -> own) : Optional.empty();
      }
      case REPLAYING -> survey.reported(id, HealthConditionKind.REPLAYING_LOG);
      case INDEXING -> survey.reported(id, HealthConditionKind.INDEX_BUILDING);
    };
  }

  /** Only the leader knows the size of the snapshot that it sends. */
  private static Optional<String> sentByLeader(Survey survey, String id) {
    return survey.leader().stream().flatMap(leader -> leader.transfers().stream())
      .filter(sent -> sent.peer().equals(id)).findFirst().map(sent -> "receiving the leader's snapshot: "
        + StateQuotaSizes.mebibytes(sent.bytes()) + " of " + StateQuotaSizes.mebibytes(sent.ofBytes()));
  }
}
