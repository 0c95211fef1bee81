package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The configuration in force: the latest one in the log, committed or not (dissertation, section 4.1). When the log is
 * truncated, the previous one is in force again.
 */
public final class Membership {

  private record Placed(long index, Configuration configuration, Configuration electorate, List<Member> others,
    Optional<Member> voting) {
  }

  private record Applied(long index, Configuration configuration) {
  }

  private final String selfId;
  private final List<Placed> placed = new ArrayList<>();
  /** The last applied configuration, if it is older than all placed ones: a recovered log reports only its last. */
  private Optional<Applied> earlier;
  private final Map<String, String> metAt = new TreeMap<>();
  /** For each skipped entry, the first configuration that is known to list it. */
  private final TreeMap<Long, Long> skippedBy = new TreeMap<>();
  private final Map<EncodedEntryRange, Configuration> readInTurn = new IdentityHashMap<>();

  /**
   * Reads the configurations of a recovered log.
   *
   * @param snapshot       the snapshot with which the log begins
   * @param configurations the configuration entries of the log; those that the snapshot covers are ignored
   */
  Membership(String selfId, Optional<SnapshotMeta> snapshot, List<LogEntry> configurations) {
    this.selfId = selfId;
    this.earlier = snapshot.map(meta -> new Applied(meta.configurationIndex(), meta.configuration()));
    snapshot.ifPresent(meta -> listSkipped(meta.configurationIndex(), meta.configuration()));
    // the log may report only its last two configurations: one between these and the snapshot's would then be unknown
    snapshot.filter(meta -> configurations.size() < 2 || configurations.get(0).index() <= meta.configurationIndex())
      .ifPresent(this::resetTo);
    configurations.stream().filter(entry -> entry.index() > index())
      .forEach(entry -> place(entry.index(), Configuration.fromBuffer(entry.data())));
  }

  /** A snapshot replaces the whole log. */
  void resetTo(SnapshotMeta meta) {
    placed.clear();
    skippedBy.clear();
    place(meta.configurationIndex(), meta.configuration());
  }

  Configuration current() {
    return placed.isEmpty() ? Configuration.NONE : latest().configuration();
  }

  /** The configuration in force without its learners, so that counting a quorum costs nothing for them. */
  Configuration electorate() {
    return placed.isEmpty() ? Configuration.NONE : latest().electorate();
  }

  /** The bit of a voter in a set that servers with the same configuration exchange; 0 if there is none for it. */
  long bit(String id) {
    Configuration now = current();
    int place = now.everybody().stream().map(Member::id).filter(now::isVoter).toList().indexOf(id);
    return place < 0 || place >= Long.SIZE - 1 ? 0 : 1L << place;
  }

  /** The latest configuration up to entry {@code index}, if it is still known. */
  Configuration at(long index) {
    for (int i = placed.size() - 1; i >= 0; i--) {
      if (placed.get(i).index() <= index) {
        return placed.get(i).configuration();
      }
    }
    return Configuration.NONE;
  }

  /** The index of the configuration in force, 0 if there is none. */
  public long index() {
    return placed.isEmpty() ? 0 : latest().index();
  }

  /** True if this server, in the given incarnation, votes in the configuration in force. Each turn asks. */
  boolean isVoter(ServerId self) {
    Optional<Member> voting = placed.isEmpty() ? Optional.empty() : latest().voting();
    return voting.isPresent() && voting.get().incarnation() == self.incarnation();
  }

  /** True if a server was a voter before the latest change. */
  boolean votedBefore(ServerId server) {
    if (placed.size() < 2) {
      return false;
    }
    Configuration before = placed.get(placed.size() - 2).configuration();
    return before.isVoter(server.name()) && before.member(server).isPresent();
  }

  /** True if no known configuration has this incarnation of a server as a voter. */
  public boolean neverVoted(ServerId server) {
    return placed.stream().flatMap(each -> each.configuration().everybody().stream())
      .noneMatch(member -> member.serverId().equals(server) && member.role().votes());
  }

  /** All other members, learners included: they receive the log. */
  public List<Member> others() {
    return placed.isEmpty() ? List.of() : latest().others();
  }

  /** The address at which a member is reached: where it was last found, until the log has its new address. */
  public String addressOf(Member member) {
    return metAt.getOrDefault(member.id(), member.address());
  }

