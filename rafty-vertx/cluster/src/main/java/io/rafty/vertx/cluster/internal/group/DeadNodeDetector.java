package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.options.Hosts;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Knows which nodes are gone. A node is gone if it has closed, if another process has its address or its data folder,
 * or if an operator has declared it dead. Silence proves nothing, and neither does absence from DNS.
 */
public final class DeadNodeDetector {

  private static final int MAX_NODES = 2_000;

  /** The last roll call that has asked an address, and for how long roll calls have found it silent. */
  private record LastRollCall(long time, boolean silent, long silentMillis) {
  }

  /** A node that may have had a vote since this node was last healthy. */
  private final class Node {

    private final long knownSince = env.now();
    private final String address;
    /** It has closed, or was replaced at its address. */
    private boolean ended;
    private Optional<String> folderId = Optional.empty();

    private Node(String address) {
      this.address = address;
    }
  }

  private final Self self;
  private final Env env;
  private final long retentionMillis;
  /** By node id, the oldest first. */
  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final Set<String> declaredDead = new TreeSet<>();
  private long declaredAt;
  private Map<String, String> lastMissing = Map.of();
  private final Map<String, LastRollCall> calls = new HashMap<>();
  private Set<String> discoveredAddresses = Set.of();
  /** The addresses at which this node has answered itself, or is a member. */
  private final Set<String> own = new TreeSet<>();
  private long slowestAnswer;

  DeadNodeDetector(Self self) {
    this.self = self;
    this.env = self.host().env();
    this.retentionMillis = 4 * self.options().getNodeTimeout();
  }

  /** Remembers the nodes of a group in memory, until {@link #keepOnly}. */
  void know(Configuration members) {
    members.everybody().forEach(member -> know(Replica.nodeId(member.id()), Replica.nodeAddress(member)));
  }

  private void know(String nodeId, String address) {
    if (nodeId.equals(self.id())) {
      own.add(address);
    } else if (!address.isEmpty() && nodes.putIfAbsent(nodeId, new Node(address)) == null) {
      declaredDead.remove(address);
      nodes.remove(nodes.size() > MAX_NODES ? nodes.keySet().iterator().next() : "");
    }
  }

  /** Takes an entry of {@link #lastMissing()}. A node without an address has ended. */
  public void restoreMissing(String nodeId, String address) {
    know(nodeId, address);
    if (address.isEmpty() && nodes.containsKey(nodeId)) {
      nodes.get(nodeId).ended = true;
    }
  }

  public void forget(String nodeId) {
    nodes.remove(nodeId);
  }

  /** This node is healthy with these members, so no other node matters. Others get time to read a declaration. */
  public void keepOnly(Stream<Configuration> groups) {
    nodes.keySet().retainAll(new TreeSet<>(groups.flatMap(members -> members.everybody().stream())
      .map(member -> Replica.nodeId(member.id())).toList()));
    declaredDead.removeIf(address -> env.now() - declaredAt > retentionMillis);
    lastMissing = Map.of();
  }

  /** Lasts until a node responds or joins at the address, or this node is healthy again. */
  void declareDead(Collection<String> addresses) {
    self.host().log(Env.Level.WARNING, "an operator has declared the nodes at " + addresses + " dead");
    declaredDead.addAll(addresses);
    declaredAt = env.now();
  }

  public List<String> declaredDead() {
    return List.copyOf(declaredDead);
  }

  /** A declaration counts for all nodes that reach the node on which it was made. */
  private boolean isDeclaredDead(String address, RollCall roll) {
    return declaredDead.contains(address)
      || roll.answers().values().stream().anyMatch(there -> there.declaredDead().contains(address));
  }

  public void discovered(List<String> addresses) {
    discoveredAddresses = Set.copyOf(addresses);
  }

  /** The last addresses that discovery has listed. */
  public Set<String> discoveredAddresses() {
    return discoveredAddresses;
  }

  /**
   * Only silence that was observed counts: this process may have stood still between two roll calls. A node also
   * waits for the nodes that others miss, so that it cannot outlive them and then take their side for the cluster.
   */
  void called(RollCall roll, boolean askedAll) {
    long now = env.now();
    calls.values().removeIf(call -> now - call.time > retentionMillis);
    for (String address : roll.asked()) {
      LastRollCall last = calls.get(address);
      boolean silent = !roll.answers().containsKey(address);
      calls.put(address, new LastRollCall(now, silent, !silent || last == null || !last.silent ? 0
        : last.silentMillis + Math.min(now - last.time, self.timing().nodeTimeout())));
    }
    own.addAll(roll.addressesOf(self.id()));
    if (askedAll) {
      new LinkedHashMap<>(nodes).forEach((id, node) -> Optional.ofNullable(roll.answers().get(node.address))
        .filter(there -> !there.nodeId().equals(id) && node.knownSince < roll.begin()).ifPresent(successor -> {
          node.ended = true;
          know(successor.nodeId(), node.address);
        }));
      lastMissing = missing(roll);
      nodes.entrySet().stream().filter(at -> at.getValue().ended).forEach(at -> lastMissing.put(at.getKey(), ""));
    }
    roll.answers().values().forEach(there -> there.missing().forEach(this::restoreMissing));
  }

