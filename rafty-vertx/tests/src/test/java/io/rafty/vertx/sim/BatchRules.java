package io.rafty.vertx.sim;

import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.transport.exchange.MemoryLimit;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandResponse;
import java.util.BitSet;
import java.util.List;

/** Checks one batch of forwarded commands, and the responses that a node gives to it. */
public final class BatchRules {

  /**
   * The name of an invariant: a batch has commands of one state machine that are not urgent. Each command gets one
   * outcome, and a large result shares its response with no other.
   */
  public static final String NAME = "well-formed batches";

  /** Events for the {@link Coverage}. */
  public static final String BATCHES = "batches of commands forwarded";
  public static final String PARTIAL_RESPONSES = "responses to a part of a batch";
  public static final String SHARED_RESPONSES = "responses with several outcomes";
  public static final String REJECTIONS = "commands of a batch rejected";

  /** No larger command is urgent, whatever its state machine says. */
  private static final int URGENT_BYTES = 1024;

  private final SimServer server;
  private final CommandBatchRequest batch;
  private final BitSet answered = new BitSet();

  BatchRules(SimServer server, CommandBatchRequest batch) {
    this.server = server;
    this.batch = batch;
  }

  void checkRequest(SimServer from) {
    server.cluster().coverage().count(BATCHES);
    List<Envelope> commands = batch.commands().stream().map(body -> Envelope.read(body).orElseThrow()).toList();
    require(commands.stream().map(Envelope::machine).distinct().count() == 1, "is for several state machines");
    require(commands.stream().noneMatch(each -> isUrgentFor(from, each)), "has an urgent command");
  }

  /** A witness has no state machine to ask. Like a client, it leaves that to the leader. */
  private static boolean isUrgentFor(SimServer sender, Envelope envelope) {
    return !sender.witness() && envelope.machine().isEmpty() && envelope.command().length() <= URGENT_BYTES
      && sender.machine().isUrgent(envelope.command());
  }

  void checkResponse(CommandBatchResponse response) {
    List<CommandResponse> outcomes = response.outcomes();
    int end = response.first() + outcomes.size();
    require(end <= batch.commands().size() && answered.get(response.first(), end).isEmpty(),
      "has an outcome too many");
    answered.set(response.first(), end);
    require(response.last() == (answered.cardinality() == batch.commands().size()), "has the wrong last response");
    require(outcomes.size() == 1
      || outcomes.stream().allMatch(outcome -> outcome.result().length() < MemoryLimit.SMALL_ANSWER),
      "has a large result in a shared response");
    if (outcomes.size() > 1) {
      server.cluster().coverage().count(SHARED_RESPONSES);
    }
    if (!response.last()) {
      server.cluster().coverage().count(PARTIAL_RESPONSES);
    }
    if (outcomes.getFirst().outcome() == CommandResponse.Outcome.REJECTED) {
      server.cluster().coverage().count(REJECTIONS);
    }
  }

  private void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new Violation(NAME, "a batch of " + batch.commands().size() + " for " + server.id() + " " + otherwise);
    }
  }
}
