package io.rafty.vertx.internal.node.limits;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.QuotaUsage;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.protocol.RaftCore;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Tracks on a leader how much of one limit each voter has used. The limit is the quota, or the heap share for backlogs
 * or for digests of keys. The data of the voters grows like the leader's own data, so the leader rarely has to ask
 * them. It asks only while it gets commands, or while a voter is full. If a voter does not respond, its last figures
 * stay in use.
 */
public final class VoterQuotas {

  /** A state up to this size fits into any heap. */
  private static final long NEGLIGIBLE_BYTES = 1 << 20;
  /**
   * Figures older than this are requested again, because a voter's usage or limit can change without this leader's
   * commands.
   */
  private static final long MAX_AGE_MILLIS = 60_000;
  /**
   * The maximum age of the figures while a voter is full, because that voter may have been restarted with a larger
   * heap.
   */
  private static final long MAX_AGE_IF_FULL_MILLIS = 1000;
  /**
   * The voters are asked again each time that the headroom divided by this value has been used, because the other
   * groups of their processes grow too.
   */
  private static final int SURVEYS_PER_HEADROOM = 4;

  private final NodeContext context;
  private final RaftCore core;
  private final Inspection inspection;
  private final Function<MemberReport, Optional<QuotaUsage>> field;
  private final Map<String, QuotaUsage> reported = new TreeMap<>();
  private final Set<String> asked = new HashSet<>();
  private List<Member> surveyed = List.of();
  private long surveyedTerm;
  private long surveyedAt;
  private long bytesAtSurvey;
  /** The smallest headroom of any voter: without a reserve, with one reserve, and with two reserves. */
  private final long[] headrooms = {Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE};
  private String fullest = "";
  private long reserveOfFullest;
  private Set<String> neededCommands = Set.of();

  public VoterQuotas(NodeContext context, RaftCore core, Inspection inspection,
                     Function<MemberReport, Optional<QuotaUsage>> field) {
    this.context = context;
    this.core = core;
    this.inspection = inspection;
    this.field = field;
  }

  public void update(long now, QuotaUsage own) {
    if (surveyedTerm != core.term()) {
      reported.clear();
    }
    if (own.processBytes() >= NEGLIGIBLE_BYTES || !reported.isEmpty()) {
      surveyIfDue(now, own.processBytes());
    }
    Arrays.fill(headrooms, Long.MAX_VALUE);
    neededCommands = Set.of();
    consider(context.options().getNodeId(), own, own.nodeBytes());
    for (Map.Entry<String, QuotaUsage> voter : reported.entrySet()) {
      consider(voter.getKey(), voter.getValue(), own.nodeBytes());
    }
  }

  private void consider(String id, QuotaUsage usage, long leaderBytes) {
    if (usage.headroom(leaderBytes, 0) < headrooms[0]) {
      fullest = id;
      reserveOfFullest = usage.reserveBytes();
    }
    if (!usage.neededCommands().isEmpty()) {
      neededCommands = new HashSet<>(neededCommands);
      neededCommands.addAll(usage.neededCommands());
    }
    for (int reserves = 0; reserves < headrooms.length; reserves++) {
      headrooms[reserves] = Math.min(headrooms[reserves], usage.headroom(leaderBytes, reserves));
    }
  }

  private void surveyIfDue(long now, long bytes) {
    long age = now - surveyedAt;
    long headroom = headrooms[0];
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
        reported.put(voter.id(), field.apply(report).orElse(QuotaUsage.UNLIMITED));
      }
    });
  }

  public long headroom(int reserves) {
    return headrooms[reserves];
  }

  /** See {@link QuotaUsage#neededCommands}. */
  public boolean isNeeded(String command) {
    return neededCommands.contains(command);
  }

  public long reserveOfFullest() {
    return reserveOfFullest;
  }

  /** The id of the voter with the least headroom. */
  public String fullest() {
    return fullest;
  }
}
