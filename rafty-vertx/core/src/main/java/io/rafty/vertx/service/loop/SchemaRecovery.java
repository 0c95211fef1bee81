package io.rafty.vertx.service.loop;

import io.rafty.vertx.Member;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.events.Inspection;
import io.rafty.vertx.node.machine.NodeParts;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.safecalls.ExceptionSafeCalls;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;

/**
 * Gives a follower the recorded schema of a service if it has lost that schema. A release without schemas omits them
 * from its snapshots, so this happens after a downgrade. The follower asks the leader, which appends the recorded
 * schema to the log again. That entry changes nothing on the servers that have the schema.
 *
 * <p>The same holds for the facts of a schema, which release c534df7c omits too. A follower keeps taking snapshots
 * while it lacks only those facts.
 *
 * <p>The request is an INSPECT with a body. An earlier release responds to it, but appends nothing.
 */
final class SchemaRecovery {

  private static final String MISSING = "missingSchemas";
  private static final String MISSING_FACTS = "missingFacts";
  private static final String APPLIED = "lastApplied";
  private static final String AVAILABLE = "hasSchemas";

  private final NodeContext context;
  private final RaftCore core;
  private final SortedMap<String, TransactionalMachine> machines;
  private final Inspection inspection;
  private final BooleanSupplier recordsNewSchema;
  private final List<String> names;
  private boolean asking;
  private long nextRequestAt = Long.MIN_VALUE;
  /** False if the last request has failed, or if the leader had no schema either. */
  private boolean leaderMayHaveSchema = true;
  /** The term and index of the last entry in which this server, as the leader, has appended a recorded schema again. */
  private long repeatedTerm;
  private long repeatedIndex;

  /** {@code recordsNewSchema} is true while an entry of this leader that may replace a schema is not applied yet. */
  SchemaRecovery(NodeParts node, SortedMap<String, TransactionalMachine> machines, BooleanSupplier recordsNewSchema) {
    this.context = node.context();
    this.core = node.core();
    this.machines = machines;
    this.inspection = node.inspection();
    this.recordsNewSchema = recordsNewSchema;
    this.names = List.copyOf(machines.keySet());
  }

  private SchemaStatus own(String name) {
    return Objects.requireNonNull(machines.get(name)).schemaStatus();
  }

  private boolean isMissing(String name) {
    return own(name).recorded().isEmpty();
  }

  /** A server that is still catching up may find the facts in its log. */
  private boolean lacksFacts(String name) {
    return own(name).facts().areChecked() && !own(name).facts().areRecorded();
  }

  /**
   * True if this server should ask the leader for a schema. That is not needed in a new cluster, whose state has not
   * changed yet. The method is called in each turn, so it allocates nothing while all schemas are recorded.
   */
  private boolean lacksSchema(boolean orFacts) {
    for (int i = 0; i < names.size(); i++) {
      if (isMissing(names.get(i)) || (orFacts && lacksFacts(names.get(i)))) {
        return !core.isLeader() && core.appliedState().failedAt() == 0 && context.machines().haveChanged();
      }
    }
    return false;
  }

  /** True while the leader may still send a schema, which could show that this server's code is incompatible. */
  boolean expectsSchema() {
    return leaderMayHaveSchema && lacksSchema(false);
  }

  private Optional<Member> leader() {
    return core.state().configuration().member(core.leaderId());
  }

  /** When {@link #tick} must be called next. */
  long deadline() {
    return asking || !lacksSchema(true) || leader().isEmpty() ? Long.MAX_VALUE : Math.max(nextRequestAt, context.now());
  }

  void tick(long now) {
    if (deadline() > context.now()) {
      return;
    }
    JsonObject question = JsonObject.of(MISSING, new JsonArray(names.stream().filter(this::isMissing).toList()),
      MISSING_FACTS, new JsonArray(names.stream().filter(this::lacksFacts).toList()), APPLIED, core.lastApplied());
    asking = true;
    nextRequestAt = now + context.options().getMaxElectionTimeout();
    context.back(inspection.ask(leader().orElseThrow(), core.clusterId(), question.toBuffer()), (answer, failure) -> {
      asking = false;
      leaderMayHaveSchema = failure == null && Boolean.TRUE.equals(answer.getValue(AVAILABLE));
      context.wake();
    });
  }

  /** Responds to the request of a follower. Returns empty for any other question. */
  Optional<JsonObject> answer(JsonObject question) {
    if (!(question.getValue(MISSING) instanceof JsonArray missing)
      || !(question.getValue(APPLIED) instanceof Number applied)) {
      return Optional.empty();
    }
    JsonObject schemas = new JsonObject();
    JsonArray withoutFacts = question.getValue(MISSING_FACTS) instanceof JsonArray given ? given : new JsonArray();
    names.stream()
      .filter(name -> missing.contains(name) || (withoutFacts.contains(name) && own(name).facts().areRecorded()))
      .forEach(name -> own(name).recorded().ifPresent(schema -> schemas.put(name, schema.get())));
    boolean isUnderway = repeatedTerm == core.term() && applied.longValue() < repeatedIndex;
    if (!schemas.isEmpty() && !isUnderway && mayRepeat()) {
      repeatedTerm = core.term();
      repeatedIndex = core.note(context.now(), context.machine().commandCheck().upgradeData(new JsonObject(), schemas));
      context.wake();
    }
    return Optional.of(JsonObject.of(AVAILABLE, !schemas.isEmpty()));
  }

  /**
   * True if this leader may append its recorded schemas again. The log must not contain a newer schema that is not
   * applied yet, because the new entry would replace that schema with the older schema.
   */
  private boolean mayRepeat() {
    return core.isLeader() && core.appliedState().failedAt() == 0
      && context.machine().commandCheck().hasOpened(core.term()) && !recordsNewSchema.getAsBoolean()
      && ExceptionSafeCalls.run(core::admit).isEmpty();
  }
}
