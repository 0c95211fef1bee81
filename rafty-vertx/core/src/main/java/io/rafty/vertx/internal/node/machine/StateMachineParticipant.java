package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.node.commands.TransactionListener;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/** The work of state machines beyond their commands, as one feature of the node. Called on the node's thread. */
public interface StateMachineParticipant extends NodeLoopParticipant, TransactionListener {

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

  /**
   * True while a schema in a later entry may show that this code has misread the stored data. The node then takes no
   * digest, and takes a snapshot only if it is indispensable.
   */
  default boolean isSchemaUnconfirmed() {
    return false;
  }

  /** True while the applied data is too old for this code, so that a snapshot could lose values for good. */
  default boolean missesMigration() {
    return false;
  }

  /** True if the code of the recorded schema could not restore its data from a snapshot of this server. */
  default boolean schemaBlocksRollback() {
    return false;
  }

  /** The message for callers that request a snapshot, if {@link #schemaBlocksRollback} is not about to end. */
  default Optional<String> lastingSchemaObstacle() {
    return Optional.empty();
  }

  /** The ids of this code's schemas. A digest depends on them, so digests are compared only if the ids are equal. */
  default String schemaIds() {
    return "";
  }

  /** The part of this node's report that the participants of other members read. */
  default MemberReport.Services reportPart() {
    return MemberReport.NONE.features().services();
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
