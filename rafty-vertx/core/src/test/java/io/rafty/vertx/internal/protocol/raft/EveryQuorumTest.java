package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Every decision needs a majority of the voters, and during joint consensus also a majority of the outgoing voters
 * (Raft paper, section 6). Each test tries every set of servers that may respond to the server 'a'.
 */
class EveryQuorumTest {

  private static final List<Cluster> CLUSTERS = List.of(
    new Cluster("abc", "", "de"),
    new Cluster("abcw", "", "d"),
    new Cluster("ade", "abc", ""),
    new Cluster("ade", "abc", "f"),
    new Cluster("abw", "abcd", "e"),
    new Cluster("ad", "abw", "e"));

  /** The members of a cluster. Each letter is a server, and 'w' is a witness. */
  private record Cluster(String voters, String outgoing, String learners) {

    List<String> others() {
      return ids(voters + outgoing + learners).distinct().filter(id -> !id.equals(CoreBench.SELF)).toList();
    }

    boolean isQuorum(List<String> responding) {
      return isMajority(voters, responding) && (outgoing.isEmpty() || isMajority(outgoing, responding));
    }

    private static boolean isMajority(String servers, List<String> responding) {
      return 2 * ids(servers).filter(id -> id.equals(CoreBench.SELF) || responding.contains(id)).count()
        > servers.length();
    }

    /** Creates the server 'a', whose last entry is this configuration. The entry is not committed. */
    CoreBench follower() {
      List<Member> members = Stream.concat(voting(voters).stream(),
        ids(learners).map(id -> CoreBench.member(id, MemberRole.LEARNER, 0))).toList();
      Configuration configuration =
        new Configuration(CoreBench.CLUSTER, members, voting(outgoing), List.of(), List.of());
      CoreBench server = CoreBench.with(options -> options, voting(outgoing.isEmpty() ? voters : outgoing), 1, 1);
      server.append(1, "b", 1, 1, 1, new LogEntry(2, 1, EntryType.CONFIGURATION, configuration.toBuffer()));
      return server.sync();
    }

    private static List<Member> voting(String servers) {
      return ids(servers).map(id -> CoreBench.member(id, id.equals("w") ? MemberRole.WITNESS : MemberRole.VOTER, 0))
        .toList();
    }

    private static Stream<String> ids(String servers) {
      return servers.chars().mapToObj(Character::toString);
    }
  }

  private static void forEverySetOfServers(BiConsumer<Cluster, List<String>> check) {
    for (Cluster cluster : CLUSTERS) {
      List<String> others = cluster.others();
      IntStream.range(0, 1 << others.size()).forEach(bits -> check.accept(cluster,
        others.stream().filter(id -> (bits >> others.indexOf(id) & 1) == 1).toList()));
    }
  }

  @Test
  void onlyAQuorumElectsALeader() {
    forEverySetOfServers((cluster, responding) -> {
      CoreBench candidate = cluster.follower();
      List<Ready.SendVote> requests = candidate.campaign();
      candidate.sync();
      requests.stream().filter(request -> responding.contains(request.message().to().name()))
        .forEach(request -> candidate.answer(request, request.message().term(), true));

      assertEquals(cluster.isQuorum(responding), candidate.core().isLeader(), () -> responding + " of " + cluster);
    });
  }

  @Test
  void onlyAQuorumCommitsEntriesAndConfirmsReads() {
    forEverySetOfServers((cluster, responding) -> {
      CoreBench leader = cluster.follower().elected();
      long read = 91;
      leader.core().readIndex(leader.now(), read);
      leader.followedBy(responding.toArray(String[]::new));

      String where = responding + " of " + cluster;
      assertEquals(cluster.isQuorum(responding), leader.core().state().commitIndex() > 1, where);
      assertEquals(cluster.isQuorum(responding), leader.isAnswered(read), where);
    });
  }

  @Test
  void aLeaderWithoutAQuorumStepsDown() {
    forEverySetOfServers((cluster, responding) -> {
      if (!cluster.isQuorum(responding)) {
        CoreBench leader = cluster.follower().elected();
        assertTrue(leader.core().isLeader());
        leader.leads(3 * RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT, responding.toArray(String[]::new));

        assertFalse(leader.core().isLeader(), () -> responding + " of " + cluster);
      }
    });
  }
}
