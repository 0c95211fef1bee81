package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.protocol.members.ServerIdentityProber.Probe;
import io.rafty.vertx.internal.protocol.members.ServerIdentityProber.Purpose;
import io.rafty.vertx.internal.protocol.raft.Beat;
import io.rafty.vertx.internal.protocol.raft.DerivedProtocolTimeout;
import io.rafty.vertx.internal.protocol.raft.Progress;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Introduces this server to others: a fresh server until it belongs to a cluster, a member whose address has changed
 * until the log has the new one, and one that leaves until it is out. It asks the servers that it knows again and
 * again, so it needs no answer in particular.
 */
final class JoinClient {

  private static final String REMOVED = "this server was removed from the cluster, or replaced: stop it";
  private static final String AWAITS_LOG = "waiting for the leader to send its log or its snapshot";

  /** A member asks the voters, and so many of the other servers in turn: in a large cluster, all may ask at once. */
  private static final int OTHERS_ASKED = 4;

  private static final List<Standing> UNDER_WAY =
    List.of(Standing.NOT_LEADER, Standing.PENDING, Standing.ACCEPTED, Standing.ADDRESS_IN_USE);

  private final Replica replica;
  private final ServerIdentityProber probes;
  private final Founding founding;
  private final SingleNodeBootstrap lone;
  private final CopyCheck copyCheck;
  private final Leaving leaving;
  private final TreeSet<String> seeds = new TreeSet<>();
  private List<String> peers;
  private boolean seedsKnown;
  private boolean lonely;
  private String leaderAddress = "";
  private long nextRound;
  private String note = "";
  private long notedAt;
  private long advisedAt = Progress.NEVER;
  private final TreeSet<String> asked = new TreeSet<>();
  /** The voters that a leader has named. They are needed if that leader goes before this server has the log. */
  private List<String> namedVoters = List.of();
  private int othersTurn;
  private long termAskedToLeave;

  /** The last term in which a leader has called this read replica, and the last whose leader knows that it is one. */
  private long calledInTerm;
  private long knownInTerm;

  /** The milliseconds between the last two rounds of a group that asks in vain; 0 after a sign of life. */
  private long pause;
  /** The server at which the admission is under way, until it is asked again; otherwise empty. */
  private String admitting = "";
  private boolean outdatedCopy;

  JoinClient(Replica replica, ServerIdentityProber probes, Founding founding, SingleNodeBootstrap lone,
             CopyCheck copyCheck, Leaving leaving) {
    this.replica = replica;
    this.probes = probes;
    this.founding = founding;
    this.lone = lone;
    this.copyCheck = copyCheck;
    this.leaving = leaving;
    this.nextRound = replica.now();
    this.peers = sortedPeers();
  }

  /** Discovery has returned these addresses of servers. */
  void seeds(List<String> addresses) {
    if (!seedsKnown && replica.fresh()) {
      nextRound = replica.now();
    }
    seedsKnown = true;
    seeds.clear();
    addresses.stream().filter(address -> !Addresses.same(address, self())).forEach(seeds::add);
    probes.forget(Purpose.ROUND, probe -> !seeds.contains(probe.address));
    peers = sortedPeers();
  }

  private List<String> sortedPeers() {
    TreeSet<String> sorted = new TreeSet<>(Comparator.comparing(Addresses::normal));
    sorted.addAll(seeds);
    sorted.add(self());
    return sorted.stream().toList();
  }

  /** All configured addresses, with this server's own, in an order that does not depend on the case of host names. */
  List<String> peers() {
    return peers;
  }

  /** Sets the conditions that say what this server waits for. */
  void describe(HealthConditions conditions) {
    String waiting = !needed() ? "" : replica.recent(notedAt) || asked.isEmpty() ? note
      : awaitsLog() ? AWAITS_LOG : "waiting for a response from " + String.join(", ", asked);
    if (replica.options().isReadReplica() && replica.configuration().isVoter(replica.selfId())
      && replica.leaderId().isEmpty() && !waiting.equals(REMOVED)) {
      waiting = "this server runs as a read replica and does not vote, but is still listed as a voter: if the others"
        + " elect no leader, restart this server without readReplica";
    }
    conditions.set(HealthConditionKind.COPY_OF_ANOTHER_SERVER, copyCheck.isCopy() ? copied() : "");
    conditions.set(HealthConditionKind.REFUSED_AS_MEMBER, waiting.equals(REMOVED) ? waiting : "");
    conditions.set(HealthConditionKind.JOINING, waiting.equals(REMOVED) ? "" : waiting);
  }

