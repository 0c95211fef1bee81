package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * New servers bootstrap a group without an absent minority, if a majority vouches that the group is new. In every other
 * case they must wait, because the absent servers may already be running the group.
 */
class FoundingByMajorityTest {

  private static final long LONG_ENOUGH = 5 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;
  private static final long START = 1_000_000;

  private final Map<String, JoinResponse> answers = new TreeMap<>();
  private final List<String> silent = new ArrayList<>();
  private List<String> ids = List.of("a", "b", "c");
  private List<String> readReplicas = List.of();

  /**
   * A server without a cluster. It has waited long enough for the absent servers, and vouches that the group is new.
   */
  private final class Server {

    private final Replica replica;
    private final Founding founding;

    private Server(String id) {
      this(id, LONG_ENOUGH);
    }

    private Server(String id, long waited) {
      replica = new Replica(new RaftOptions().setNodeId(id).setAddress("at-" + id)
        .setReadReplica(readReplicas.contains(id)), FreshServer.emptyLog(id), Optional.empty(), 0,
        new SplittableRandom(id.hashCode()), START);
      founding = new Founding(replica);
      replica.now(START + waited);
      founding.vouch(ids.stream().filter(other -> !other.equals(id)).map(FoundingByMajorityTest.this::absent).toList());
    }

    private Server withoutVouching() {
      founding.vouch(List.of());
      return this;
    }

    private void answers() {
      answer(replica.selfId(), Standing.FRESH, founding.offer(), peers());
    }

    private String tries() {
      return founding.together(peers(), answers, address -> !silent.contains(address));
    }

    private Configuration founds() {
      assertEquals("", tries());
      assertFalse(replica.fresh());
      return replica.configuration();
    }

    private void waits(String why) {
      String note = tries();
      assertTrue(replica.fresh(), "it has founded a cluster");
      assertTrue(note.contains(why), note);
    }
  }

  private List<String> peers() {
    return ids.stream().map(id -> "at-" + id).toList();
  }

  private Member absent(String id) {
    boolean readReplica = readReplicas.contains(id);
    return new Member(id, "at-" + id, readReplica ? MemberRole.LEARNER : MemberRole.VOTER).placed("", readReplica);
  }

  private void answer(String id, Standing standing, Configuration configuration, List<String> peers) {
    answers.put("at-" + id, new JoinResponse(CoreBench.server(id), standing, configuration, 0, "", peers));
  }

  /** A leader then needs a majority of all three servers, so two bootstrap attempts cannot both elect a leader. */
  @Test
  void anAbsentServerBecomesAVoterWithoutAnIncarnation() {
    new Server("b").answers();
    assertEquals(List.of(absent("a").in(1), absent("b").in(1), absent("c")), new Server("a").founds().members());
  }

  @Test
  void aMajorityFirstWaitsForServersThatStartALittleLater() {
    new Server("b").answers();
    new Server("a", RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT).waits("waiting for a response from at-c");
  }

  @Test
  void halfOfTheServersFoundNoCluster() {
    ids = List.of("a", "b", "c", "d");
    new Server("b").answers();
    new Server("a").waits("waiting for a response from at-c");
    new Server("c").answers();
    new Server("a").founds();
  }

  /** Such a server may have lost its disk, and be the only present server that the running group knows. */
  @Test
  void aServerThatDoesNotVouchDoesNotCount() {
    new Server("b").withoutVouching().answers();
    new Server("a").waits("waiting for a response from at-c");
    new Server("b").answers();
    new Server("a").withoutVouching().waits("waiting for a response from at-c");
  }

  /**
   * A server with a zone must describe itself to the bootstrapping server. It uses the same description to vouch, so
   * the two must not be confused.
   */
  @Test
  void aServerWithAZoneDoesNotVouchByNamingIt() {
    Server b = new Server("b").withoutVouching();
    b.replica.options().setZone("east");
    b.answers();
    new Server("a").waits("waiting for a response from at-c");
    new Server("c").answers();
    assertEquals(absent("b").in(1).placed("east", false), new Server("a").founds().member("b").orElseThrow());
  }

  @Test
  void anOldAnswerNeitherCountsNorNamesAFounder() {
    new Server("b").answers();
    silent.add("at-b");
    new Server("a").waits("waiting for a response from at-c");
    new Server("c").answers();
    assertEquals(absent("b"), new Server("a").founds().member("b").orElseThrow());
  }

