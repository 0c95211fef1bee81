package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Veto;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.Set;

/** The work of state machines beyond their commands, as one feature of the node. Called on the node's thread. */
public interface StateMachineParticipant extends NodeLoopParticipant {

  /** Whether a leader must ask the members for their schemas or formats, although all versions are reached. */
  enum SurveyNeed {
    NONE,
    IN_BACKGROUND,
    /** The leader must accept no command until the result is applied. */
    BEFORE_COMMANDS
  }

  @Override
  default void turn(Ready ready) {
  }

  /** How well the versions of the services would let this server lead. */
  default LeaderFitness versionFitness() {
    return LeaderFitness.FIT;
  }

  /** Called on a leader before the first handler of a batch runs. */
  default void beforeBatch(long now) {
  }

  /** Called if a handler has thrown an unexpected exception: when its entry is applied, or at once for a timer. */
  default void handlerFailed(CommandHandlerOutcome.Bug bug) {
  }

  /** Called after a batch of entries was applied, or a snapshot was restored. */
  default void applied() {
  }

  /**
   * Called once after the start and after each restore, when the state has every entry that was committed before. This
   * may happen between two entries of a batch.
   */
  default void caughtUp() {
  }

  /** Called at each tick at which no command is being applied. */
  default void tickBetweenCommands(long now) {
  }

  /** Adds the reasons for which the schemas forbid a snapshot now. */
  default void addVetoes(Set<Veto> vetoes) {
  }

  /** The message for callers that request a snapshot, if {@link Veto#SCHEMA_BLOCKS_ROLLBACK} is not about to end. */
  default Optional<String> lastingSchemaObstacle() {
    return Optional.empty();
  }

  /** The ids of this code's schemas. A digest depends on them, so digests are compared only if the ids are equal. */
  default String schemaIds() {
    return "";
  }

  /** The part of this node's report that the participants of other members read. */
  default MemberReport.Services reportPart() {
    return MemberReport.Services.NONE;
  }

  /** Called for each command, so it must allocate nothing. */
  default SurveyNeed schemaSurveyNeed() {
    return SurveyNeed.NONE;
  }

  /** Decides which schemas and versions the leader records after a survey. Empty if the survey must be repeated. */
  default Optional<UpgradeSurvey.Decision> reviewSchemas(UpgradeSurvey survey) {
    return Optional.of(new UpgradeSurvey.Decision(survey.versions(), new JsonObject()));
  }
}
