package io.rafty.vertx.groups;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.groups.Fact.Kind;
import io.rafty.vertx.http.GroupName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Which groups exist, and which are deleted, as far as one server knows. Facts are only added, and name a cluster by
 * its random id, so servers can pass them on in any order, and a deletion never hits a later group of the same name.
 *
 * <p>An empty folder does not prove that a group is new: this server may have lost its disk. But once it has heard all
 * others since then, it knows every group that an earlier life of it can have been in.
 */
final class Register {

  private final List<Fact> facts = new ArrayList<>();
  private final Map<String, Set<Fact>> byGroup = new HashMap<>();
  private final Map<String, Fact> heard = new HashMap<>();

  /** By group and cluster. */
  private final Map<List<String>, Fact> voters = new HashMap<>();

  /** By group, the clusters that hold its name. */
  private final Map<String, List<String>> living = new ConcurrentHashMap<>();

  /** True if the fact is news. */
  boolean add(Fact fact) {
    boolean news = switch (fact.kind()) {
      case HEARD, HEARD_REPLICA -> !fact.equals(heard.put(fact.name(), fact));
      case VOTERS -> !fact.equals(voters.put(List.of(fact.name(), fact.id()), fact));
      case EXISTS, DELETED, SUPERSEDED -> byGroup.computeIfAbsent(fact.name(), first -> new LinkedHashSet<>())
        .add(fact);
    };
    if (news) {
      facts.add(fact);
    }
    if (news && fact.kind().isShared()) {
      living.put(fact.name(), about(fact.name()).stream()
        .filter(each -> each.kind() == Kind.EXISTS && !isDeleted(each.name(), each.id())).map(Fact::id).sorted()
        .toList());
    }
    return news;
  }

  int size() {
    return facts.size();
  }

  /** At most so many facts, in the order in which they were added. */
  List<Fact> from(int first, int most) {
    int begin = Math.min(first, facts.size());
    return List.copyOf(facts.subList(begin, begin + Math.min(most, facts.size() - begin)));
  }

  private Set<Fact> about(String group) {
    return byGroup.getOrDefault(group, Set.of());
  }

  boolean knows(String group, String clusterId) {
    return about(group).contains(new Fact(Kind.EXISTS, group, clusterId)) || isDeleted(group, clusterId);
  }

  /** True if no server may run this cluster any more. Only then does it cease to hold the name. */
  boolean isDeleted(String group, String clusterId) {
    return wasMeant(group, clusterId) || about(group).contains(new Fact(Kind.SUPERSEDED, group, clusterId));
  }

  /** True if somebody has deleted this very cluster. */
  boolean wasMeant(String group, String clusterId) {
    return about(group).contains(new Fact(Kind.DELETED, group, clusterId));
  }

  Optional<String> lastDeleted(String group) {
    return about(group).stream().filter(fact -> fact.kind() == Kind.DELETED).map(Fact::id)
      .reduce((earlier, later) -> later);
  }

  boolean hasDeletions(String group) {
    return about(group).stream().anyMatch(fact -> fact.kind().deletes());
  }

  /** The clusters that hold the name. Only this method may be called from any thread. */
  List<String> living(String group) {
    return living.getOrDefault(group, List.of());
  }

  /** The names that are held. */
  List<String> names() {
    return byGroup.keySet().stream().filter(group -> !living(group).isEmpty()).sorted().toList();
  }

  /** Empty if this server has never seen that cluster run. */
  Optional<Voters> voters(String group, String clusterId) {
    return Optional.ofNullable(voters.get(List.of(group, clusterId))).map(fact -> Voters.parse(fact.detail()));
  }

  /** The facts that delete a cluster, and all others that hold its name. */
  List<Fact> deleting(String group, String clusterId) {
    return order(group, clusterId, living(group).stream());
  }

  /** The facts that delete a cluster, and no other one that lives. They repeat what went with an earlier order. */
  List<Fact> deletingOnly(String group, String clusterId) {
    return order(group, clusterId, about(group).stream().filter(fact -> fact.kind() == Kind.SUPERSEDED).map(Fact::id));
  }

  private static List<Fact> order(String group, String clusterId, Stream<String> others) {
    return Stream.concat(Stream.of(new Fact(Kind.DELETED, group, clusterId)), others
      .filter(other -> !other.equals(clusterId)).map(other -> new Fact(Kind.SUPERSEDED, group, other)))
      .limit(Talk.PAGE).toList();
  }

  boolean isReadReplica(String server) {
    return Optional.ofNullable(heard.get(server)).filter(fact -> fact.kind() == Kind.HEARD_REPLICA).isPresent();
  }

  /**
   * The other servers, as members of this group, among which no cluster of it can exist; empty if one may. They must
   * have had the same peers: otherwise two majorities need not have a server in common.
   */
  List<Member> vouchesAmong(String group, String peers) {
    return !living(group).isEmpty() ? List.of() : heard.values().stream().filter(fact -> fact.detail().equals(peers))
      .map(fact -> new Member(fact.id(), fact.name() + GroupName.path(group),
        fact.kind() == Kind.HEARD ? MemberRole.VOTER : MemberRole.LEARNER).placed("", fact.kind() != Kind.HEARD))
      .toList();
  }
}
