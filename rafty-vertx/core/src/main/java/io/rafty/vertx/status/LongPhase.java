package io.rafty.vertx.status;

import io.rafty.vertx.NodeVitals.SnapshotTransfer;
import io.rafty.vertx.conditions.HealthConditionKind;
import io.rafty.vertx.options.StateQuotaSizes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The work that keeps a server with a large state from serving for a while, and that ends without an operator. */
enum LongPhase {

  STARTING(HealthConditionKind.STARTING, "is starting"),
  RESTORING(HealthConditionKind.RESTORING_SNAPSHOT, "is getting its state from the leader's snapshot"),
  RECEIVING(HealthConditionKind.RECEIVING_SNAPSHOT, "is receiving the leader's snapshot"),
  REPLAYING(HealthConditionKind.REPLAYING_LOG, "is replaying its log"),
  INDEXING(HealthConditionKind.INDEX_BUILDING, "is building its indexes");

  /** The conditions by which a server reports that its work makes no progress. */
  private static final List<HealthConditionKind> STALLS =
    List.of(HealthConditionKind.CALL_OVERDUE, HealthConditionKind.CATCH_UP_STALLED);

  final HealthConditionKind kind;
  /** The words that follow the server's id in its summary. */
  final String summary;

  LongPhase(HealthConditionKind kind, String summary) {
    this.kind = kind;
    this.summary = summary;
  }

  /** The earliest phase that a server reports. A leader also knows that a server of an older release is receiving. */
  static Optional<LongPhase> of(Survey survey, String id) {
    return Stream.of(values()).filter(phase -> survey.reported(id, phase.kind).isPresent()
      || (phase == RECEIVING && !survey.isWitness(id) && survey.running(id).isPresent()
        && transfer(survey, id).isPresent())).findFirst();
  }

  /** The finding that says why a server makes no progress. */
  static Optional<ServerHealthFinding> stall(Survey survey, String id) {
    return survey.findings(id).stream().filter(finding -> STALLS.stream().anyMatch(finding::is)).findFirst();
  }

  /** Describes how far a server has come. Only the leader knows the size of the snapshot that it sends. */
  String progress(Survey survey, String id) {
    return transfer(survey, id).filter(any -> this == RECEIVING)
      .map(sent -> "receiving the leader's snapshot: " + StateQuotaSizes.mebibytes(sent.bytes()) + " of "
        + StateQuotaSizes.mebibytes(sent.ofBytes()))
      .or(() -> survey.reported(id, kind)).orElse("");
  }

  private static Optional<SnapshotTransfer> transfer(Survey survey, String id) {
    return survey.leader().stream().flatMap(leader -> leader.member().vitals().transfers().orElse(List.of()).stream())
      .filter(sent -> sent.peer().equals(id)).findFirst();
  }
}
