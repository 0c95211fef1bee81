package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.raft.ElectionTimer;
import io.rafty.vertx.internal.protocol.raft.Leadership;
import io.rafty.vertx.internal.protocol.raft.Progress;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Spares servers that start together the election timeout. A voter greets the others when it has started, or founded
 * the cluster. Once it has met a majority that knows no leader, it campaigns in its turn.
 *
 * <p>Only the time of a pre-vote changes, on which safety does not depend. If a greeting is lost, the timeout ends the
 * wait. With leases it always does: a server may have made a promise just before it stopped. A witness waits too:
 * it should lead only if no other server can, and the first entry does not say that it is one.
 *
 * <p>A server also hurries its admission, and asks the others as soon as it misses its leader.
 */
public final class Greetings {

  private enum Stage { NOT_BEGUN, UNSENT, SENT, OVER }

  private final Replica replica;
  private final JoinClient joinClient;
  private final ElectionTimer timer;
  private final Set<String> met = new TreeSet<>();
  private Stage stage = Stage.NOT_BEGUN;
  private boolean empty;
  private long term;

  Greetings(Replica replica, JoinClient joinClient, ElectionTimer timer) {
    this.replica = replica;
    this.joinClient = joinClient;
    this.timer = timer;
    this.empty = replica.log().durableIndex() == 0;
  }

  void begin() {
    stage = Stage.UNSENT;
    advance();
  }

  /** True if no write can begin or end a greeting. */
  boolean idle() {
    return !empty && (stage == Stage.NOT_BEGUN || stage == Stage.OVER);
  }

  /** A write is durable. After the first entry, the only voter has nobody to wait for. */
  void persisted() {
    if (empty) {
      empty = replica.log().durableIndex() == 0;
      timer.hurryIfAlone();
    }
    advance();
  }

  /** Greets as soon as this server may campaign, and ends with the first sign of a leader or an election. */
  private void advance() {
    if (stage == Stage.NOT_BEGUN) {
      return;
    }
    if (!replica.leaderId().isEmpty() || stage == Stage.SENT && replica.term() != term) {
      stage = Stage.OVER;
    } else if (stage == Stage.UNSENT && replica.mayCampaign()) {
      stage = Stage.SENT;
      term = replica.term();
      met.add(replica.selfId());
      joinClient.ask();
    }
  }

  void received(JoinRequest request, Optional<Leadership> leadership) {
    if (stage == Stage.UNSENT && replica.fresh()) {
      joinClient.askBack(request);
    } else if (stage != Stage.NOT_BEGUN && request.clusterId().equals(replica.clusterId())) {
      leadership.flatMap(leader -> leader.followers().touch(request.server())).ifPresent(Progress::greeted);
      meet(request.server());
    }
  }

  /** The election timeout is over. */
  void missLeader() {
    if (stage != Stage.NOT_BEGUN) {
      joinClient.missLeader();
    }
  }

  void answered(String address, JoinResponse response) {
    if (stage != Stage.NOT_BEGUN) {
      joinClient.hurryAdmission(address, response);
    }
    if (response.leaderAddress().isEmpty() && response.configuration().clusterId().equals(replica.clusterId())) {
      meet(response.server());
    }
  }

  /** Another server campaigns. A slow disk or network may take longer than a turn, and a rival would split the vote. */
  void giveWay() {
    advance();
    if (stage == Stage.UNSENT || stage == Stage.SENT) {
      stage = Stage.OVER;
      timer.renew();
    }
  }

  /** Each member counts once, so that repeated introductions cannot keep a campaign from ending. */
  private void meet(ServerId server) {
    advance();
    if (stage == Stage.SENT && replica.member(server).isPresent() && met.add(server.name())
      && Quorum.of(replica.configuration(), met::contains) && !replica.options().isLeaseReads()
      && !replica.options().isWitness()) {
      timer.hurry(place());
    }
  }

  /** How many voters campaign first. The cluster's id orders equals, to spread the leaders of groups. */
  private long place() {
    List<Member> members = new ArrayList<>(replica.configuration().members());
    Collections.rotate(members, replica.clusterId().hashCode());
    members.sort(ElectionTimer.IN_TURN);
    return members.stream().takeWhile(member -> !member.id().equals(replica.selfId()))
      .filter(member -> member.role().votes()).count();
  }
}
