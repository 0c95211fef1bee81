package io.rafty.vertx.internal.node.peers;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.checks.TextCorruptionDetector;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.JoinRequest;

/**
 * Reports a transport that alters messages, as far as the receiver can recognize the changes. Only the tests in
 * PeerConformance find the other changes.
 */
final class MessageCorruptionDetector {

  private static final String DATA = "LogEntry.data";
  private static final String PROCESS = "JoinRequest.process";

  private final NodeContext context;
  private final HealthConditions conditions;
  private final TextCorruptionDetector text = new TextCorruptionDetector();

  MessageCorruptionDetector(NodeContext context, HealthConditions conditions) {
    this.context = context;
    this.conditions = conditions;
  }

  /**
   * Rejects entries that the transport has converted to text, because the leader would otherwise count them as stored.
   */
  void received(AppendEntries request) {
    if (request.entries().isEmpty()) {
      return;
    }
    if (text.inspect(request.entries()).firstCorrupted().isPresent()) {
      throw new RejectedException(RejectedException.Reason.MALFORMED,
        report(DATA, "converts " + DATA + " to text, so server '" + context.options().getNodeId()
          + "' rejects entries"));
    }
    conditions.clear(HealthConditionKind.TRANSPORT_FAULTY, DATA);
  }

  /**
   * Reports a transport that drops the process number. That number only matters in a request that probes this server's
   * own identity.
   */
  void received(JoinRequest request) {
    if (request.process() == 0 && !request.fresh() && request.server().name().equals(context.options().getNodeId())) {
      report(PROCESS, "drops " + PROCESS + ", so this server cannot detect every copy of its data");
    }
  }

  private String report(String field, String fault) {
    String detail = "the transport of this application " + fault + ": use WireCodec.peer, or test the Peer with"
      + " PeerConformance";
    conditions.set(HealthConditionKind.TRANSPORT_FAULTY, field, detail);
    context.wake();
    return detail;
  }
}
