package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.options.Hosts;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Knows which nodes are provably gone. There are two proofs: another process answers at the node's address, or working
 * discovery has stopped listing it, and it has been silent, for longer than every lease. Silence alone proves nothing.
 */
public final class Fates {

  /** DNS may take this many milliseconds to show a new node: twice what Kubernetes lets its answers be cached. */
  private static final long DNS_LAG = 60_000;
  /**
   * An answer that DNS gave before a node came is either stale, or true again because the node is gone. Only time can
   * tell: after these milliseconds it counts. Kubernetes waits as long before it gives up the pods of a silent machine.
   */
  private static final long STALE_DNS = 300_000;
  private static final int MOST_NODES = 2_000;
  private static final int MOST_LISTINGS = 100;

  /** One life of a node. */
  private static final class Life {

    private final String address;
    /** The listings up to this number may be older than this life: they came before it was known, or listed. */
    private long lastEarlier;
    private boolean wasListed;
    private Optional<Long> unlistedSince = Optional.empty();
    /** The same, by listings that are newer than this life. */
    private Optional<Long> droppedSince = Optional.empty();

    private Life(String address, Set<String> listing, long listings) {
      this.address = address;
      this.lastEarlier = listings;
      this.wasListed = listing.contains(address);
    }

    private void looked(boolean unlisted, boolean mayBeStale, long now) {
      unlistedSince = unlisted ? unlistedSince.or(() -> Optional.of(now)) : Optional.empty();
      droppedSince = unlisted && !mayBeStale ? droppedSince.or(() -> Optional.of(now)) : Optional.empty();
    }

    private boolean wasUnlistedBy(long time) {
      return droppedSince.filter(since -> time - since >= (wasListed ? 0 : DNS_LAG)).isPresent()
        || unlistedSince.filter(since -> time - since >= STALE_DNS).isPresent();
    }
  }

  /** The last roll call that has asked an address, and for how long roll calls have found it silent. */
  private record Call(long time, boolean silent, long silentMillis) {
  }

  private final String ownId;
  private final Host host;
  private final RaftClusterOptions options;
  private final Timing timing;
  /** By the ids of the nodes, the oldest first. */
  private final Map<String, Life> lives = new LinkedHashMap<>();
  private final Map<String, Call> calls = new HashMap<>();
  private Set<String> listing = Set.of();
  /** The different answers of discovery, numbered in the order in which each first came. */
  private final Map<Set<String>, Long> listings = new LinkedHashMap<>();
  private long lastListing;
  /** When the last lookup began, if it has succeeded. */
  private Optional<Long> listedAt = Optional.empty();
  /** The addresses at which this node has answered itself, or is a member. */
  private final Set<String> own = new TreeSet<>();
  private long slowestAnswer;

  Fates(String ownId, Host host, RaftClusterOptions options) {
    this.ownId = ownId;
    this.host = host;
    this.options = options;
    this.timing = Timing.of(options);
  }

  /** Remembers the nodes of a group, until {@link #keepOnly}. */
  void know(Configuration members) {
    members.everybody().forEach(member -> know(Replica.nodeId(member.id()), Replica.nodeAddress(member)));
  }

  private void know(String nodeId, String address) {
    if (nodeId.equals(ownId)) {
      own.add(address);
    } else if (!address.isEmpty() && !lives.containsKey(nodeId)) {
      lives.put(nodeId, new Life(address, listing, lastListing));
      if (lives.size() > MOST_NODES) {
        lives.remove(lives.keySet().iterator().next());
      }
    }
  }

  /** True if DNS has yet to show one of these members. One that dies before that is waited for a minute longer. */
  boolean hasNeverListed(Configuration members) {
    return !options.getDns().isEmpty() && members.everybody().stream().map(member -> Replica.nodeId(member.id()))
      .map(lives::get).anyMatch(life -> life != null && !life.wasListed);
  }

