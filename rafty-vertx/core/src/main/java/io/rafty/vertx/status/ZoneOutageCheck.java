package io.rafty.vertx.status;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import java.util.List;
import java.util.function.Predicate;

/** Checks whether a working cluster would survive the loss of a zone. */
final class ZoneOutageCheck {

  private static final int MIN_ZONES = 3;

  private ZoneOutageCheck() {
  }

  /**
   * Returns the result as a sentence for people; empty if no member has a zone. {@code works} selects the available
   * voters.
   */
  static String describe(Configuration members, Predicate<String> works) {
    List<Member> able = members.everybody().stream().filter(member -> !member.readReplica()).toList();
    List<String> zones = able.stream().map(Member::zone).filter(zone -> !zone.isEmpty()).distinct().sorted().toList();
    List<String> unnamed = able.stream().filter(member -> member.zone().isEmpty() && members.isVoter(member.id()))
      .map(Member::id).toList();
    for (String zone : zones) {
      if (!survives(members, zone, works)) {
        return "The loss of zone " + zone + " would stop the cluster: " + why(members, able, zone, works) + ".";
      }
    }
    return zones.isEmpty() ? "" : unnamed.isEmpty() ? "The cluster would survive the loss of any one zone."
      : "The cluster may not survive the loss of a zone: set the zone of " + String.join(", ", unnamed) + ".";
  }

  /** True if a majority is left after the loss of the zone, including a voter that has the state. */
  private static boolean survives(Configuration members, String zone, Predicate<String> works) {
    Predicate<String> left = works.and(id -> members.member(id).filter(each -> each.zone().equals(zone)).isEmpty());
    return Quorum.of(members, left)
      && members.members().stream().anyMatch(member -> member.role() == MemberRole.VOTER && left.test(member.id()));
  }

  private static String why(Configuration members, List<Member> able, String zone, Predicate<String> works) {
    List<Member> voters = able.stream().filter(member -> members.isVoter(member.id())).toList();
    long votes = voters.stream().filter(member -> member.zone().equals(zone)).count();
    String share = "that zone has " + votes + " of " + voters.size() + " votes, and ";
    List<String> missing = able.stream().filter(member -> !member.zone().equals(zone)).map(Member::id)
      .filter(works.negate()).toList();
    long zones = able.stream().map(member -> member.zone().isEmpty() ? " " + member.id() : member.zone()).distinct()
      .count();
    if (zones < MIN_ZONES) {
      return share + "the servers must be in three zones, not in " + zones;
    } else if (!missing.isEmpty()) {
      return share + String.join(", ", missing) + " cannot be counted on now";
    }
    boolean alone = able.stream().allMatch(member -> member.zone().equals(zone) || member.role().witnesses());
    return share + (alone || 2 * votes < voters.size() ? "the other voters are witnesses"
      : "the votes are not spread yet");
  }
}
