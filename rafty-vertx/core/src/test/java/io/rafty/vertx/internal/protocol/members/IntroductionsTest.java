package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which servers 'a' asks for its place in the cluster, how often it asks, and what it says about itself. */
class IntroductionsTest {

  private static final long HEARTBEAT = RaftOptions.DEFAULT_HEARTBEAT_INTERVAL;
  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  private static final String GROUP = "at-a/groups/g";
  private static final Member SELF = CoreBench.member("a", MemberRole.LEARNER, 0);
  private static final Configuration OTHERS = new Configuration(CoreBench.CLUSTER, List.of(
    CoreBench.member("b", MemberRole.VOTER, 0), CoreBench.member("c", MemberRole.VOTER, 0),
    CoreBench.member("d", MemberRole.LEARNER, 0)));

  private static JoinResponse answer(String id, Standing standing, Configuration configuration, long term) {
    return new JoinResponse(CoreBench.server(id), standing, configuration, term, "at-b", List.of());
  }

  private static JoinResponse fresh(String id, String... peers) {
    return new JoinResponse(CoreBench.server(id), Standing.FRESH, Configuration.NONE, 0, "", List.of(peers));
  }

  private static List<Ready.SendJoin> questions(CoreBench server) {
    return server.sync().taken().stream().filter(Ready.SendJoin.class::isInstance).map(Ready.SendJoin.class::cast)
      .toList();
  }

  /** Lets {@code millis} pass, and returns the join requests that the server has sent. */
  private static List<Ready.SendJoin> questions(CoreBench server, long millis) {
    long end = server.now() + millis;
    while (server.now() < end) {
      server.pass(Math.max(1, Math.min(server.core().deadline(), end) - server.now()));
    }
    return questions(server);
  }

  private static Ready.SendJoin introduction(CoreBench server) {
    server.taken();
    server.core().members().invite("at-" + server.core().lastIndex() + "-" + server.now());
    return questions(server).get(0);
  }

  @Test
  void anAddressThatDiscoveryHasDroppedIsNoFounder() {
    FreshServer server = FreshServer.withDefaults().discovers("at-b", "at-x");
    server.answer("at-x", fresh("x", "at-a", "at-b", "at-x")).discovers("at-b", "at-c").pass(HEARTBEAT);
    server.answer("at-b", fresh("b", "at-a", "at-b", "at-c")).answer("at-c", fresh("c", "at-a", "at-b", "at-c"));
    assertEquals(List.of("a", "b", "c"), server.core().state().configuration().voters());
  }

  /** Otherwise the server would seem to have moved, and could not vote at first. */
  @Test
  void aFounderIsListedAsItSpellsItsOwnAddress() {
    FreshServer server = FreshServer.withDefaults().discovers("host-b:1");
    server.answer("host-b:1", fresh("b", "at-a", "Host-B:1"));
    assertEquals("Host-B:1", server.core().state().configuration().member("b").orElseThrow().address());
  }

  @Test
  void aFreshServerTellsTheOthersThatItVouches() {
    FreshServer server = FreshServer.withDefaults();
    JoinRequest request = new JoinRequest(Configuration.NO_CLUSTER, CoreBench.server("b"), "at-b", List.of());
    assertEquals(List.of(), server.receive(request).configuration().voters());
    server.members().vouch(OTHERS.members());
    assertEquals(List.of("a"), server.receive(request).configuration().voters());
  }

  @Test
  void aFreshServerAsksAsSoonAsDiscoveryHasAResult() {
    assertEquals(List.of("at-b"), FreshServer.withDefaults().pass(1).discovers("at-b").asked());
  }

  @Test
  void aFreshServerAsksBackWhenAPeerHasStartedOrFoundedTheCluster() {
    FreshServer server = FreshServer.withDefaults().discovers("at-b", "at-c");
    server.members().announce();
    server.answer("at-c", fresh("c", "at-a", "at-b", "at-c")).questions();
    Stream.of("b", "b", "c", "x").forEach(id ->
      server.receive(new JoinRequest(Configuration.NO_CLUSTER, CoreBench.server(id), "at-" + id, List.of())));
    assertEquals(List.of("at-b"), server.asked());
    server.receive(new JoinRequest(CoreBench.CLUSTER, CoreBench.server("c"), "at-c", List.of()));
    assertEquals(List.of("at-c"), server.asked());
  }

  @Test
  void anAdmissionIsFollowedUpAtTheLeaderAtOnceAndThenLessOften() {
    FreshServer server = FreshServer.withDefaults().discovers("at-c");
    server.members().announce();
    server.answer("at-c", answer("c", Standing.NOT_LEADER, OTHERS, 2));
    int followUps = 0;
    for (int millis = 1; millis < HEARTBEAT; millis++) {
      for (Ready.SendJoin question : server.pass(1).questions()) {
        assertEquals("at-b", question.address());
        server.core().answered(server.now(), question, answer("b", Standing.PENDING, OTHERS, 2));
        followUps++;
      }
    }
    assertTrue(followUps >= 3 && followUps <= 15, followUps + " requests");
  }

