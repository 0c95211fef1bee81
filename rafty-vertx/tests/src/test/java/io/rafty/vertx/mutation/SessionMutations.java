package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;
import static io.rafty.vertx.mutation.Mutation.edits;

import io.rafty.vertx.sim.Focus;
import java.util.List;

/** Planted bugs in sessions (dissertation, section 6.3). */
final class SessionMutations {

  private static final UnitTestTrial MODEL =
    new UnitTestTrial("internal/session/SessionReplicasTest", "everyAnswerAndStateMatchesTheModel",
      "sessions equal the model");

  private SessionMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("A command that comes again is applied again", "Dissertation 6.3", "session/SessionMachine",
        "if (before.isPresent()) {", "if (before.isPresent() && number < 0) {", "exactly once", "linearizability"),
      edit("The key of a command is a new session each time", "Dissertation 6.3", "session/SessionMachine",
        "if (known.isPresent()) {", "if (known.isPresent() && digest == 0) {", "exactly once", "linearizability"),
      edit("A command is made again under another number", "Dissertation 6.3", "node/commands/RequestTable",
        "known.session(), place,", "known.session(), place + 1_000 * attempts,",
        "linearizability"),
      edit("A snapshot lacks the sessions", "Dissertation 6.3", "session/SessionMachine",
        "unsettled = Optional.of(() -> table = restored);", "", "state machine safety",
        "equal replicas", "exactly once", "linearizability"),
      edit("A number that was given up is taken for a new one", "Dissertation 6.3", "session/Session",
        "if (number < lowest) {", "if (number < 0) {", "exactly once", "linearizability").by(Focus.LATE_COPIES::run),
      edit("A session that is forgotten is new to a command that was made before", "found by seed 6",
        "session/SessionMachine", "known.get().floor() : table.forgotten()", "known.get().floor() : 0",
        "exactly once", "linearizability"),
      MODEL.catches("A session that begins again is taken for a new one by later copies of what it has forgotten",
        "session/SessionTable", "timeout, digest, forgotten, generation", "timeout, digest, 0, generation"),
      edit("Sessions are forgotten without a trace", "Dissertation 6.3", "session/SessionTable",
        "forgotten = Math.max(forgotten, session.lastApplied());", "", "exactly once", "linearizability"),
      edit("A server knows better than its caller what was applied before", "Dissertation 6.3",
        "node/commands/RequestTable", "true, since, caller", "true, performer.lastApplied(), caller",
        "exactly once", "linearizability"),
      edits("Sessions are forgotten by each server's own count of entries", "Dissertation 6.3", List.of(
        new MutatedSources.Edit("session/SessionMachine", "private SessionTable table =",
          "private long count; private SessionTable table ="),
        new MutatedSources.Edit("session/SessionMachine", "table.advance(head.time());",
          "table.advance(head.time() + 100 * count++);")),
        "state machine safety", "equal replicas", "exactly once", "linearizability"));
  }
}
