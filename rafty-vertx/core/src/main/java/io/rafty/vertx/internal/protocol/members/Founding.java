package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.protocol.raft.FoundingFormat;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * How a cluster is founded. All its servers begin with the same first entry, as if they had agreed on it in term 1.
 *
 * <p>Servers found a cluster together only when <em>each</em> configured server has answered that it is fresh, or that
 * it has founded this cluster with this very server, and all were given the same addresses. So a server that has lost
 * its disk can never found a running cluster again: another server would answer that it exists. The server is not a
 * founder any more either, since founders are listed with their incarnations. A leader must add it again.
 *
 * <p>A group need not wait for a minority, if a majority can <em>vouch</em> that it is new: see {@link #vouch}. The
 * absent servers are then members of no incarnation. So a leader needs a majority of all voters, each of which begins
 * with only one first entry, and at most one of several attempts ever gets a leader.
 */
final class Founding {

  /** The term of the first entry. The first leader is elected in the next term. */
  static final long FIRST_TERM = 1;

  private static final String NO_VOTER = "read replicas cannot bootstrap a cluster: add a voting server to the peers";

  /** Servers that start together should all be founders, so a majority waits for so many election timeouts. */
  private static final int PATIENCE = 2;

  private final Replica replica;
  private final long began;

  /** The other servers by address, while this server vouches. */
  private final Map<String, Member> known = new TreeMap<>();
  private List<String> registered = List.of();

  Founding(Replica replica) {
    this.replica = replica;
    this.began = replica.now();
  }

  /**
   * The owner of this server knows that no earlier life of it can have been in a cluster at these addresses.
   *
   * @param others the other servers, as they would be members if they are absent; empty if it does not know that
   */
  void vouch(List<Member> others) {
    known.clear();
    others.forEach(other -> known.put(other.address(), other));
  }

  /** The registry of groups has these clusters under this group's name. While there is any, no other is founded. */
  void registered(List<String> clusterIds) {
    registered = clusterIds;
  }

  private String alreadyRegistered() {
    return registered.isEmpty() ? "" : "this group already exists as cluster " + String.join(" and ", registered)
      + ", so this server does not bootstrap it again: add a server that runs the group to the peers, or put the"
      + " group's folder back. Only if its data is lost or no longer needed, call RaftGroups.delete with the name and"
      + " that id";
  }

  /** What this fresh server tells a founder, if anything: itself as a member, and as a voter only if it vouches. */
  Configuration offer() {
    Member self = format().map(format -> format.offer(self())).orElseGet(this::self);
    return known.isEmpty() && self.zone().isEmpty() && !self.readReplica() && format().isEmpty() ? Configuration.NONE
      : new Configuration(Configuration.NO_CLUSTER, List.of(known.isEmpty() ? self.as(MemberRole.LEARNER) : self));
  }

  private Optional<FoundingFormat> format() {
    return replica.applied().foundingFormat();
  }

  /** Draws the id of a cluster. {@code others} has the offer of each other founder, if it has made one. */
  private String newClusterId(List<Optional<Member>> others) {
    return replica.randomId() + format()
      .filter(format -> others.stream().allMatch(offer -> offer.filter(format::isOfferedBy).isPresent()))
      .map(FoundingFormat::idSuffix).orElse("");
  }

  /**
   * The hard state and the first entry are written together, but a crash can leave one without the other. No other
   * server has learned of a cluster founded in this way, and a server that was added has acknowledged nothing before
   * its first entry. So a server without entries is fresh again, but it keeps its identity and its vote.
   */
  static RecoveredLog freshWithoutEntries(RecoveredLog recovered) {
    HardState hard = recovered.hardState();
    if (hard.fresh() || recovered.lastIndex() > 0) {
      return recovered;
    }
    HardState fresh = new HardState(hard.server(), Configuration.NO_CLUSTER, hard.term(), hard.votedFor());
    return new RecoveredLog(fresh, 0, recovered.termRuns(), recovered.configurations());
  }

  /** Founds a cluster of this server alone. Returns why it must wait; empty if it has founded one. */
  String withoutPeers(SingleNodeBootstrap lone) {
    String objection = registered.isEmpty() ? lone.objection() : alreadyRegistered();
    if (replica.options().isReadReplica()) {
      return NO_VOTER;
    }
    if (objection.isEmpty()) {
      begin(new Configuration(newClusterId(List.of()), List.of(self())));
    }
    return objection;
  }

  /**
   * Founds a cluster, or joins the one that another server has founded, if all servers agree.
   *
   * @param peers   the addresses that this server was given, with its own
   * @param answers the last answer from each of the other addresses
   * @param recent  whether the answer from an address is recent: founders are listed with their current incarnations
   * @return what this server waits for, as a message to the operator; empty once the cluster is founded
   */
  String together(List<String> peers, Map<String, JoinResponse> answers, Predicate<String> recent) {
    List<Configuration> founded = answers.values().stream().filter(answer -> answer.standing() == Standing.FOUNDED)
      .map(JoinResponse::configuration).distinct().toList();
    Optional<Configuration> own = founded.stream().filter(this::isMember).findFirst();
    if (own.isPresent() && (founded.size() == 1 || founded.stream().anyMatch(Founding::isOfMajority))) {
      // This server's vote may be the one that is missing: it does not wait for servers that are silent now.
      begin(own.get());
      return "";
    }
    if (isForMajority(peers, answers, recent)) {
      Map<String, JoinResponse> present = new TreeMap<>(answers);
      present.keySet().removeIf(recent.negate());
      return draw(present, absent(peers, present.keySet()));
    }
    for (String name : peers) {
      JoinResponse answer = answers.get(name);
      if (!name.equals(replica.options().getAddress())) {
        if (answer == null) {
          return "waiting for a response from " + name;
        }
        if (answer.standing() != Standing.FRESH && answer.standing() != Standing.FOUNDED) {
          return "discovered a cluster at " + name + ": waiting for its leader to add this server";
        }
        if (!normal(answer.peers()).equals(normal(peers))) {
          return name + " was given the addresses " + answer.peers() + ", but this server was given " + peers
            + ": give all servers the same addresses, or start them one after the other";
        }
      }
    }
    if (!founded.isEmpty()) {
      return founded.size() > 1
        ? "split brain: two clusters were bootstrapped at the same addresses. Keep the cluster that has your data, stop"
          + " the servers of the other cluster, and move their data folders aside"
        : "the cluster was bootstrapped without this server: waiting for the leader to add this server";
    }
    if (!registered.isEmpty()) {
      return alreadyRegistered();
    }
    if (!peers.get(0).equals(replica.options().getAddress())) {
      return "waiting for " + peers.get(0) + " to bootstrap the cluster";
    }
    Optional<String> silent = answers.keySet().stream().filter(recent.negate()).findFirst();
    return silent.isPresent() ? "waiting for a new response from " + silent.get() : draw(answers, List.of());
  }

  private List<Member> absent(List<String> peers, Set<String> present) {
    return known.values().stream().filter(each -> peers.contains(each.address()) && !present.contains(each.address()))
      .toList();
  }

  /** True if a majority has founded this cluster without the other servers. */
  private static boolean isOfMajority(Configuration founded) {
    return founded.members().stream().anyMatch(member -> member.incarnation() == 0);
  }

  /** True if some servers are absent, all others are fresh, a majority vouches, and this server is its first. */
  private boolean isForMajority(List<String> peers, Map<String, JoinResponse> answers, Predicate<String> recent) {
    String self = replica.options().getAddress();
    if (known.isEmpty() || !registered.isEmpty() || replica.options().isReadReplica()
      || replica.now() - began < PATIENCE * replica.options().getMaxElectionTimeout()
      || !peers.stream().allMatch(peer -> peer.equals(self) || known.containsKey(peer))
      || !answers.values().stream().allMatch(answer -> answer.standing() == Standing.FRESH
        && normal(answer.peers()).equals(normal(peers)))) {
      return false;
    }
    Map<String, Member> present = new TreeMap<>();
    present.put(self, self());
    answers.forEach((address, answer) -> {
      if (recent.test(address)) {
        present.put(address, offered(answer).orElse(founder(answer.server(), address).as(MemberRole.LEARNER)));
      }
    });
    List<String> vouching = peers.stream()
      .filter(peer -> Optional.ofNullable(present.get(peer)).filter(each -> each.role().votes()).isPresent()).toList();
    int voters = peers.size() - (int) Stream.concat(present.values().stream(), absent(peers, present.keySet()).stream())
      .filter(Member::readReplica).count();
    return present.size() < peers.size() && vouching.size() >= Quorum.majority(voters) && vouching.get(0).equals(self);
  }

  private static Optional<Member> offered(JoinResponse answer) {
    return answer.configuration().member(answer.server());
  }

  private static List<String> normal(List<String> peers) {
    return peers.stream().map(Addresses::normal).toList();
  }

  private boolean isMember(Configuration founded) {
    return founded.member(replica.selfId()).filter(member -> member.serverId().equals(replica.self())).isPresent();
  }

  private String draw(Map<String, JoinResponse> answers, List<Member> absent) {
    Map<String, Member> members = new TreeMap<>();
    members.put(replica.selfId(), self());
    for (Map.Entry<String, JoinResponse> answer : new TreeMap<>(answers).entrySet()) {
      ServerId server = answer.getValue().server();
      String id = server.name();
      // as the server spells its address, or it would seem to have moved
      String address = answer.getValue().peers().stream().filter(peer -> Addresses.same(peer, answer.getKey()))
        .findFirst().orElse(answer.getKey());
      Member founder = founder(server, address);
      if (members.put(id, offered(answer.getValue()).map(own -> placed(founder, own.zone(), own.readReplica()))
        .orElse(founder)) != null) {
        return twice(id);
      }
    }
    for (Member member : absent) {
      if (members.put(member.id(), member) != null) {
        return twice(member.id());
      }
    }
    if (members.values().stream().allMatch(Member::readReplica)) {
      return NO_VOTER;
    }
    String clusterId = newClusterId(Stream.concat(answers.values().stream().map(Founding::offered),
      absent.stream().map(_ -> Optional.<Member>empty())).toList());
    begin(new Configuration(clusterId, new ArrayList<>(members.values())));
    return "";
  }

  private static String twice(String id) {
    return "two servers have the id '" + id + "': give each server its own id";
  }

  private Member self() {
    RaftOptions options = replica.options();
    return placed(founder(replica.self(), options.getAddress()), options.getZone(), options.isReadReplica());
  }

  private static Member placed(Member founder, String zone, boolean readReplica) {
    return founder.placed(zone, readReplica).as(readReplica ? MemberRole.LEARNER : MemberRole.VOTER);
  }

  private static Member founder(ServerId server, String address) {
    return new Member(server.name(), address, MemberRole.VOTER).in(server.incarnation());
  }

  private void begin(Configuration configuration) {
    replica.joinCluster(configuration.clusterId(), FIRST_TERM);
    Invariant.check(replica.log().lastIndex() == 0, "a fresh server has no entries", replica.log().lastIndex(), 0);
    replica.append(new LogEntry(1, FIRST_TERM, EntryType.CONFIGURATION, configuration.toBuffer()));
  }
}
