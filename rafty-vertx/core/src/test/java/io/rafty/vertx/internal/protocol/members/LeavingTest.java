package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The server 'a' wants to leave. It must not stop while a cluster may still depend on it. */
class LeavingTest {

  private static final Configuration OTHERS = new Configuration(CoreBench.CLUSTER,
    Stream.of("b", "c").map(id -> CoreBench.member(id, MemberRole.VOTER, 0)).toList());

  private final CoreBench follower = CoreBench.of(List.of("a", "b", "c"), 1, 1);

  private static JoinResponse answer(Standing standing, Configuration configuration) {
    return new JoinResponse(CoreBench.server("b"), standing, configuration, 2, "at-b", List.of());
  }

  private List<Ready.SendJoin> requests() {
    return follower.sync().taken().stream().filter(Ready.SendJoin.class::isInstance).map(Ready.SendJoin.class::cast)
      .toList();
  }

  private Ready.SendJoin asksToLeave() {
    follower.append(2, "b", 1, 1, 1);
    requests();
    follower.core().members().leave(follower.now());
    return requests().get(0);
  }

  private boolean hasLeftAfter(Ready.SendJoin request, JoinResponse response) {
    follower.core().answered(follower.now(), request, response);
    return follower.turn().core().members().hasLeft();
  }

  @Test
  void itTellsEachNewLeaderAtOnceAndAllVotersAfterAHeartbeatInterval() {
    Ready.SendJoin first = asksToLeave();
    assertEquals("at-b", first.address());
    assertTrue(first.message().leaving());
    follower.append(2, "b", 1, 1, 1);
    assertEquals(List.of(), requests());
    follower.append(3, "c", 1, 1, 1);
    follower.pass(1);
    assertEquals(List.of("at-c"), requests().stream().map(Ready.SendJoin::address).toList());
    follower.pass(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL);
    assertEquals(List.of("at-b", "at-c"), requests().stream().map(Ready.SendJoin::address).toList());
  }

  @Test
  void itIsOutOnlyIfAServerOfItsOwnClusterSaysSo() {
    Ready.SendJoin request = asksToLeave();
    assertFalse(hasLeftAfter(request, answer(Standing.PENDING, OTHERS)), "the removal is not committed");
    assertFalse(hasLeftAfter(request, answer(Standing.FOREIGN, OTHERS.of("another cluster"))));
    assertFalse(hasLeftAfter(request, answer(Standing.FOREIGN, follower.core().state().configuration())));
    assertTrue(hasLeftAfter(request, answer(Standing.FOREIGN, OTHERS)));
    assertTrue(hasLeftAfter(request, answer(Standing.NOT_LEADER, OTHERS)), "a late answer changes nothing");
    follower.pass(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL);
    assertEquals(List.of(), requests());
  }

  /** The request of a copy would remove the original server from the cluster. */
  @Test
  void aServerThatMayBeACopyDoesNotAskToLeave() {
    CoreBench moved = CoreBench.of(options -> options.setAddress("elsewhere"), List.of("a", "b", "c"), 1, 1);
    moved.core().members().leave(moved.now());
    moved.append(2, "b", 1, 1, 1);
    assertEquals(List.of("at-a"), moved.pass(1).sync().taken().stream().map(Ready.Send::address).toList());
  }

  @Test
  void aNewServerStopsAtOnceOnlyIfItHasNeverAnsweredAnybody() {
    FreshServer unknown = FreshServer.withoutIdentity();
    unknown.members().leave(unknown.now());
    assertTrue(unknown.members().hasLeft());
    FreshServer known = FreshServer.withoutIdentity();
    known.receive(new JoinRequest(CoreBench.CLUSTER, CoreBench.server("b"), "at-b", List.of()));
    known.members().leave(known.now());
    assertFalse(known.members().hasLeft());
  }

  @Test
  void aNewServerIsOutOnceTheLogOfTheClusterNamesItAsRemoved() {
    FreshServer server = FreshServer.withDefaults();
    server.members().leave(server.now());
    server.discovers("at-b").answer("at-b", answer(Standing.FOREIGN, OTHERS));
    assertFalse(server.members().hasLeft());
    server.pass(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL)
      .answer("at-b", answer(Standing.FOREIGN, OTHERS.barring(List.of(CoreBench.ME))));
    assertTrue(server.members().hasLeft());
  }
}
