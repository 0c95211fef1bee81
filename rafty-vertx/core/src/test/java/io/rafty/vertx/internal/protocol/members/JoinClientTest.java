package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.RecoveredLog;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What server 'd' reports when the leader 'a' and the follower 'b' answer its introductions. */
class JoinClientTest {

  private static final Configuration CLUSTER = new Configuration(CoreBench.CLUSTER,
    Stream.of("a", "b", "d").map(id -> CoreBench.member(id, MemberRole.VOTER, 0)).toList());

  private final Replica replica = new Replica(new RaftOptions().setNodeId("d").setAddress("elsewhere"),
    new RecoveredLog(new HardState(CoreBench.server("d"), Configuration.NO_CLUSTER, 0, ServerId.NONE), 0, List.of(),
      List.of()),
    Optional.empty(), 0, new SplittableRandom(1), 0);
  private final ServerIdentityProber probes = new ServerIdentityProber(replica);
  private final JoinClient client = newClient();

  private String noteAfter(String id, Standing standing) {
    client.answered("at-" + id, new JoinResponse(CoreBench.server(id), standing, CLUSTER, 1, "at-a", List.of()));
    return noteOf(client);
  }

  private void refusalStays(Standing standing, String why) {
    String note = noteAfter("a", standing);
    assertTrue(note.contains(why), note);
    assertEquals(note, noteAfter("b", Standing.NOT_LEADER), "an operator must have time to read it");
  }

  /** All servers are asked at the same time, so their answers arrive within a millisecond. */
  @Test
  void followersDoNotHideTheLeadersRefusal() {
    refusalStays(Standing.UNREACHABLE, "cannot reach this server at elsewhere");
    refusalStays(Standing.ID_IN_USE, "another server 'd' that is running");
    refusalStays(Standing.ADDRESS_IN_USE, "another member is running at elsewhere");
  }

  @Test
  void aMemberThatHasMovedReportsTheRefusalToo() {
    replica.joinCluster(CoreBench.CLUSTER, 1);
    refusalStays(Standing.UNREACHABLE, "cannot reach this server at elsewhere");
    refusalStays(Standing.FOREIGN, "was removed from the cluster");
  }

  /** Each change of the note is a line in the log. */
  @Test
  void theNoteStaysTheSameWhileTheServerWaits() {
    refusalStays(Standing.PENDING, "is adding this server to the cluster");
    JoinClient other = newClient();
    Set<String> notes = new HashSet<>();
    for (String id : List.of("a", "b")) {
      other.answered("at-" + id, new JoinResponse(CoreBench.server(id), Standing.NOT_LEADER, CLUSTER, 1, "",
        List.of()));
      notes.add(noteOf(other));
    }
    assertEquals(Set.of("discovered a cluster that has no leader now"), notes);
  }

  @Test
  void aRefusalIsForgottenWhenNoLeaderRepeatsIt() {
    noteAfter("a", Standing.ID_IN_USE);
    replica.now(RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT + 1);
    assertEquals("asking the leader at at-a to add this server", noteAfter("b", Standing.NOT_LEADER));
  }

  @Test
  void aFreshServerReportsThatItWasRemovedOrHasTheWrongPeers() {
    refusalStays(Standing.FOREIGN, "was removed from the cluster");
    refusalStays(Standing.OTHER_APPLICATION, "runs another application");
  }

  @Test
  void aServerSaysThatItWaitsForDiscoveryAndLooksAgainAfterAHeartbeat() {
    client.tick(false);
    assertEquals(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL, client.deadline());
    replica.now(2 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT);
    assertEquals("waiting for discovery to find other servers", noteOf(client));
  }

  @Test
  void aServerWaitsOnlyForThoseThatDiscoveryHasNamedLast() {
    client.seeds(List.of("at-a"));
    client.tick(false);
    replica.now(2 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT);
    client.seeds(List.of("at-b"));
    client.tick(false);
    assertEquals("waiting for a response from at-b", noteOf(client));
  }

  private void isFresh(String id) {
    JoinResponse fresh = new JoinResponse(CoreBench.server(id), Standing.FRESH, Configuration.NONE, 0, "",
      client.peers());
    probes.settle(new Ready.SendJoin("host-" + id, client.introduction()), Optional.of(fresh));
    client.answered("host-" + id, fresh);
  }

  /** That server may have lost its disk since, and would be listed with an identity that nobody has. */
  @Test
  void noClusterIsFoundedOnAnOldAnswer() {
    client.seeds(List.of("host-a", "host-b"));
    client.tick(false);
    isFresh("a");
    replica.now(2 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT);
    isFresh("b");
    assertEquals("waiting for a new response from host-a", noteOf(client));
    assertTrue(replica.fresh());
    isFresh("a");
    assertFalse(replica.fresh());
  }

  private String noteWhenUnreachable(String own, String leaders) {
    replica.options().setAddress(own);
    client.answered("at-a", new JoinResponse(CoreBench.server("a"), Standing.UNREACHABLE, CLUSTER, 1, leaders,
      List.of()));
    return noteOf(client);
  }

  @Test
  void ifOnlyOneSideUsesLocalhostTheNoteSaysWhich() {
    assertTrue(noteWhenUnreachable("at-d", "localhost:1").startsWith("the leader's address is localhost:1"));
    assertTrue(noteWhenUnreachable("localhost:2", "at-a").startsWith("this server's address is localhost:2"));
    assertTrue(noteWhenUnreachable("localhost:2", "localhost:1").startsWith("the leader cannot reach"));
  }

  private JoinClient newClient() {
    Leaving leaving = new Leaving(replica, true);
    return new JoinClient(replica, probes, new Founding(replica), new SingleNodeBootstrap(replica, probes),
      new CopyCheck(replica, probes, leaving, 1), leaving);
  }

  private static String noteOf(JoinClient client) {
    HealthConditions conditions = new HealthConditions((kind, subject, detail, figure) -> { });
    client.describe(conditions);
    return conditions.note(false);
  }
}
