package io.rafty.vertx.node.limits;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.events.Inspection;
import io.rafty.vertx.protocol.RaftCore;
import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a leader knows about the quotas of all voters. Their states grow as its own state does, so it rarely has to ask
 * them, and it asks only while it gets commands or a voter is full. A voter that does not respond keeps its figures.
 */
final class VoterQuotas {

  /** No heap is too small for such a state. */
  private static final long NEGLIGIBLE_BYTES = 1 << 20;
  private static final long MAX_AGE_MILLIS = 60_000;
  /** A full voter may have been restarted with a larger heap. */
  private static final long MAX_AGE_IF_FULL_MILLIS = 1000;
  /** The other groups of a process grow too, so the voters are asked again when a part of the headroom is used. */
  private static final int SURVEYS_PER_HEADROOM = 4;

  private final NodeContext context;
  private final RaftCore core;
  private final Inspection inspection;
  private final String field;
  private final Map<String, QuotaUsage> reported = new TreeMap<>();
  private final Set<String> asked = new HashSet<>();
  private List<Member> surveyed = List.of();
  private long surveyedTerm;
  private long surveyedAt;
  private long bytesAtSurvey;
  private long headroom = Long.MAX_VALUE;
  private long headroomWithReserve = Long.MAX_VALUE;
  private String fullest = "";

  VoterQuotas(NodeContext context, RaftCore core, Inspection inspection, String field) {
    this.context = context;
    this.core = core;
    this.inspection = inspection;
    this.field = field;
  }

  void update(long now, QuotaUsage own) {
    if (surveyedTerm != core.term()) {
      reported.clear();
    }
    if (own.processBytes() >= NEGLIGIBLE_BYTES || !reported.isEmpty()) {
      surveyIfDue(now, own.processBytes());
    }
    fullest = context.options().getNodeId();
    headroom = own.headroom(own.nodeBytes(), false);
    headroomWithReserve = own.headroom(own.nodeBytes(), true);
    for (Map.Entry<String, QuotaUsage> voter : reported.entrySet()) {
      long left = voter.getValue().headroom(own.nodeBytes(), false);
      fullest = left < headroom ? voter.getKey() : fullest;
      headroom = Math.min(headroom, left);
      headroomWithReserve = Math.min(headroomWithReserve, voter.getValue().headroom(own.nodeBytes(), true));
    }
  }

  private void surveyIfDue(long now, long bytes) {
    long age = now - surveyedAt;
    List<Member> members = core.state().configuration().members();
    if (surveyedTerm == core.term() && members.equals(surveyed) && (headroom <= 0 ? age < MAX_AGE_IF_FULL_MILLIS
      : age < MAX_AGE_MILLIS && (age < context.options().getHeartbeatInterval()
        || Math.abs(bytes - bytesAtSurvey) <= headroom / SURVEYS_PER_HEADROOM))) {
      return;
    }
    surveyed = members;
    surveyedTerm = core.term();
    surveyedAt = now;
    bytesAtSurvey = bytes;
    List<Member> voters = members.stream().filter(member -> member.role() == MemberRole.VOTER
      && !member.id().equals(context.options().getNodeId())).toList();
    reported.keySet().retainAll(voters.stream().map(Member::id).toList());
    voters.stream().filter(voter -> asked.add(voter.id())).forEach(this::ask);
  }

  private void ask(Member voter) {
    context.back(inspection.of(voter, core.clusterId()), (report, failure) -> {
      asked.remove(voter.id());
      if (failure == null && surveyed.contains(voter)) {
        // a report of an earlier release has no quota
        reported.put(voter.id(), QuotaUsage.of(report.getValue(field) instanceof JsonObject usage ? usage
          : new JsonObject()));
      }
    });
  }

  long headroom(boolean withReserve) {
    return withReserve ? headroomWithReserve : headroom;
  }

  /** The id of the voter with the least headroom. */
  String fullest() {
    return fullest;
  }
}