  /** All is well with these members, so no other node matters any more. */
  public void keepOnly(Stream<Configuration> groups) {
    lives.keySet().retainAll(new TreeSet<>(groups.flatMap(members -> members.everybody().stream())
      .map(member -> Replica.nodeId(member.id())).toList()));
  }

  /** A lookup that began at that time has succeeded. */
  public void discovered(List<String> addresses, long asked) {
    listing = Set.copyOf(addresses);
    listedAt = Optional.of(asked);
    listings.computeIfAbsent(listing, unseen -> ++lastListing);
    if (listings.size() > MOST_LISTINGS) {
      listings.remove(listings.keySet().iterator().next());
    }
    long now = host.env().now();
    boolean works = discoveryWorks();
    for (Life life : lives.values()) {
      boolean listed = listing.contains(life.address);
      life.lastEarlier = listed && !life.wasListed ? lastListing : life.lastEarlier;
      life.wasListed |= listed;
      life.looked(works && !listed, mayPredate(life), now);
    }
  }

  /** A cache, or a second name server, may repeat an answer from before a life began. */
  private boolean mayPredate(Life life) {
    return !listing.contains(life.address) && listings.getOrDefault(listing, 0L) <= life.lastEarlier;
  }

  public void discoveryFailed() {
    listedAt = Optional.empty();
    lives.values().forEach(life -> life.looked(false, false, host.env().now()));
  }

  /** The last addresses that discovery has listed. */
  public Set<String> listing() {
    return listing;
  }

  /** DNS that does not list this very node is out of date, or lists only the nodes that are ready. */
  private boolean discoveryWorks() {
    return options.getDns().isEmpty() || (own.stream().anyMatch(listing::contains)
      && listedAt.filter(asked -> host.env().now() - asked < memory()).isPresent());
  }

  private long memory() {
    return 4 * timing.nodeTimeout();
  }

  /** Only silence that was observed counts: this process may have stood still between two roll calls. */
  void called(RollCall roll) {
    long now = host.env().now();
    calls.values().removeIf(call -> now - call.time > memory());
    for (String address : roll.asked()) {
      Presence there = roll.answers().get(address);
      Call last = calls.get(address);
      long millis = there != null || last == null || !last.silent ? 0
        : last.silentMillis + Math.min(now - last.time, timing.nodeTimeout());
      calls.put(address, new Call(now, there == null, millis));
      if (there != null && there.nodeId().equals(ownId)) {
        own.add(address);
      }
    }
  }

  /** An answer has come after so many milliseconds, perhaps too late for its roll call. Slow is not dead. */
  void answered(String address, long millis) {
    slowestAnswer = Math.max(slowestAnswer, millis);
    calls.computeIfPresent(address, (same, call) -> new Call(call.time, false, 0));
  }

  /** The milliseconds of the slowest answer since the last call of this method. */
  long takeSlowestAnswer() {
    long slowest = slowestAnswer;
    slowestAnswer = 0;
    return slowest;
  }

  /** A node has called from this host. It is alive, even if a firewall keeps this one from calling back. */
  public void heardFrom(String callerHost) {
    String prefix = Hosts.address(callerHost, 0).replaceFirst("0$", "");
    if (calls.entrySet().stream().noneMatch(call -> !call.getValue().silent && call.getKey().startsWith(prefix))) {
      calls.keySet().removeIf(address -> address.startsWith(prefix));
    }
  }

  /** A group with members at these addresses has its majority back. Roll calls do not ask them any more. */
  void reached(Set<String> addresses) {
    calls.keySet().removeAll(addresses);
  }

  /** True if nothing has been heard from any of these addresses for so long. */
  public boolean silentFor(Collection<String> addresses, long millis) {
    return addresses.stream().map(calls::get).allMatch(call -> call != null && call.silentMillis >= millis);
  }