  /** True if a leader has admitted this server and is in contact with it, but the log is still empty. */
  private boolean awaitsLog() {
    return !replica.fresh() && replica.log().lastIndex() == 0 && !replica.leaderId().isEmpty();
  }

  private void note(String sentence) {
    note = sentence;
    notedAt = replica.now();
  }

  /** Notes what a leader has answered: usually what the operator should do. */
  private void advised(String sentence) {
    note(sentence);
    advisedAt = replica.now();
  }

  /** Notes what the server waits for. A recent answer of a leader is kept, because it is more specific. */
  private void waiting(String sentence) {
    if (!replica.recent(advisedAt)) {
      note(sentence);
    }
  }

  /** True while this server must introduce itself. Without entries, its admission may still be truncated. */
  boolean needed() {
    return replica.fresh() || replica.log().lastIndex() == 0 || lonely || moved() || leaves()
      || calledInTerm > knownInTerm;
  }

  /**
   * True once the leader has said that this server is a read replica. Until then it takes no entries: a leader that
   * does not know would give it a vote when it has caught up.
   */
  boolean isKnownAsReadReplica() {
    if (calledInTerm < replica.term()) {
      calledInTerm = replica.term();
      nextRound = replica.now();
      pause = 0;
    }
    return knownInTerm == calledInTerm;
  }

  /** Another server has shown a sign of life, so questions are worth their usual pace again. */
  void encouraged() {
    if (pause > replica.options().getHeartbeatInterval()) {
      nextRound = Math.min(nextRound, replica.now() + replica.options().getHeartbeatInterval());
    }
    pause = 0;
  }

  private boolean leaves() {
    return leaving.wanted() && !leaving.removed() && !replica.leaderId().equals(replica.selfId());
  }

  /** A server that leaves tells each new leader at once. Called once a turn. */
  void askToLeave() {
    if (leaves() && termAskedToLeave < replica.term() && !replica.mayBeACopy()) {
      replica.configuration().member(replica.leaderId()).ifPresent(leader -> {
        termAskedToLeave = replica.term();
        nextRound = replica.now() + replica.options().getHeartbeatInterval();
        probes.send(replica.membership().addressOf(leader), introduction());
      });
    }
  }

  JoinRequest introduction() {
    return copyCheck.introduction(peers);
  }

  /** Does not wait for the next round if the admission of this server is under way. */
  void hurryAdmission(String address, JoinResponse response) {
    String leader = response.leaderAddress().isEmpty() ? address : response.leaderAddress();
    if (UNDER_WAY.contains(response.standing()) && replica.log().lastIndex() == 0 && !leader.equals(self())) {
      admitting = leader;
    }
  }

  /** The leader is silent, perhaps because this server was removed: the others would know. */
  void missLeader() {
    if (!needed() && knowsItself() && !replica.mayBeACopy()) {
      ask();
    }
  }

  long deadline() {
    long next = needed() ? Math.min(nextRound, nextFollowUp()) : Long.MAX_VALUE;
    return knowsItself() ? Math.min(next, copyCheck.deadline()) : Long.MAX_VALUE;
  }

  private long nextFollowUp() {
    return admitting.isEmpty() || replica.log().lastIndex() > 0 ? Long.MAX_VALUE
      : probes.nextAllowed(admitting, Purpose.FOLLOW_UP);
  }

  /** True if this server has nothing to ask or to tell, until its configuration or its leader is lost. */
  boolean idle() {
    return knowsItself() && deadline() == Long.MAX_VALUE && !needed() && !copyCheck.isCopy();
  }

  /** True if this server's identity is durable. Before that, others must not learn of it: a crash would change it. */
  private boolean knowsItself() {
    return replica.writes().durable().server().equals(replica.self());
  }