  /** The new server's only known peer may be the leader, which may fail before the new server has the log. */
  @ParameterizedTest
  @EnumSource(names = {"PENDING", "ACCEPTED"})
  void aNewServerAlsoAsksTheVotersThatTheLeaderHasNamed(Standing standing) {
    FreshServer server = FreshServer.withDefaults().discovers("at-b");
    server.answer("at-b", answer("b", standing, OTHERS, 2));
    assertEquals(List.of("at-b", "at-c"), server.pass(HEARTBEAT).asked());
  }

  /**
   * A group asks less often because a server may have thousands of groups. But the server that bootstraps a group needs
   * recent answers.
   */
  @Test
  void aFreshGroupAsksLessOftenUntilThereIsASignOfLife() {
    FreshServer group = FreshServer.of(options -> options.setAddress(GROUP).setIdleSlowdown(10)).discovers("at-b");
    group.pass(3 * TIMEOUT).questions();
    int rounds = group.pass(2 * TIMEOUT).asked().size();
    assertTrue(rounds >= 2 && rounds <= 5, rounds + " rounds");
    while (group.pass(1).asked().isEmpty()) {
      assertTrue(group.isFresh());
    }
    group.core().encouraged(group.now());
    assertEquals(List.of(), group.pass(1).asked());
    assertEquals(List.of("at-b"), group.pass(HEARTBEAT).asked());
  }

  /** After an election timeout, the leader forgets the address at which it has found a server. */
  @ParameterizedTest
  @EnumSource(names = {"PENDING", "UNREACHABLE"})
  void aGroupThatHasBackedOffAsksAgainWhileTheLeaderRemembersItsAddress(Standing standing) {
    CoreBench moved = CoreBench.with(options -> options.setAddress(GROUP).setIdleSlowdown(10).setZone("new"),
      OTHERS.with(SELF.at(GROUP)).members(), 1, 1);
    questions(moved, 10 * TIMEOUT);
    List<Ready.SendJoin> round = List.of();
    for (int i = 0; i < 100 && round.isEmpty(); i++) {
      round = questions(moved, HEARTBEAT);
    }
    assertEquals(List.of(), questions(moved, TIMEOUT));
    moved.core().answered(moved.now(), round.get(0), answer("b", standing, OTHERS.with(SELF.at(GROUP)), 1));
    assertEquals(List.of(), questions(moved, 1));
    assertFalse(questions(moved, TIMEOUT / 2).isEmpty());
  }

  /** All voters may have moved, so that only a learner knows where they are. */
  @Test
  void aMemberWithoutALeaderAsksAllVotersAndInTurnAFewOfTheLearners() {
    List<Member> members = new ArrayList<>(OTHERS.with(SELF.as(MemberRole.VOTER)).members());
    IntStream.range(0, 11).forEach(i -> members.add(CoreBench.member("l" + i, MemberRole.LEARNER, 0)));
    CoreBench server = CoreBench.with(options -> options, members, 1, 1);
    questions(server, 6 * TIMEOUT);
    List<String> asked = new ArrayList<>();
    for (int round = 0; round < 12; round++) {
      List<String> now = questions(server, HEARTBEAT).stream().map(Ready.SendJoin::address).toList();
      assertTrue(now.containsAll(List.of("at-b", "at-c")) && now.size() < 10, now::toString);
      asked.addAll(now);
    }
    assertEquals(members.size() - 1, Set.copyOf(asked).size());
  }

  /** A leader adds an unlisted server again if it says that it never voted, so a removed member must not say that. */
  @Test
  void onlyAServerWhoseAdmissionMayHaveBeenTruncatedAsksToBeAddedAgain() {
    CoreBench learner = CoreBench.with(options -> options, OTHERS.members(), 1, 1);
    learner.append(2, "b", 1, 1, 1, new LogEntry(2, 2, EntryType.CONFIGURATION, OTHERS.with(SELF).toBuffer()));
    assertTrue(introduction(learner).message().neverVoted());
    learner.pass(1).append(2, "b", 2, 2, 2);
    assertFalse(introduction(learner).message().neverVoted(), "its admission is committed");
    assertFalse(introduction(CoreBench.of(List.of("a", "b", "c"), 1, 1)).message().neverVoted(), "it is a voter");
    CoreBench removed = CoreBench.with(options -> options, OTHERS.with(SELF).members(), 1, 1);
    removed.core().answered(removed.now(), introduction(removed), answer("b", Standing.FOREIGN, OTHERS, 2));
    assertFalse(introduction(removed.pass(1)).message().neverVoted(), "it was told that it is out");
  }

