package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The server 'a' has no peers and an empty disk. The cluster 'old' may still have an earlier incarnation of it. */
class SingleNodeBootstrapTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  private static final Member FORMER = CoreBench.member("a", MemberRole.VOTER, 0).in(7);
  private static final Configuration OLD = new Configuration("old", List.of(FORMER,
    CoreBench.member("b", MemberRole.VOTER, 0), CoreBench.member("c", MemberRole.VOTER, 0),
    CoreBench.member("d", MemberRole.LEARNER, 0), CoreBench.member("e", MemberRole.LEARNER, 0)));
  private static final Configuration WITHOUT_FORMER = new Configuration("old", OLD.members().subList(1, 5)).after(OLD);

  private final FreshServer server = FreshServer.withDefaults();

  private static JoinRequest introduction(String clusterId, String id) {
    return new JoinRequest(clusterId, CoreBench.server(id), "at-" + id, List.of());
  }

  private static JoinResponse answer(String id, Configuration configuration) {
    return new JoinResponse(CoreBench.server(id), Standing.FOREIGN, configuration, 3, "", List.of());
  }

  private void listens() {
    server.members().listen(false);
    server.discovers();
  }

  private void hasFoundedAlone() {
    listens();
    assertTrue(server.pass(3 * TIMEOUT).core().isLeader());
  }

  private void learnsFromD(Configuration theirs) {
    server.receive(introduction("old", "d"));
    server.answer("at-d", answer("d", theirs));
  }

  private boolean serves() {
    return server.pass(0).core().isLeader() && server.core().retirement().isEmpty();
  }

  @Test
  void itFoundsNoClusterWhileACallerHasNotBeenHeard() {
    listens();
    server.receive(introduction("old", "d"));
    assertTrue(server.pass(TIMEOUT).isFresh());
    server.answer("at-d", answer("d", WITHOUT_FORMER));
    assertFalse(server.pass(TIMEOUT / 2).isFresh());
  }

  @Test
  void itAsksTheCallerAndItsVotersToBeAdded() {
    listens();
    learnsFromD(OLD);
    server.pass(3 * TIMEOUT).questions();
    assertEquals(List.of("at-b", "at-c", "at-d"), server.pass(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL).asked());
    assertTrue(server.isFresh());
  }

  /** Unrelated clusters often use the same ids. */
  @Test
  void aMemberWithItsIdAtAnotherAddressIsThisServerOnlyIfTheClusterHasCalledHere() {
    hasFoundedAlone();
    Configuration theirs = OLD.with(FORMER.at("elsewhere"));
    learnsFromD(theirs);
    assertEquals(List.of(), server.asked());
    server.members().called("old", FORMER.serverId());
    server.pass(TIMEOUT);
    learnsFromD(theirs);
    assertFalse(server.lose("at-b").lose("at-c").core().isLeader());
  }

  @Test
  void itStopsServingOnceNoVoterOfTheCallerHasDeniedItsMembership() {
    hasFoundedAlone();
    learnsFromD(OLD);
    server.answer("at-b", answer("b", OLD));
    assertTrue(serves(), "c may know more");
    server.lose("at-c");
    assertFalse(serves());
    assertTrue(server.note().contains("it is also a member of cluster old"), server.note());
  }

  @Test
  void itKeepsServingIfOneVoterKnowsThatItWasRemoved() {
    hasFoundedAlone();
    learnsFromD(OLD);
    server.answer("at-b", answer("b", WITHOUT_FORMER)).lose("at-c");
    assertTrue(serves());
  }

  @Test
  void aRemovalFromAThirdClusterDoesNotCount() {
    hasFoundedAlone();
    learnsFromD(OLD);
    server.answer("at-b", answer("b", WITHOUT_FORMER.of("third"))).lose("at-c");
    assertFalse(serves());
  }

  @Test
  void eachCallIsJudgedByNewAnswersOfTheVoters() {
    hasFoundedAlone();
    learnsFromD(OLD);
    server.lose("at-c").answer("at-b", answer("b", WITHOUT_FORMER)).pass(TIMEOUT / 2);
    learnsFromD(OLD);
    server.answer("at-b", answer("b", OLD)).lose("at-c");
    assertFalse(serves());
  }

  @Test
  void aCallerThatCannotBeAskedStopsTheServerOnlyIfItHasCalledItAsAMember() {
    hasFoundedAlone();
    server.members().called("old", CoreBench.server("x"));
    server.receive(introduction("old", "d"));
    server.lose("at-d").pass(TIMEOUT);
    assertTrue(serves());
    server.members().called("old", FORMER.serverId());
    server.receive(introduction("old", "d"));
    assertTrue(serves(), "the caller may be out of date");
    server.lose("at-d");
    assertFalse(serves());
  }

  /** Two servers would otherwise keep probing each other. */
  @Test
  void neitherAProbeNorANewServerIsProbedAsACaller() {
    listens();
    server.receive(MemberManager.anonymousRequest(new RaftOptions().setNodeId("d").setAddress("at-d")));
    server.receive(introduction(Configuration.NO_CLUSTER, "e"));
    assertEquals(List.of(), server.asked());
  }

  @Test
  void aFloodOfCallersCausesNoFloodOfConnections() {
    listens();
    IntStream.range(0, 200).forEach(i -> server.receive(introduction("old", "x" + i)));
    assertTrue(server.asked().size() <= 100);
  }

  private static boolean suspectsARival(List<String> voters, UnaryOperator<Configuration> change) {
    CoreBench member = CoreBench.of(voters, 1, 1);
    member.append(2, "b", 1, 1, 2, new LogEntry(2, 2, EntryType.CONFIGURATION,
      change.apply(member.core().state().configuration()).toBuffer()));
    member.core().members().listen(false);
    member.sync().taken();
    member.core().receive(member.now(), 9000, introduction("old", "d"));
    return member.turn().taken().stream().anyMatch(sent -> sent.address().equals("at-d"));
  }

  /**
   * A cluster that has, or once had, other members cannot have been created by accident, by a start with an empty disk.
   */
  @Test
  void onlyAClusterThatHasAlwaysBeenOneServerGivesWay() {
    assertTrue(suspectsARival(List.of("a"), same -> same));
    assertFalse(suspectsARival(List.of("a", "b"), same -> same));
    assertFalse(suspectsARival(List.of("a"), alone -> alone.barring(List.of(CoreBench.server("b")))));
  }

  @Test
  void aServerWithPeersLeavesTheDecisionToThem() {
    server.members().listen(false);
    server.discovers("at-a", "at-x").questions();
    server.receive(introduction("old", "d"));
    assertEquals(List.of(), server.asked());
  }

  @Test
  void aServerThatHasQuarantinedItsDataFoundsNoClusterAlone() {
    server.members().rejoin(List.of());
    assertTrue(server.discovers().pass(3 * TIMEOUT).isFresh());
    assertEquals(SingleNodeBootstrap.REJOINING, server.note());
  }

  @Test
  void aServerThatHasQuarantinedItsDataFoundsNoClusterWithFreshServers() {
    server.members().rejoin(List.of("at-b"));
    server.discovers().answer("at-b", new JoinResponse(CoreBench.server("b"), Standing.FRESH, Configuration.NONE, 0,
      "", List.of("at-a", "at-b")));
    assertTrue(server.isFresh());
    assertEquals(SingleNodeBootstrap.REJOINING, server.note());
  }

  @Test
  void aGroupThatTheRegistryKnowsIsNotFoundedAgain() {
    server.members().registered(List.of("old"));
    assertTrue(server.discovers().pass(3 * TIMEOUT).isFresh());
    assertTrue(server.note().startsWith("this group already exists as cluster old"), server.note());
  }

  /** A restarted server waits just as long before it leads alone. */
  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void aNewServerListensForAsLongAsAnIdleLeaderMayNeedToCall(int idleSlowdown) {
    FreshServer group = FreshServer.of(options -> options.setIdleSlowdown(idleSlowdown));
    group.members().listen(true);
    long within = MemberManager.calledWithin(new RaftOptions().setIdleSlowdown(idleSlowdown));
    assertTrue(within > idleSlowdown * RaftOptions.DEFAULT_HEARTBEAT_INTERVAL);
    assertTrue(group.discovers().pass(within - 1).isFresh());
    assertFalse(group.pass(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL).isFresh());
  }

  @Test
  void theAnswerOfAnUnrelatedCallerIsNoResultOfDiscovery() {
    server.members().listen(false);
    learnsFromD(WITHOUT_FORMER);
    assertTrue(server.pass(3 * TIMEOUT).isFresh());
  }

  @Test
  void aServerWhoseOnlyPeerIsItselfHasNoPeers() {
    server.members().listen(false);
    server.discovers("at-a").members().called("old", FORMER.serverId());
    assertTrue(server.pass(3 * TIMEOUT).isFresh());
  }

  /** Otherwise two clusters could keep triggering each other's probes. */
  @Test
  void onlyAProbeThatTheOtherServerHasPromptedIsRateLimited() {
    for (int i = 0; i < 2; i++) {
      server.members().askForCluster("at-b", true);
      server.members().askForCluster("at-c", false);
    }
    List<Ready.SendJoin> probes = server.pass(0).questions();
    assertEquals(List.of("at-b", "at-c", "at-c"), probes.stream().map(Ready.SendJoin::address).toList());
    assertTrue(probes.stream().allMatch(probe -> MemberManager.isOfStranger(probe.message())));
  }

  @Test
  void aServerThatHasGivenWayToAnotherClusterNeverLeadsAgain() {
    hasFoundedAlone();
    server.members().retire(HealthConditionKind.GAVE_WAY, "another cluster has replaced this cluster");
    assertFalse(server.pass(0).core().isLeader());
    assertFalse(server.pass(3 * TIMEOUT).core().isLeader());
  }
}
