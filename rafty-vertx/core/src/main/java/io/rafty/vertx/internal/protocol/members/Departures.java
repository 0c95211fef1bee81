package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.raft.Leadership;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The leader's part when servers leave. It removes all that have asked in one step, and answers them when that is
 * committed: until then their votes may be needed, and afterwards there may be no server left that they could ask.
 *
 * <p>A leader that leaves removes itself before it hands over. So each change of leader makes the cluster smaller, and
 * leadership cannot circle among servers that all want to go.
 */
final class Departures {

  /** The most requests that wait. The others are told to ask again. */
  private static final int MOST_WAITING = 4096;

  private record Waiting(long call, ServerId server, String address, long since) {
  }

  private final Replica replica;
  private final MembershipChangeRules rules;
  private final Seats seats;
  private final Leaving leaving;
  private final List<Waiting> waiting = new ArrayList<>();

  Departures(Replica replica, MembershipChangeRules rules, Seats seats, Leaving leaving) {
    this.replica = replica;
    this.leaving = leaving;
    this.rules = rules;
    this.seats = seats;
  }

  /** True if this request is answered later. A copy of a member, at another address, cannot make the member leave. */
  boolean hold(long call, JoinRequest request) {
    ServerId server = request.server();
    return request.leaving() && (request.fresh() || request.clusterId().equals(replica.clusterId()))
      && !server.equals(replica.self()) && waiting.size() < MOST_WAITING
      && replica.member(server).map(replica.membership()::addressOf).map(request.address()::equals).orElse(true)
      && waiting.add(new Waiting(call, server, request.address(), replica.now()));
  }

  /** True if a server wants to leave. */
  boolean any() {
    return !waiting.isEmpty() || leaving.wanted();
  }

  /** Answers the requests that are decided, or have waited long enough. */
  void answer(boolean leads, BiConsumer<Long, Standing> reply) {
    waiting.removeIf(each -> {
      boolean removed = replica.wasRemoved(each.server());
      boolean over = removed || !leads || !replica.recent(each.since());
      if (over) {
        reply.accept(each.call(), removed ? Standing.FOREIGN : leads ? Standing.PENDING : Standing.NOT_LEADER);
      }
      return over;
    });
  }

  /** Servers that leave while they join. The log must name them, or a late copy of their request could admit them. */
  List<ServerId> neverAdmitted() {
    return waiting.stream().filter(each -> earlierLife(each).isEmpty()).map(Waiting::server)
      .filter(server -> replica.member(server).isEmpty()).distinct().limit(Configuration.MOST_REMOVED).toList();
  }

  /** The member that a server was before it lost its disk. It goes first, or nobody would ever remove it. */
  private Optional<ServerId> earlierLife(Waiting leaver) {
    return replica.configuration().member(leaver.server().name())
      .filter(member -> replica.membership().addressOf(member).equals(leaver.address())).map(Member::serverId)
      .filter(known -> !known.equals(leaver.server()));
  }

  /** The members that stay, if they can do without the others. The leader stays until it has a successor. */
  Optional<List<Member>> remaining(Leadership leader) {
    List<ServerId> leavers = waiting.stream()
      .map(each -> earlierLife(each).filter(lost -> !leader.health().mayBeAlive(lost.name())).orElse(each.server()))
      .distinct().limit(Configuration.MOST_REMOVED - 1).toList();
    List<Member> members = replica.configuration().members();
    List<Member> stay = members.stream().filter(member -> !leavers.contains(member.serverId())).toList();
    List<Member> heirs = stay.stream().filter(member -> !member.id().equals(replica.selfId())).toList();
    return Optional.of(heirs).filter(all -> leaving.wanted())
      .flatMap(all -> survivors(all, leader)).or(() -> survivors(stay, leader))
      .filter(next -> next.size() < members.size());
  }

  /**
   * These members in their new roles. The others stop in any case, so if a voter is among those, absent voters that
   * would block the rest lose their votes. A roll call comes first: to a leader that was paused, all seem absent.
   */
  private Optional<List<Member>> survivors(List<Member> members, Leadership leader) {
    boolean voterGoes = MembershipChangeRules.voters(members).size() < replica.configuration().voters().size();
    return seats.among(members, leader.health()).or(() -> seats.amongPresent(members, leader.health())
      .filter(few -> voterGoes && rules.answerRollCall(few, leader) && rules.hasWaitedForAbsentees()));
  }
}
