package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.RecoveredLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fresh servers at 'at-a', 'at-b' and 'at-c' found a cluster, or report why they must not. */
class FoundingTest {

  private static final List<String> NAMES = List.of("at-a", "at-b", "at-c");

  private final Map<String, JoinResponse> answers = new TreeMap<>();

  private static Replica server(String id) {
    return new Replica(new RaftOptions().setNodeId(id).setAddress("at-" + id), new RecoveredLog(
      new HardState(CoreBench.server(id), Configuration.NO_CLUSTER, 0, ServerId.NONE), 0, List.of(), List.of()),
      Optional.empty(), 0, new SplittableRandom(1), 0);
  }

  private static JoinResponse answer(String id, Standing standing, Configuration configuration, List<String> names) {
    return new JoinResponse(CoreBench.server(id), standing, configuration, 0, "", names);
  }

  private void areFresh(String... ids) {
    Stream.of(ids).forEach(id -> answers.put("at-" + id, answer(id, Standing.FRESH, Configuration.NONE, NAMES)));
  }

  private void hasFounded(String id, Configuration founded) {
    answers.put("at-" + id, answer(id, Standing.FOUNDED, founded, NAMES));
  }

  private String together(Replica replica) {
    return new Founding(replica).together(NAMES, answers, recent -> true);
  }

  private void waits(String why, Replica replica) {
    String note = together(replica);
    assertTrue(note.contains(why), note);
    assertTrue(replica.fresh());
    assertEquals(0, replica.log().lastIndex());
  }

  /** Otherwise it would wait for itself. */
  @Test
  void aServerRecognizesItsAddressInAnyCase() {
    RaftCore core = new RaftCore(new RaftOptions().setNodeId("a").setAddress("HOST:1"), new RecoveredLog(
      new HardState(CoreBench.server("a"), Configuration.NO_CLUSTER, 0, ServerId.NONE), 0, List.of(), List.of()),
      Optional.empty(), 0, new SplittableRandom(1), 0);
    core.seeds(0, List.of("Host:1"));
    core.tick(0);
    assertNotEquals(Configuration.NO_CLUSTER, core.clusterId());
  }

  /** Connections must go to exactly the addresses that discovery has returned. */
  @Test
  void addressesAreUsedAsConfigured() {
    RaftCore core = new RaftCore(new RaftOptions().setNodeId("a").setAddress("HOST-A:1"), new RecoveredLog(
      new HardState(CoreBench.server("a"), Configuration.NO_CLUSTER, 0, ServerId.NONE), 0, List.of(), List.of()),
      Optional.empty(), 0, new SplittableRandom(1), 0);
    core.seeds(0, List.of("host-a:1", "Host-B:1"));
    core.tick(0);
    assertEquals(List.of("Host-B:1"), core.drain().sends().stream().map(Ready.Send::address).toList());
  }

  /** Otherwise servers that have lost their disks would found a second cluster beside the running one. */
  @Test
  void theFirstServerFoundsTheClusterOnceAllOthersHaveReportedThatTheyAreFresh() {
    Replica a = server("a");
    waits("waiting for a response from at-b", a);
    areFresh("b");
    waits("waiting for a response from at-c", a);
    answers.put("at-c", answer("c", Standing.NOT_LEADER, Configuration.NONE, NAMES));
    waits("discovered a cluster at at-c", a);
    areFresh("c");
    assertEquals("", together(a));
    assertEquals(List.of(CoreBench.server("a"), CoreBench.server("b"), CoreBench.server("c")),
      a.configuration().members().stream().map(Member::serverId).toList());
    assertEquals(NAMES, a.configuration().members().stream().map(Member::address).toList());
    assertEquals(1, a.term());
  }

  @Test
  void theOthersStartWithTheSameFirstEntry() {
    Replica a = server("a");
    areFresh("b", "c");
    together(a);
    answers.clear();
    areFresh("a", "c");
    Replica b = server("b");
    waits("waiting for at-a to bootstrap the cluster", b);
    hasFounded("a", a.configuration());
    assertEquals("", together(b));
    assertEquals(a.applied().inMemory(1).orElseThrow(), b.applied().inMemory(1).orElseThrow());
    assertEquals(a.clusterId(), b.clusterId());
  }

  /** It may have lost its disk since, and have a new identity. */
  @Test
  void aServerThatAnsweredLongAgoIsAskedAgain() {
    areFresh("b", "c");
    Replica a = server("a");
    assertEquals("waiting for a new response from at-c",
      new Founding(a).together(NAMES, answers, address -> address.equals("at-b")));
    assertTrue(a.fresh());
  }

  @Test
  void serversWithDifferentAddressListsFoundNoCluster() {
    areFresh("b");
    answers.put("at-c", answer("c", Standing.FRESH, Configuration.NONE, List.of("at-c", "at-d")));
    waits("at-c was given the addresses [at-c, at-d], but this server was given " + NAMES, server("a"));
  }

  @Test
  void serversWithTheSameIdFoundNoCluster() {
    areFresh("b");
    answers.put("at-c", answer("b", Standing.FRESH, Configuration.NONE, NAMES));
    waits("two servers have the id 'b'", server("a"));
  }

  @Test
  void aServerThatFindsTwoClustersJoinsNeither() {
    areFresh("c");
    Replica a = server("a");
    new Founding(a).withoutPeers(new SingleNodeBootstrap(a, new ServerIdentityProber(a)));
    assertFalse(a.fresh());
    assertTrue(a.configuration().isVoter("a"));
    hasFounded("a", a.configuration());
    hasFounded("c", a.configuration().of("another"));
    waits("split brain: two clusters were bootstrapped", server("b"));
  }

  /** It was one of the founders, but has lost its disk since. */
  @Test
  void aServerThatIsNotAFounderWaitsForALeaderToAddIt() {
    areFresh("c");
    hasFounded("a", new Configuration("c1", List.of(CoreBench.member("a", MemberRole.VOTER, 0),
      CoreBench.member("b", MemberRole.VOTER, 0).in(9))));
    waits("the cluster was bootstrapped without this server", server("b"));
  }

  @Test
  void everyClusterHasItsOwnId() {
    Replica one = server("a");
    Replica other = new Replica(one.options(), new RecoveredLog(HardState.EMPTY, 0, List.of(), List.of()),
      Optional.empty(), 0, new SplittableRandom(2), 0);
    new Founding(one).withoutPeers(new SingleNodeBootstrap(one, new ServerIdentityProber(one)));
    new Founding(other).withoutPeers(new SingleNodeBootstrap(other, new ServerIdentityProber(other)));
    assertNotEquals(one.clusterId(), other.clusterId());
  }

  /** A crash has undone the founding (section 5.2: one vote a term). */
  @Test
  void aServerThatFoundsAgainRemembersItsVote() {
    Replica again = new Replica(new RaftOptions().setNodeId("a"), new RecoveredLog(new HardState(CoreBench.ME,
      Configuration.NO_CLUSTER, Founding.FIRST_TERM, CoreBench.server("b")), 0, List.of(), List.of()),
      Optional.empty(), 0,
      new SplittableRandom(1), 0);
    new Founding(again).withoutPeers(new SingleNodeBootstrap(again, new ServerIdentityProber(again)));
    assertEquals(Founding.FIRST_TERM, again.term());
    assertEquals(CoreBench.server("b"), again.drain(0).write().orElseThrow().hardState().votedFor());
  }
}
