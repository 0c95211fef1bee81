package io.rafty.vertx.groups;

import io.rafty.vertx.groups.Fact.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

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

  /** True if the fact is news. */
  boolean add(Fact fact) {
    boolean news = fact.kind() == Kind.HEARD ? !fact.equals(heard.put(fact.name(), fact))
      : byGroup.computeIfAbsent(fact.name(), first -> new HashSet<>()).add(fact);
    if (news) {
      facts.add(fact);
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

  boolean isDeleted(String group, String clusterId) {
    return about(group).contains(new Fact(Kind.DELETED, group, clusterId));
  }

  List<Fact> deletions(String group) {
    return about(group).stream().filter(fact -> fact.kind() == Kind.DELETED).toList();
  }

  /** The clusters that hold the name. */
  List<String> living(String group) {
    Set<Fact> known = about(group);
    return known.stream().filter(fact -> fact.kind() == Kind.EXISTS && !isDeleted(group, fact.id())
      && !known.contains(new Fact(Kind.SUPERSEDED, group, fact.id()))).map(Fact::id).sorted().toList();
  }

  /** The facts that delete a cluster, and free its name. */
  List<Fact> deleting(String group, String clusterId) {
    List<Fact> all = new ArrayList<>(List.of(new Fact(Kind.DELETED, group, clusterId)));
    living(group).stream().filter(other -> !other.equals(clusterId))
      .forEach(other -> all.add(new Fact(Kind.SUPERSEDED, group, other)));
    return all;
  }

  /**
   * The ids, by address, of the servers among which no cluster of this group can exist; empty if one may. They must
   * have had the same peers: otherwise two majorities need not have a server in common.
   */
  Map<String, String> vouchesAmong(String group, String peers) {
    Map<String, String> servers = new HashMap<>();
    if (living(group).isEmpty()) {
      heard.values().stream().filter(fact -> fact.peers().equals(peers))
        .forEach(fact -> servers.put(fact.name(), fact.id()));
    }
    return servers;
  }
}