  @Test
  void onlyTheFirstServerThatVouchesFoundsTheCluster() {
    ids = List.of("a", "b", "c", "d", "e");
    new Server("c").answers();
    new Server("d").answers();
    new Server("a").answers();
    new Server("b").waits("waiting for a response from at-e");
    new Server("a").withoutVouching().answers();
    assertEquals(ids, new Server("b").founds().voters());
  }

  /** In that case the first server bootstraps the cluster, whether it vouches or not. */
  @Test
  void ifAllServersArePresentNoMajorityCompetesWithTheFirst() {
    new Server("a").withoutVouching().answers();
    new Server("c").answers();
    new Server("b").waits("waiting for at-a to bootstrap the cluster");
  }

  @Test
  void oneServerThatHasEverReportedAClusterOutweighsAMajority() {
    ids = List.of("a", "b", "c", "d", "e");
    new Server("b").answers();
    new Server("c").answers();
    answer("d", Standing.NOT_LEADER, Configuration.NONE, peers());
    silent.add("at-d");
    new Server("a").waits("discovered a cluster at at-d");
  }

  /** If servers have different address lists, their majorities need not overlap. */
  @Test
  void aMajorityMustAgreeOnTheAddresses() {
    answer("b", Standing.FRESH, new Server("b").founding.offer(), List.of("at-a", "at-b", "at-x"));
    new Server("a").waits("at-b was given the addresses");
  }

  /** Otherwise the majority would have been counted among more servers than the new cluster has voters. */
  @Test
  void theIdOfEveryAbsentServerMustBeKnown() {
    new Server("b").answers();
    Server a = new Server("a");
    a.founding.vouch(List.of(absent("b")));
    a.waits("waiting for a response from at-c");
  }

  @Test
  void aServerThatIsNoLongerAmongThePeersIsNoFounder() {
    new Server("b").answers();
    Server a = new Server("a");
    a.founding.vouch(List.of(absent("b"), absent("c"), absent("x")));
    assertEquals(ids, a.founds().voters());
  }

  @Test
  void anAbsentServerMustNotHaveTheIdOfAPresentServer() {
    new Server("b").answers();
    Server a = new Server("a");
    a.founding.vouch(List.of(absent("b"), absent("b").at("at-c")));
    a.waits("two servers have the id 'b'");
  }

  @Test
  void theMajorityIsCountedWithoutReadReplicas() {
    ids = List.of("a", "b", "c", "d", "e");
    readReplicas = List.of("d", "e");
    new Server("d").answers();
    new Server("a").waits("waiting for a response from at-b");
    new Server("b").answers();
    assertEquals(List.of("a", "b", "c"), new Server("a").founds().voters());
  }

  @Test
  void readReplicasAloneFoundNoCluster() {
    readReplicas = ids;
    new Server("b").withoutVouching().answers();
    new Server("c").withoutVouching().answers();
    Server a = new Server("a");
    a.waits("read replicas cannot bootstrap a cluster");
    assertTrue(a.founding.withoutPeers(new SingleNodeBootstrap(a.replica, new ServerIdentityProber(a.replica)))
      .startsWith("read replicas cannot bootstrap a cluster"));
    assertTrue(a.replica.fresh());
  }

  @Test
  void aRegisteredGroupIsFoundedNeitherByAMajorityNorByAllServers() {
    Server a = new Server("a");
    a.founding.registered(List.of("c7"));
    new Server("b").answers();
    a.waits("waiting for a response from at-c");
    new Server("c").answers();
    a.waits("this group already exists as cluster c7");
    a.founding.registered(List.of());
    a.founds();
  }

  /**
   * A bootstrap attempt gets a leader only if a majority starts with its configuration, and this server may be needed
   * for that majority.
   */
  @Test
  void ofTwoAttemptsByMajoritiesAServerJoinsThatWhichListsIt() {
    answer("a", Standing.FOUNDED, new Configuration("c1", List.of(absent("a").in(1), absent("b"), absent("c"))),
      peers());
    answer("b", Standing.FOUNDED, new Configuration("c2", List.of(absent("a"), absent("b").in(1), absent("c").in(1))),
      peers());
    assertEquals("c2", new Server("c").founds().clusterId());
  }

  @Test
  void ofTwoCompleteClustersAServerJoinsNeitherEvenIfOneListsIt() {
    answer("a", Standing.FOUNDED, new Configuration("c1", List.of(absent("a").in(1))), peers());
    answer("b", Standing.FOUNDED, new Configuration("c2", List.of(absent("b").in(1), absent("c").in(1))), peers());
    new Server("c").waits("split brain");
  }
}
