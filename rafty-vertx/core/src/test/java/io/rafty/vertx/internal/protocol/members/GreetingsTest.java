package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.message.RequestVote;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The server 'a', one of five voters, has just started. It campaigns before its election timeout only if there is no
 * leader.
 */
class GreetingsTest {

  private static final List<String> VOTERS = List.of("a", "b", "c", "d", "e");

  private CoreBench server = started(false);

  private static CoreBench started(boolean leases) {
    CoreBench started = CoreBench.of(options -> options.setLeaseReads(leases), VOTERS, 1, 1);
    started.core().members().announce();
    return started.turn();
  }

  private void isGreetedBy(String clusterId, String... ids) {
    for (String id : ids) {
      server.core().receive(server.now(), 9000, new JoinRequest(clusterId, CoreBench.server(id), "at-" + id,
        List.of()));
    }
  }

  private void isAnsweredBy(String leaderAddress, Configuration configuration, String... ids) {
    for (String id : ids) {
      server.core().answered(server.now(), new Ready.SendJoin("at-" + id, new JoinRequest(CoreBench.CLUSTER,
        CoreBench.ME, "at-a", List.of())), new JoinResponse(CoreBench.server(id), Standing.NOT_LEADER, configuration, 1,
        leaderAddress, List.of()));
    }
  }

  private boolean campaignsAtOnce() {
    return !server.pass(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL).votesAsked().isEmpty();
  }

  @Test
  void itCampaignsOnceWhenItHasMetAMajorityOfItsOwnCluster() {
    isGreetedBy(CoreBench.CLUSTER, "b", "b", "x");
    isGreetedBy("another cluster", "c");
    assertFalse(campaignsAtOnce());
    isGreetedBy(CoreBench.CLUSTER, "c");
    assertTrue(campaignsAtOnce());
    isGreetedBy(CoreBench.CLUSTER, "b", "c");
    assertFalse(campaignsAtOnce());
  }

  @Test
  void anAnswerCountsOnlyIfItsServerKnowsNoLeader() {
    Configuration members = server.core().state().configuration();
    isAnsweredBy("at-e", members, "b", "c");
    isAnsweredBy("", members.of("another cluster"), "b", "c");
    assertFalse(campaignsAtOnce());
    isAnsweredBy("", members, "b", "c");
    assertTrue(campaignsAtOnce());
  }

  /** Just before it stopped, the server may have promised a leader not to vote. */
  @Test
  void withLeasesItWaitsForTheTimeout() {
    server = started(true);
    isGreetedBy(CoreBench.CLUSTER, "b", "c");
    assertFalse(campaignsAtOnce());
  }

  @Test
  void itDoesNotDisturbALeader() {
    server.append(1, "e", 1, 1, 1);
    isGreetedBy(CoreBench.CLUSTER, "b", "c");
    assertFalse(campaignsAtOnce());
  }

  @Test
  void itDoesNotDisturbAnElection() {
    assertTrue(server.wins(2, "e", 1, 1));
    isGreetedBy(CoreBench.CLUSTER, "b", "c");
    assertFalse(campaignsAtOnce());
  }

  @Test
  void itGivesWayToACandidateWhosePreVoteItHasGranted() {
    isGreetedBy(CoreBench.CLUSTER, "b", "c");
    server.core().receive(server.now(), 9001,
      new RequestVote(CoreBench.CLUSTER, CoreBench.ME, 2, CoreBench.server("e"), 1, 1, true));
    assertFalse(campaignsAtOnce());
  }

  /** A leader sends nothing more to a server that it has removed. */
  @Test
  void whenItsLeaderFallsSilentItAsksTheOthersWhetherItIsStillAMember() {
    server.append(1, "e", 1, 1, 1);
    server.taken();
    assertEquals(List.of("at-b", "at-c", "at-d", "at-e"), server.pass(RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT).taken()
      .stream().filter(Ready.SendJoin.class::isInstance).map(Ready.Send::address).toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void votersCampaignInTheOrderOfTheirPriorities(int better) {
    List<Member> members = new ArrayList<>(List.of(CoreBench.member("a", MemberRole.VOTER, 1),
      CoreBench.member("l", MemberRole.LEARNER, 2)));
    IntStream.range(1, 5).forEach(i -> members.add(CoreBench.member(VOTERS.get(i), MemberRole.VOTER,
      i <= better ? 2 : 0)));
    server = CoreBench.with(options -> options.setPriority(1), members, 1, 1);
    server.core().members().announce();
    isGreetedBy(CoreBench.CLUSTER, "b", "c");
    assertEquals(better == 0, !server.pass(0).votesAsked().isEmpty());
    assertEquals(better > 0, campaignsAtOnce());
  }
}