  /**
   * Time has passed.
   *
   * @param nowLonely true if a member has had no leader for long: all others may have moved, or it may have been
   *                  removed
   */
  void tick(boolean nowLonely) {
    lonely = nowLonely;
    pause = needed() ? pause : 0;
    if (!knowsItself()) {
      return;
    }
    if (replica.now() >= copyCheck.deadline()) {
      copyCheck.ask();
    }
    if (replica.now() >= nextFollowUp()) {
      probes.ask(admitting, Purpose.FOLLOW_UP, introduction());
      admitting = "";
    }
    if (needed() && replica.now() >= nextRound) {
      nextRound = replica.now() + interval();
      if (!replica.mayBeACopy()) {
        introduce();
      }
    }
  }

  /** Learners that only miss their leader ask seldom: they may be many, and no election waits for them. */
  private long interval() {
    boolean patient = replica.log().lastIndex() > 0 && !replica.configuration().isVoter(replica.selfId()) && !moved()
      && !leaves();
    long usual = patient ? replica.options().getMinElectionTimeout() : replica.options().getHeartbeatInterval();
    if (!Beat.backsOff(replica.options()) || leaves()) {
      return usual;
    }
    // a server may have thousands of groups that all ask; a founder needs answers that are recent
    long longest = replica.fresh() ? replica.options().getMinElectionTimeout()
      : DerivedProtocolTimeout.PROBE_PAUSE.millis(replica.options());
    pause = Math.max(usual, Math.min(2 * pause, longest));
    return pause;
  }

  private void introduce() {
    if (!seedsKnown && replica.fresh()) {
      note("waiting for discovery to find other servers");
    } else if (replica.fresh() && seeds.isEmpty()) {
      note(founding.withoutPeers(lone));
    } else {
      ask();
    }
  }

  /** Introduces this server once to the servers that it knows. */
  void ask() {
    asked.clear();
    asked.add(leaderAddress);
    TreeSet<String> others = new TreeSet<>(seeds);
    if (replica.member(replica.self()).isEmpty()) {
      asked.addAll(namedVoters);
    }
    replica.membership().others().forEach(member ->
      (replica.configuration().isVoter(member.id()) ? asked : others).add(replica.membership().addressOf(member)));
    others.removeAll(asked);
    List<String> inTurn = new ArrayList<>(others);
    if (!replica.fresh() && inTurn.size() > OTHERS_ASKED) {
      othersTurn += OTHERS_ASKED;
      Collections.rotate(inTurn, othersTurn);
      inTurn = inTurn.subList(0, OTHERS_ASKED);
    }
    asked.addAll(inTurn);
    asked.removeAll(List.of(self(), ""));
    JoinRequest request = introduction();
    for (String target : asked) {
      if (replica.fresh() && seeds.contains(target)) {
        probes.ask(target, Purpose.ROUND, request);
      } else {
        probes.send(target, request);
      }
    }
  }

  /** Does not wait for the next round if an introduction is news for this fresh server. */
  void askBack(JoinRequest request) {
    for (String seed : seeds) {
      if (Addresses.same(seed, request.address()) && knowsItself()
        && !(request.fresh() && round(seed).flatMap(Probe::answer).isPresent())) {
        probes.ask(seed, request.fresh() ? Purpose.STARTED : Purpose.FOUNDED, introduction());
      }
    }
  }

  private Optional<Probe> round(String seed) {
    return probes.find(seed, Purpose.ROUND, ServerId.NONE);
  }

  /** A server has answered the introduction. */
  void answered(String address, JoinResponse response) {
    if (!needed()) {
      return;
    }
    leaderAddress = response.leaderAddress();
    if (response.standing() == Standing.PENDING || response.standing() == Standing.UNREACHABLE) {
      // the leader forgets the result of its address check after an election timeout
      nextRound = Math.min(nextRound, replica.now() + replica.options().getMinElectionTimeout() / 2);
    }
    if (response.server().name().equals(replica.leaderId()) && response.term() == replica.term()
      && response.configuration().member(replica.self()).filter(Member::readReplica).isPresent()) {
      knownInTerm = replica.term();
      calledInTerm = knownInTerm;
    }
    if (replica.fresh()) {
      answeredFresh(address, response);
    } else if (response.configuration().clusterId().equals(replica.clusterId())) {
      if (response.standing() == Standing.FOREIGN) {
        replica.leaveCluster();
        outdatedCopy = response.configuration().member(replica.selfId()).filter(member ->
          !member.serverId().equals(replica.self()) && Addresses.same(member.address(), self())).isPresent();
      }
      switch (response.standing()) {
        case FOREIGN -> advised(REMOVED);
        case ID_IN_USE -> elsewhere(response);
        case ADDRESS_IN_USE -> advised(addressInUse());
        case UNREACHABLE -> advised(unreachable());
        default -> waiting(purpose());
      }
    }
  }