  /** Where a roll call must ask before anything is concluded from it. */
  Set<String> addresses() {
    Set<String> all = new TreeSet<>(listing);
    lives.values().forEach(life -> all.add(life.address));
    return all;
  }

  /** A member has no address if a leader has found another server there. */
  boolean isGone(Member member, RollCall roll) {
    return member.address().isEmpty() || isGone(Replica.nodeId(member.id()), Replica.nodeAddress(member), roll);
  }

  private boolean isGone(String nodeId, String address, RollCall roll) {
    if (nodeId.equals(ownId) || roll.present().contains(nodeId)) {
      return false;
    }
    return roll.answers().containsKey(address) || roll.strangers().contains(address)
      || (roll.asked().contains(address) && silentFor(List.of(address), proof()) && isUnlisted(nodeId, address, roll));
  }

  private long proof() {
    return options.getSharedData().getLeaseMillis() + timing.answer();
  }

  /**
   * Stale DNS lacks the nodes that have come since. So it must give a new answer, and have listed the node or had the
   * time to; or keep to an old one for long. On one machine, discovery is the search for open ports; a list of peers
   * need not name all nodes.
   */
  private boolean isUnlisted(String nodeId, String address, RollCall roll) {
    if (options.getDns().isEmpty()) {
      return options.getPeers().isEmpty() && !roll.silent().contains(address) && !roll.refusals().containsKey(address);
    }
    Life life = lives.get(nodeId);
    return life != null && discoveryWorks() && life.wasUnlistedBy(listedAt.orElseThrow() - proof());
  }

  /** The addresses of those members that neither have answered nor are gone. */
  public List<String> missing(Configuration members, RollCall roll) {
    Set<String> present = roll.present();
    return members.everybody().stream().filter(member -> !Replica.nodeId(member.id()).equals(ownId)
      && !present.contains(Replica.nodeId(member.id())) && !isGone(member, roll)).map(Replica::nodeAddress).toList();
  }

  /** The same of all nodes that this one remembers. */
  public List<String> missing(RollCall roll) {
    Set<String> present = roll.present();
    return lives.entrySet().stream().filter(life -> !present.contains(life.getKey())
      && !isGone(life.getKey(), life.getValue().address, roll)).map(life -> life.getValue().address).toList();
  }

  /** The addresses that discovery lists, and at which a node of this application may be, though none has answered. */
  public List<String> unanswered(RollCall roll) {
    return listing.stream().filter(address -> !own.contains(address) && (!roll.asked().contains(address)
      || roll.silent().contains(address) || roll.refusals().containsKey(address))).sorted().toList();
  }

  /**
   * Why a cluster may run where this node cannot see it, with advice; empty if none can. Any silent address may hide
   * one: the nodes that this one knew may have passed their votes on before they went.
   *
   * @param missing the addresses of nodes that matter, though discovery may not list them
   */
  public Optional<String> doubt(Collection<String> missing, RollCall roll) {
    if (!discoveryWorks()) {
      return Optional.of("it waits until DNS lists this node under '" + options.getDns() + "': check DNS. In"
        + " Kubernetes, the Service must be headless, with publishNotReadyAddresses");
    }
    Set<String> awaited = new TreeSet<>(missing);
    awaited.addAll(unanswered(roll));
    return awaited.isEmpty() ? Optional.empty() : Optional.of("it waits for " + awaited + ", where a cluster may be:"
      + " check the firewall or network policy. If these are dead, " + exit(awaited));
  }

  private String exit(Set<String> dead) {
    if (options.getDns().isEmpty()) {
      return options.getPeers().isEmpty() ? "end their processes" : "start nodes at these addresses";
    }
    return lives.values().stream().anyMatch(life -> dead.contains(life.address) && mayPredate(life))
      ? "wait " + STALE_DNS / 60_000 + " minutes, or start one more node at a new address: DNS gives the same answer as"
      + " before they started, and may be stale"
      : "start nodes there, or take them out of DNS by deleting their pods";
  }
}