  /**
   * A member was found at an address. This allows members to find each other after all of them have moved. A server
   * ignores answers of its own: otherwise it could never learn better from itself, and as the leader it would keep the
   * address from its real owner.
   */
  public void met(ServerId server, String address) {
    if (server.name().equals(selfId)) {
      return;
    }
    Optional<Member> met = current().member(server);
    if (met.filter(member -> !member.address().equals(address)).isPresent()) {
      metAt.put(server.name(), address);
    } else if (met.isPresent()) {
      metAt.remove(server.name());
    }
  }

  /** Parses an entry once, although it is first screened and then appended: with many members, that takes long. */
  public Configuration read(EncodedEntryRange entry) {
    return readInTurn.computeIfAbsent(entry, unread -> Configuration.fromBuffer(unread.data(unread.firstIndex())));
  }

  void turnEnded() {
    if (!readInTurn.isEmpty()) {
      readInTurn.clear();
    }
  }

  void appended(EncodedEntryRange run) {
    if (run.type() == EntryType.CONFIGURATION) {
      place(run.firstIndex(), read(run));
    }
  }

  private void place(long index, Configuration configuration) {
    List<Member> voters = configuration.members().stream().filter(member -> member.role().votes()).toList();
    Configuration electorate = voters.size() == configuration.members().size() ? configuration
      : new Configuration(configuration.clusterId(), voters, configuration.outgoing(), List.of(), List.of());
    placed.add(new Placed(index, configuration, electorate,
      configuration.everybody().stream().filter(member -> !member.id().equals(selfId)).toList(),
      configuration.member(selfId).filter(self -> configuration.isVoter(selfId))));
    listSkipped(index, configuration);
    metAt.entrySet().removeIf(met -> configuration.member(met.getKey())
      .filter(member -> !member.address().equals(met.getValue())).isEmpty());
  }

  private void listSkipped(long index, Configuration configuration) {
    configuration.skipped().forEach(skipped -> skippedBy.putIfAbsent(skipped, index));
  }

  /** The first configuration that is known to skip an entry. */
  long skippedBy(long index) {
    return skippedBy.getOrDefault(index, Long.MAX_VALUE);
  }

  /**
   * The commit index to tell a follower whose log will match up to {@code matching}. It ends before any entry that is
   * skipped by a later configuration: the follower would apply that entry before it learns of the decision.
   */
  long commitFor(long matching, long commitIndex) {
    if (skippedBy.isEmpty()) {
      return commitIndex;
    }
    return skippedBy.entrySet().stream().filter(skip -> skip.getValue() > matching).findFirst()
      .map(skip -> Math.min(commitIndex, skip.getKey() - 1)).orElse(commitIndex);
  }

  void truncatedFrom(long index) {
    skippedBy.values().removeIf(by -> by >= index);
    placed.removeIf(each -> each.index() >= index);
  }

  /**
   * Removes configurations before the last applied one. They can never be in force again, nor belong to a future
   * snapshot.
   */
  void applied(long lastApplied) {
    while (placed.size() > 1 && placed.get(1).index() <= lastApplied) {
      placed.remove(0);
    }
  }

  /** A configuration is being applied. */
  void reached(EncodedEntryRange run) {
    if (!isPlacedAt(run.firstIndex())) {
      earlier = Optional.of(new Applied(run.firstIndex(), Configuration.fromBuffer(run.data(run.firstIndex()))));
    }
  }

  private boolean isPlacedAt(long index) {
    return !placed.isEmpty() && placed.get(0).index() <= index;
  }

  private Applied appliedAt(long lastApplied) {
    return isPlacedAt(lastApplied) ? new Applied(placed.get(0).index(), placed.get(0).configuration())
      : earlier.filter(known -> known.index() <= lastApplied).orElse(new Applied(0, Configuration.NONE));
  }

  /** The last configuration that has been applied; {@link Configuration#NONE} before the first. */
  public Configuration inState(long lastApplied) {
    return appliedAt(lastApplied).configuration();
  }

  /** Describes a snapshot of everything that has been applied. */
  public SnapshotMeta snapshot(long lastApplied, long term) {
    Applied inForce = appliedAt(lastApplied);
    return new SnapshotMeta(lastApplied, term, inForce.configuration(), inForce.index());
  }

  private Placed latest() {
    return placed.get(placed.size() - 1);
  }
}
