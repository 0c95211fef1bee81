package io.rafty.vertx.internal.groups;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.groups.GroupRegistryEntry.Kind;
import io.rafty.vertx.internal.transport.wire.GroupName;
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
 * One server's knowledge of which groups exist and which are deleted. Entries are only ever added, and identify a
 * cluster by its random id. So servers can exchange them in any order, and a deletion never affects a later group of
 * the same name.
 *
 * <p>An empty folder does not prove that a group is new, because this server may have lost its disk. But once this
 * server has fetched the entries of all other servers, it knows every group of which it may have been a member before.
 */
final class GroupRegistry {

  private final List<GroupRegistryEntry> entries = new ArrayList<>();
  private final Map<String, Set<GroupRegistryEntry>> byGroup = new HashMap<>();
  private final Map<String, GroupRegistryEntry> heard = new HashMap<>();

  /** The latest VOTERS entry for each pair of a group name and a cluster id. */
  private final Map<List<String>, GroupRegistryEntry> voters = new HashMap<>();

  /** By group name, the ids of the clusters that are not deleted. */
  private final Map<String, List<String>> living = new ConcurrentHashMap<>();

  /** Adds an entry, and returns true if it was new. */
  boolean add(GroupRegistryEntry entry) {
    boolean isNew = switch (entry.kind()) {
      case HEARD, HEARD_REPLICA -> !entry.equals(heard.put(entry.name(), entry));
      case VOTERS -> !entry.equals(voters.put(List.of(entry.name(), entry.id()), entry));
      case EXISTS, DELETED, SUPERSEDED -> byGroup.computeIfAbsent(entry.name(), first -> new LinkedHashSet<>())
        .add(entry);
    };
    if (isNew) {
      entries.add(entry);
    }
    if (isNew && entry.kind().isShared()) {
      living.put(entry.name(), about(entry.name()).stream()
        .filter(each -> each.kind() == Kind.EXISTS && !isDeleted(each.name(), each.id())).map(GroupRegistryEntry::id)
        .sorted().toList());
    }
    return isNew;
  }

  int size() {
    return entries.size();
  }

  /** At most {@code max} entries from position {@code first}, in the order in which they were added. */
  List<GroupRegistryEntry> from(int first, int max) {
    int begin = Math.min(first, entries.size());
    return List.copyOf(entries.subList(begin, begin + Math.min(max, entries.size() - begin)));
  }

  private Set<GroupRegistryEntry> about(String group) {
    return byGroup.getOrDefault(group, Set.of());
  }

  boolean knows(String group, String clusterId) {
    return about(group).contains(new GroupRegistryEntry(Kind.EXISTS, group, clusterId)) || isDeleted(group, clusterId);
  }

  /** True if no server may run this cluster any more. Only then does it stop reserving the group name. */
  boolean isDeleted(String group, String clusterId) {
    return wasMeant(group, clusterId)
      || about(group).contains(new GroupRegistryEntry(Kind.SUPERSEDED, group, clusterId));
  }

  /** True if this cluster was the target of a deletion, and was not merely superseded. */
  boolean wasMeant(String group, String clusterId) {
    return about(group).contains(new GroupRegistryEntry(Kind.DELETED, group, clusterId));
  }

  Optional<String> lastDeleted(String group) {
    return about(group).stream().filter(entry -> entry.kind() == Kind.DELETED).map(GroupRegistryEntry::id)
      .reduce((earlier, later) -> later);
  }

  boolean hasDeletions(String group) {
    return about(group).stream().anyMatch(entry -> entry.kind().deletes());
  }

  /** The ids of the group's clusters that are not deleted. Thread-safe, unlike most other methods. */
  List<String> living(String group) {
    return living.getOrDefault(group, List.of());
  }

  /** True if any group has a cluster, or has had one. Thread-safe. */
  boolean knowsAnyCluster() {
    return !living.isEmpty();
  }

  /** The names of the groups that have a live cluster. */
  List<String> names() {
    return byGroup.keySet().stream().filter(group -> !living(group).isEmpty()).sorted().toList();
  }

  /** Returns the voters of a cluster; empty if this server has never seen that cluster run. */
  Optional<VoterSets> voters(String group, String clusterId) {
    return Optional.ofNullable(voters.get(List.of(group, clusterId))).map(entry -> VoterSets.parse(entry.detail()));
  }

  /** The entries that delete a cluster, and supersede all other live clusters of the same name. */
  List<GroupRegistryEntry> deleting(String group, String clusterId) {
    return order(group, clusterId, living(group).stream());
  }

  /** The entries that delete a cluster but no other live cluster. They repeat the SUPERSEDED entries of that name. */
  List<GroupRegistryEntry> deletingOnly(String group, String clusterId) {
    return order(group, clusterId, about(group).stream().filter(entry -> entry.kind() == Kind.SUPERSEDED)
      .map(GroupRegistryEntry::id));
  }

  private static List<GroupRegistryEntry> order(String group, String clusterId, Stream<String> others) {
    return Stream.concat(Stream.of(new GroupRegistryEntry(Kind.DELETED, group, clusterId)), others
      .filter(other -> !other.equals(clusterId)).map(other -> new GroupRegistryEntry(Kind.SUPERSEDED, group, other)))
      .limit(RegistryMessages.MAX_ENTRIES_PER_MESSAGE).toList();
  }

  boolean isReadReplica(String server) {
    return Optional.ofNullable(heard.get(server)).filter(entry -> entry.kind() == Kind.HEARD_REPLICA).isPresent();
  }

  /**
   * Returns the other servers that are known to have no cluster of this group, in the form of members of the group. The
   * list is empty if a cluster may exist. Only servers with the same peers count, because otherwise two majorities need
   * not overlap.
   */
  List<Member> vouchesAmong(String group, String peers) {
    return !living(group).isEmpty() ? List.of() : heard.values().stream().filter(entry -> entry.detail().equals(peers))
      .map(entry -> new Member(entry.id(), entry.name() + GroupName.path(group),
        entry.kind() == Kind.HEARD ? MemberRole.VOTER : MemberRole.LEARNER).placed("", entry.kind() != Kind.HEARD))
      .toList();
  }
}
