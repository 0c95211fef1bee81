package io.rafty.vertx.internal.groups;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers that form the quorum of a group: a majority of each set. There are two sets during a membership change.
 *
 * @param sets the addresses of servers, or {@link #SELF} or {@link #NOWHERE}
 */
record VoterSets(List<List<String>> sets) {

  /** Stands for this server, whose address may change. */
  static final String SELF = "self";

  /** Stands for a voter without a known address, which counts toward the size of a set but cannot be contacted. */
  private static final String NOWHERE = "nowhere";

  private static final String AND = " & ";

  static VoterSets of(String group, Configuration members, String selfId) {
    return new VoterSets(Stream.of(members.members(), members.outgoing())
      .map(set -> set.stream().filter(member -> member.role().votes()).map(each -> place(group, each, selfId)).toList())
      .filter(set -> !set.isEmpty()).toList());
  }

  private static String place(String group, Member voter, String selfId) {
    return voter.id().equals(selfId) ? SELF : DeployedGroup.serverOf(group, voter).orElse(NOWHERE);
  }

  /**
   * Returns sets that require every server, for a group whose voters are unknown. All servers together include any
   * possible majority.
   */
  static VoterSets everyOneOf(Collection<String> servers) {
    return new VoterSets(servers.stream().map(List::of).toList());
  }

  /** Parses the result of {@link #toText()}. */
  static VoterSets parse(String text) {
    return new VoterSets(Stream.of(text.split(AND, -1)).map(set -> List.of(set.split(" ", -1))).toList());
  }

  /** The form that is stored in the registry. */
  String toText() {
    return sets.stream().map(set -> String.join(" ", set)).collect(Collectors.joining(AND));
  }

  /** The addresses of the other voters. */
  Set<String> others() {
    return sets.stream().flatMap(List::stream).filter(server -> !server.equals(SELF) && !server.equals(NOWHERE))
      .collect(Collectors.toCollection(TreeSet::new));
  }

  /** True if this server and the servers that agree form a quorum. */
  boolean areMetBy(Predicate<String> agrees) {
    return sets.stream().allMatch(set -> set.stream().filter(server -> server.equals(SELF) || agrees.test(server))
      .count() >= Quorum.majority(set.size()));
  }
}
