package io.rafty.vertx.groups;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.groups.RegistryEntry.Kind;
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
final class GroupRegistry {

  private final List<RegistryEntry> entries = new ArrayList<>();
  private final Map<String, Set<RegistryEntry>> byGroup = new HashMap<>();
  private final Map<String, RegistryEntry> heard = new HashMap<>();

  /** By group and cluster. */
  private final Map<List<String>, RegistryEntry> voters = new HashMap<>();

  /** By group, the clusters that hold its name. */
  private final Map<String, List<String>> living = new ConcurrentHashMap<>();

  /** True if the fact is news. */
  boolean add(RegistryEntry entry) {
    boolean news = switch (entry.kind()) {
      case HEARD, HEARD_REPLICA -> !entry.equals(heard.put(entry.name(), entry));
      case VOTERS -> !entry.equals(voters.put(List.of(entry.name(), entry.id()), entry));
      case EXISTS, DELETED, SUPERSEDED -> byGroup.computeIfAbsent(entry.name(), first -> new LinkedHashSet<>())
        .add(entry);
    };
    if (news) {
      entries.add(entry);
    }
    if (news && entry.kind().isShared()) {
      living.put(entry.name(), about(entry.name()).stream()
        .filter(each -> each.kind() == Kind.EXISTS && !isDeleted(each.name(), each.id())).map(RegistryEntry::id)
        .sorted().toList());
    }
    return news;
  }

  int size() {
    return entries.size();
  }

  /** At most so many facts, in the order in which they were added. */
  List<RegistryEntry> from(int first, int most) {
    int begin = Math.min(first, entries.size());
    return List.copyOf(entries.subList(begin, begin + Math.min(most, entries.size() - begin)));
  }

  private Set<RegistryEntry> about(String group) {
    return byGroup.getOrDefault(group, Set.of());
  }

  boolean knows(String group, String clusterId) {
    return about(group).contains(new RegistryEntry(Kind.EXISTS, group, clusterId)) || isDeleted(group, clusterId);
  }

  /** True if no server may run this cluster any more. Only then does it cease to hold the name. */
  boolean isDeleted(String group, String clusterId) {
    return wasMeant(group, clusterId) || about(group).contains(new RegistryEntry(Kind.SUPERSEDED, group, clusterId));
  }

  /** True if somebody has deleted this very cluster. */
  boolean wasMeant(String group, String clusterId) {
    return about(group).contains(new RegistryEntry(Kind.DELETED, group, clusterId));
  }

  Optional<String> lastDeleted(String group) {
    return about(group).stream().filter(entry -> entry.kind() == Kind.DELETED).map(RegistryEntry::id)
      .reduce((earlier, later) -> later);
  }

  boolean hasDeletions(String group) {
    return about(group).stream().anyMatch(entry -> entry.kind().deletes());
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
  Optional<VoterSets> voters(String group, String clusterId) {
    return Optional.ofNullable(voters.get(List.of(group, clusterId))).map(entry -> VoterSets.parse(entry.detail()));
  }

  /** The facts that delete a cluster, and all others that hold its name. */
  List<RegistryEntry> deleting(String group, String clusterId) {
    return order(group, clusterId, living(group).stream());
  }

  /** The facts that delete a cluster, and no other one that lives. They repeat what went with an earlier order. */
  List<RegistryEntry> deletingOnly(String group, String clusterId) {
    return order(group, clusterId, about(group).stream().filter(entry -> entry.kind() == Kind.SUPERSEDED)
      .map(RegistryEntry::id));
  }

  private static List<RegistryEntry> order(String group, String clusterId, Stream<String> others) {
    return Stream.concat(Stream.of(new RegistryEntry(Kind.DELETED, group, clusterId)), others
      .filter(other -> !other.equals(clusterId)).map(other -> new RegistryEntry(Kind.SUPERSEDED, group, other)))
      .limit(RegistryMessages.MAX_ENTRIES_PER_MESSAGE).toList();
  }

  boolean isReadReplica(String server) {
    return Optional.ofNullable(heard.get(server)).filter(entry -> entry.kind() == Kind.HEARD_REPLICA).isPresent();
  }

  /**
   * The other servers, as members of this group, among which no cluster of it can exist; empty if one may. They must
   * have had the same peers: otherwise two majorities need not have a server in common.
   */
  List<Member> vouchesAmong(String group, String peers) {
    return !living(group).isEmpty() ? List.of() : heard.values().stream().filter(entry -> entry.detail().equals(peers))
      .map(entry -> new Member(entry.id(), entry.name() + GroupName.path(group),
        entry.kind() == Kind.HEARD ? MemberRole.VOTER : MemberRole.LEARNER).placed("", entry.kind() != Kind.HEARD))
      .toList();
  }
}