  private static boolean isOutdatedIfTheClusterHas(Configuration theirs) {
    CoreBench server = CoreBench.with(options -> options, OTHERS.with(SELF).members(), 1, 1);
    Ready.SendJoin question = questions(server, 6 * TIMEOUT).get(0);
    assertFalse(server.core().members().isOutdatedCopy());
    server.core().answered(server.now(), question, answer("b", Standing.FOREIGN, theirs, 2));
    return server.core().members().isOutdatedCopy();
  }

  /** The data folder of an outdated copy is set aside without an operator. */
  @Test
  void aFolderIsOutdatedOnlyIfItsOwnClusterHasAnotherIncarnationAtTheSameAddress() {
    assertTrue(isOutdatedIfTheClusterHas(OTHERS.with(SELF.in(2))));
    assertFalse(isOutdatedIfTheClusterHas(OTHERS.with(SELF.in(2).at("elsewhere"))));
    assertFalse(isOutdatedIfTheClusterHas(OTHERS.with(SELF.in(2)).of("another cluster")));
    assertFalse(isOutdatedIfTheClusterHas(OTHERS.with(SELF)));
    assertFalse(isOutdatedIfTheClusterHas(OTHERS));
  }

  private static boolean follows(CoreBench server, long term) {
    long call = server.append(term, "b", 1, 1, 1);
    return server.sync().reply(call) instanceof Ready.AppendReply;
  }

  /** An uninformed leader would make the read replica a voter as soon as it has caught up. */
  @Test
  void aReadReplicaFollowsEachLeaderOnlyOnceThatLeaderHasConfirmedItsRole() {
    Configuration known = OTHERS.with(SELF.placed("", true));
    CoreBench server = CoreBench.with(options -> options.setReadReplica(true), known.members(), 1, 1);
    assertFalse(follows(server, 2));
    Ready.SendJoin question = questions(server, 1).get(0);
    for (JoinResponse other : List.of(answer("c", Standing.NOT_LEADER, known, 2),
      answer("b", Standing.ACCEPTED, known, 1), answer("b", Standing.ACCEPTED, OTHERS.with(SELF), 2))) {
      server.core().answered(server.now(), question, other);
      assertFalse(follows(server, 2), other::toString);
    }
    assertTrue(server.note().contains("waiting for the leader to accept a read replica"), server.note());
    server.core().answered(server.now(), question, answer("b", Standing.ACCEPTED, known, 2));
    assertTrue(follows(server, 2));
    assertFalse(follows(server, 3));
  }

  /** The process number is missing if a transport has dropped it. */
  @Test
  void withoutAProcessNumberTheAddressTellsACopyFromTheServerItself() {
    CoreBench server = CoreBench.of(List.of("a", "b", "c"), 1, 1);
    Map.of("at-a", Standing.NOT_LEADER, "elsewhere", Standing.ID_IN_USE).forEach((address, standing) -> {
      server.core().receive(server.now(), 9000, new JoinRequest(CoreBench.CLUSTER, CoreBench.ME, address, List.of()));
      assertEquals(standing, ((Ready.JoinReply) server.turn().reply(9000)).response().standing());
    });
  }

  @Test
  void aRepeatedResultOfDiscoveryKeepsTheAnswersOfThePeersAndAddsNoOthers() {
    FreshServer server = FreshServer.withDefaults().discovers("at-b", "at-c");
    server.members().askForCluster("at-x", true);
    server.pass(0).answer("at-x", fresh("x", "at-x")).answer("at-b", fresh("b", "at-a", "at-b", "at-c"));
    server.discovers("at-b", "at-c").answer("at-c", fresh("c", "at-a", "at-b", "at-c"));
    assertEquals(List.of("a", "b", "c"), server.core().state().configuration().voters());
  }

  @Test
  void aFollowerReportsItsNewZoneUntilTheLogHasItAndThenRests() {
    CoreBench server = CoreBench.with(options -> options.setZone("east"), OTHERS.with(SELF).members(), 1, 1);
    HealthConditions conditions = new HealthConditions((kind, subject, detail, figure) -> { });
    server.append(2, "b", 1, 1, 1);
    questions(server, HEARTBEAT);
    Ready.SendJoin again = questions(server, HEARTBEAT).get(0);
    assertEquals("east", again.message().zone());
    assertTrue(server.core().deadline() <= server.now() + HEARTBEAT, "it asks again");
    server.core().answered(server.now(), again, answer("b", Standing.PENDING, OTHERS.with(SELF), 2));
    server.core().describe(conditions);
    assertTrue(conditions.note(true).startsWith("telling the leader the zone 'east'"), conditions.note(true));
    server.append(2, "b", 1, 1, 2,
      new LogEntry(2, 2, EntryType.CONFIGURATION, OTHERS.with(SELF.placed("east", false)).toBuffer()));
    assertTrue(server.sync().core().members().resting());
    server.core().describe(conditions);
    assertEquals("", conditions.note(true));
  }
}
