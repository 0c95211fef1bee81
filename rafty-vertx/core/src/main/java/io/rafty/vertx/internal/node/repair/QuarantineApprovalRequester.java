package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.health.PeerQuestion.QuarantineRequest;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.peers.PeerCache;
import io.rafty.vertx.internal.node.repair.DataFolderRepairOperations.SalvagedState;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.protocol.members.MemberManager;
import io.rafty.vertx.message.JoinResponse;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the leader, and requests a {@link QuarantineDecision}. It waits long enough for the other servers to start and
 * elect a leader, and longer only while the leader responds that it is busy.
 */
final class QuarantineApprovalRequester {

  private final NodeContext context;
  private final RaftOptions options;
  private final PeerCache peers;
  private final Inspection inspection;
  private final String clusterId;
  private final QuarantineRequest request;
  private final Set<String> addresses = new TreeSet<>();
  private final Promise<Configuration> granted = Promise.promise();
  private String why = "no leader responds";
  private long deadline;
  private boolean asking;

  /**
   * Prepares a search.
   *
   * @param known   the information that could be read from the damaged files
   * @param running true if the server still runs, and wants to know whether it should stop
   */
  QuarantineApprovalRequester(NodeContext context, PeerCache peers, Inspection inspection, RepairReason bad,
                              SalvagedState known, boolean running) {
    this.context = context;
    this.options = context.options();
    this.peers = peers;
    this.inspection = inspection;
    this.clusterId = Stream.of(bad.clusterId(), known.owner().clusterId(), known.members().clusterId())
      .filter(id -> !id.isEmpty()).findFirst().orElse("");
    boolean knowsItself = running || !known.owner().fresh();
    this.request = new QuarantineRequest(options.getNodeId(), knowsItself ? "" : options.getAddress(),
      bad.hasState() && !options.isWitness(), running);
    bad.addresses().forEach(this::add);
    known.members().everybody().stream().filter(member -> !member.id().equals(options.getNodeId()))
      .forEach(member -> add(member.address()));
  }

  /** Completes with the leader's configuration, or fails with the reason for the rejection. */
  Future<Configuration> run(Collection<String> discovered) {
    discovered.forEach(this::add);
    deadline = addresses.isEmpty() ? context.now() : context.now() + context.callTimeout();
    why = addresses.isEmpty() ? "it knows no other server" : why;
    round();
    return granted.future();
  }

  private void add(String address) {
    if (!address.isEmpty() && !Addresses.same(address, options.getAddress())) {
      addresses.add(address);
    }
  }

  private void round() {
    if (context.now() >= deadline) {
      granted.tryFail(why + ". Start the other servers, check this server's peers, and restart this server. If the"
        + " others cannot elect a leader, keep all data, and see 'Disaster recovery' in the manual");
    }
    if (!granted.future().isComplete()) {
      context.after(options.getMinElectionTimeout(), this::round);
      for (String address : new TreeSet<>(addresses)) {
        context.ask(() -> peers.at(address, context.now()).join(MemberManager.anonymousRequest(options)),
          answer -> heard(address, answer), silent -> { });
      }
    }
  }

  private void heard(String address, JoinResponse answer) {
    Configuration theirs = answer.configuration();
    if (!clusterId.isEmpty() && !clusterId.equals(theirs.clusterId())) {
      return;
    }
    add(answer.leaderAddress());
    Optional<Member> leader = theirs.member(answer.server())
      .filter(member -> Addresses.same(member.address(), answer.leaderAddress()));
    if (leader.isPresent() && !asking && !granted.future().isComplete()) {
      asking = true;
      context.back(inspection.ask(new Member(leader.get().id(), address, leader.get().role()), theirs.clusterId(),
        request), (json, failure) -> {
          asking = false;
          decided(failure == null ? QuarantineDecision.of(json) : QuarantineDecision.UNCONFIRMED, answer);
        });
    }
  }

  private void decided(QuarantineDecision permit, JoinResponse leader) {
    if (permit.verdict() == QuarantineDecision.Verdict.BUSY && !permit.why().equals(why)) {
      context.lines().advise("this server is waiting for the leader's permission to repair itself: " + permit.why());
    }
    why = permit.why();
    switch (permit.verdict()) {
      case GRANTED -> granted.tryComplete(leader.configuration());
      case NEVER -> granted.tryFail(why);
      case BUSY -> deadline = context.now() + context.callTimeout();
      case LATER, LEADS -> { }
    }
  }
}