  /** A response has come after so many milliseconds, perhaps too late for its roll call. Slow is not dead. */
  public void onResponse(String address, RollCallResponse there, long millis) {
    slowestAnswer = Math.max(slowestAnswer, millis);
    calls.computeIfPresent(address, (same, call) -> new LastRollCall(call.time, false, 0));
    declaredDead.remove(address);
    Optional.ofNullable(nodes.get(there.nodeId())).filter(node -> there.founds()).ifPresent(node -> {
      node.ended = false;
      node.folderId = there.folderId();
    });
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
  public Set<String> addresses() {
    Set<String> all = new TreeSet<>(discoveredAddresses);
    nodes.values().stream().filter(node -> !node.ended).forEach(node -> all.add(node.address));
    return all;
  }

  /** A member has no address if a leader has found another server there. */
  boolean isGone(Member member, RollCall roll) {
    return member.address().isEmpty() || isGone(Replica.nodeId(member.id()), Replica.nodeAddress(member), roll);
  }

  private boolean isGone(String nodeId, String address, RollCall roll) {
    if (nodeId.equals(self.id()) || !roll.addressesOf(nodeId).isEmpty()) {
      return false;
    }
    Node node = nodes.getOrDefault(nodeId, new Node(address));
    Optional<String> folder = Optional.of(node.folderId.orElse(nodeId));
    return node.ended || roll.answers().containsKey(address) || roll.strangers().contains(address)
      || isDeclaredDead(address, roll) || isPortClosed(address, roll)
      || roll.answers().values().stream().anyMatch(there -> there.folderId().equals(folder));
  }

  /** If all nodes are on this machine, the operating system tells that a process has ended. */
  private boolean isPortClosed(String address, RollCall roll) {
    return self.binding().onLoopback() && roll.asked().contains(address) && !roll.unknown().contains(address)
      && silentFor(List.of(address), self.options().getSharedData().getLeaseMillis() + self.timing().answer());
  }

  /** The addresses, by node id, of the known nodes that neither have responded nor are gone. */
  public Map<String, String> missing(RollCall roll) {
    Map<String, String> missing = new TreeMap<>();
    nodes.forEach((id, node) -> missing.put(id, node.address));
    missing.keySet().removeAll(roll.present());
    missing.entrySet().removeIf(node -> isGone(node.getKey(), node.getValue(), roll));
    return missing;
  }

  /** For other nodes: the missing nodes, and with an empty address the ended nodes. Empty while healthy. */
  public Map<String, String> lastMissing() {
    return lastMissing;
  }

  /**
   * The addresses at which a cluster may run: those of missing nodes, and the silent ones that discovery lists. The
   * nodes that this one knew may have passed their votes on before they went.
   *
   * @param exceptClosed skips the addresses of closed nodes; only safe while the directory would list new nodes there
   */
  public Set<String> addressesToAwait(RollCall roll, boolean exceptClosed) {
    Set<String> awaited = new TreeSet<>(discoveredAddresses);
    awaited.removeIf(address -> own.contains(address) || isDeclaredDead(address, roll)
      || (roll.asked().contains(address) && !roll.unknown().contains(address))
      || (exceptClosed && nodes.values().stream().anyMatch(node -> node.ended && node.address.equals(address))));
    awaited.addAll(missing(roll).values());
    return awaited;
  }

  /** Why a cluster may run where this node cannot see it, with advice; empty if none can. */
  public Optional<String> splitBrainRisk(RollCall roll, boolean exceptClosed) {
    return Optional.of(addressesToAwait(roll, exceptClosed)).filter(silent -> !silent.isEmpty())
      .map(silent -> "make sure that these nodes have stopped before you declare them dead: " + silent + ". Shared data"
      + " and HA verticles are waiting, to prevent a split brain. If any of these nodes, or any other unreachable node,"
      + " is still running, leave it running and fix the network, firewall or network policy. Otherwise pass the"
      + " addresses to RaftClusterManager.declareDead on this node, or to the route /dead of its cluster page");
  }
}
