package io.rafty.vertx.internal.node.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.node.NodeBench;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.RaftRequests;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A server of the cluster 'own' is about to start, and asks which cluster is at 'p', 'q' and 'r'. */
class ClusterCheckTest {

  private static final List<String> PEERS = List.of("here", "p", "q", "r");
  private static final Configuration MEMBERS =
    new Configuration("own", List.of(voter("a", "here"), voter("p", "p"), voter("q", "q"), voter("r", "r")));

  private final PassingTime clock = new PassingTime();
  private final InProcessPeers peers = InProcessPeers.create();
  private final List<Throwable> broken = new ArrayList<>();
  private final NodeContext context = NodeBench.context(clock, new RaftOptions().setNodeId("a").setAddress("here"),
    (index, command) -> Future.succeededFuture(), broken::add);

  private Future<Void> started() {
    return started(PEERS);
  }

  private Future<Void> started(List<String> addresses) {
    return ClusterCheck.run(context, new PeerCache(context, peers, (kind, at, why) -> { }),
      new HardState(new ServerId("a", 1), "own", 3, ServerId.NONE), MEMBERS, addresses);
  }

  private static Member voter(String id, String address) {
    return new Member(id, address, MemberRole.VOTER).in(1);
  }

  private static JoinResponse member(String id) {
    return new JoinResponse(new ServerId(id, 1), JoinResponse.Standing.FOREIGN, MEMBERS, 3, "", List.of());
  }

  private Promise<JoinResponse> at(String address) {
    Promise<JoinResponse> answer = Promise.promise();
    peers.register(address, new Asked(answer.future()));
    return answer;
  }

  private static JoinResponse of(String clusterId) {
    return new JoinResponse(new ServerId("x", 1), JoinResponse.Standing.NOT_LEADER,
      new Configuration(clusterId, List.of()), 3, "", List.of());
  }

  /** Once, the first answer decided alone. */
  @Test
  void oneWrongServerThatAnswersFirstDoesNotPreventTheStart() {
    at("p").complete(of("another"));
    Promise<JoinResponse> right = at("q");
    at("r");
    Future<Void> started = started();
    assertFalse(started.isComplete(), "two have not answered");
    right.complete(of("own"));
    assertTrue(started.succeeded());
  }

  @Test
  void aServerStartsIfOneOtherIsWrongAndTheRestAreUnreachable() {
    at("p").complete(of("another"));
    Future<Void> started = started();
    assertTrue(started.succeeded(), "no server is at q and r");
  }

  @Test
  void aServerDoesNotStartIfMostOthersBelongToAnotherCluster() {
    at("p").complete(of("another"));
    at("q").complete(of("another"));
    at("r");
    Future<Void> started = started();
    assertFalse(started.isComplete(), "r may be the right one");
    clock.pass(RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT * 100);
    assertTrue(started.failed());
    assertTrue(started.cause().getMessage().contains("q belongs to cluster another"), started.cause()::getMessage);
  }

  @Test
  void oneServerOfTheSuccessorPreventsTheStartOfAMinority() {
    at("p").complete(of("new" + HardState.successorSuffix("own")));
    assertTrue(started().failed());
  }

  @Test
  void aServerOfTheSuccessorThatAnswersLateStopsAMinority() {
    at("p").complete(of("own"));
    Promise<JoinResponse> late = at("q");
    assertTrue(started().succeeded());
    late.complete(of("new" + HardState.successorSuffix("own")));
    assertTrue(broken.toString().contains("was recovered or restored from it"), broken::toString);
  }

  @Test
  void aMajorityStartsBesideTheSuccessorEvenIfThatIsTheOnlyPeer() {
    at("p").complete(of("new" + HardState.successorSuffix("own")));
    at("q").complete(member("q"));
    Promise<JoinResponse> slow = at("r");
    Future<Void> started = started(List.of("p"));
    clock.pass(RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT);
    assertFalse(started.isComplete(), "two of four are no majority");
    slow.complete(member("r"));
    assertTrue(started.succeeded());
  }

  @Test
  void aServerOfTheSuccessorThatAnswersLateDoesNotStopAMajority() {
    Promise<JoinResponse> late = at("p");
    at("q").complete(member("q"));
    at("r").complete(member("r"));
    assertTrue(started().succeeded());
    late.complete(of("new" + HardState.successorSuffix("own")));
    clock.pass(RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT * 100);
    assertEquals(List.of(), broken);
  }

  @Test
  void aMemberThatNeverAnswersDoesNotHoldTheStartForEver() {
    at("p").complete(of("new" + HardState.successorSuffix("own")));
    at("q");
    Future<Void> started = started();
    clock.pass(RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT * 100);
    assertTrue(started.cause().getMessage().contains("Keep this data folder"), started::toString);
  }

  @Test
  void theSuccessorOfAnotherClusterIsOnlyAWrongAddress() {
    at("p").complete(of("new" + HardState.successorSuffix("another")));
    assertTrue(started().succeeded());
  }

  /** Answers only join requests. */
  private record Asked(Future<JoinResponse> answer) implements RaftRequests {

    @Override
    public Future<JoinResponse> join(JoinRequest request) {
      return answer;
    }

    @Override
    public Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
      return Future.failedFuture("not asked for");
    }

    @Override
    public Future<RequestVoteResponse> requestVote(RequestVote request) {
      return Future.failedFuture("not asked for");
    }

    @Override
    public Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
      return Future.failedFuture("not asked for");
    }

    @Override
    public Future<CommandResponse> command(CommandRequest request) {
      return Future.failedFuture("not asked for");
    }
  }
}