  /** True if this server has once run with another data folder, whose incarnation has taken its place. */
  boolean isOutdatedCopy() {
    return outdatedCopy && !replica.fresh() && needed();
  }

  private String purpose() {
    Member logged = replica.member(replica.self()).orElse(null);
    RaftOptions options = replica.options();
    if (calledInTerm > knownInTerm && !replica.leaderId().isEmpty()) {
      return "waiting for the leader to accept a read replica: if this lasts, upgrade the leader";
    } else if (logged != null && logged.address().equals(self()) && !logged.zone().equals(options.getZone())) {
      return "telling the leader the zone '" + options.getZone() + "': if this lasts, upgrade the leader";
    }
    return moved() ? "telling the others the new address " + self()
      : awaitsLog() ? AWAITS_LOG : "looking for a leader";
  }

  /** The leader knows a live server with this identity elsewhere: this one at its old address, or a copy. */
  private void elsewhere(JoinResponse response) {
    copyCheck.refused(response);
    if (copyCheck.reachedWhereItWas()) {
      waiting("the other servers still reach this server at its old address, and keep using it");
    } else {
      advised(idInUse());
    }
  }

  private void answeredFresh(String address, JoinResponse response) {
    if (response.standing() == Standing.PENDING || response.standing() == Standing.ACCEPTED) {
      namedVoters = response.configuration().members().stream().filter(member -> member.role().votes())
        .map(Member::address).toList();
    }
    switch (response.standing()) {
      case FRESH, FOUNDED -> waiting(foundTogether());
      case ACCEPTED -> {
        replica.joinCluster(response.configuration().clusterId(), response.term());
        probes.forget(Purpose.FOLLOW_UP, any -> true);
      }
      case NOT_LEADER -> waiting(response.leaderAddress().isEmpty()
        ? "discovered a cluster that has no leader now"
        : "asking the leader at " + response.leaderAddress() + " to add this server");
      case PENDING -> advised("the leader at " + address + " is adding this server to the cluster");
      case FOREIGN -> advised(REMOVED);
      case ID_IN_USE -> advised(idInUse());
      case ADDRESS_IN_USE -> advised(addressInUse());
      case UNREACHABLE -> advised(unreachable());
      case OTHER_APPLICATION -> advised("the server at " + address + " runs another application: fix the peers");
    }
  }

  /** An old answer founds no cluster: that server may have lost its disk since, and have a new identity. */
  private String foundTogether() {
    Map<String, JoinResponse> answers = new TreeMap<>();
    probes.all(Purpose.ROUND).forEach(probe -> probe.answer().ifPresent(last -> answers.put(probe.address, last)));
    return lone.rejoins() ? SingleNodeBootstrap.REJOINING
      : founding.together(peers, answers, seed -> replica.recent(round(seed).orElseThrow().answeredAt()));
  }

  private String unreachable() {
    if (Addresses.isLocalEverywhere(leaderAddress) && !Addresses.isLocalEverywhere(self())) {
      return "the leader's address is " + leaderAddress + ", which only its own machine can reach: give the leader an"
        + " address that the other servers can reach";
    }
    return Addresses.isLocalEverywhere(self()) && !Addresses.isLocalEverywhere(leaderAddress)
      ? "this server's address is " + self() + ", which other machines cannot reach: give this server an address that"
        + " the other servers can reach"
      : "the leader cannot reach this server at " + self() + ": give this server an address that the other servers can"
        + " reach";
  }

  private String idInUse() {
    return "the cluster has another server '" + replica.selfId() + "' that is running: give this server an id"
      + (replica.fresh() ? " of its own" : " and an empty data folder of its own");
  }

  private String copied() {
    return "this server is a copy, and stays inactive: its data folder was copied from a server that is still running."
      + " Give this server its own id and an empty data folder. To move the original server here instead, stop the"
      + " original first and copy its folder again";
  }

  private String addressInUse() {
    return "another member is running at " + self() + ": give this server its own address, which the other servers can"
      + " reach";
  }

  private boolean moved() {
    return MemberAdmission.moved(replica).isPresent();
  }

  private String self() {
    return replica.options().getAddress();
  }
}
