package io.rafty.vertx.internal.protocol.members;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.RecoveredLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Runs the protocol of the server 'a', which starts without a cluster. The test is its clock and its network. Its disk
 * finishes each write at once, and its timer fires only at the deadlines that it names.
 */
final class FreshServer {

  private final RaftCore core;
  private final List<Ready.Send> sent = new ArrayList<>();
  private final Map<Long, Ready.Reply> replies = new TreeMap<>();
  private long now = 1_000_000;
  private long calls;

  private FreshServer(UnaryOperator<RaftOptions> settings, RecoveredLog log) {
    RaftOptions options = settings.apply(new RaftOptions().setNodeId("a").setAddress("at-a"));
    core = new RaftCore(options, log, Optional.empty(), 0, new SplittableRandom(1), now);
    turn();
  }

  /** Creates the server {@link CoreBench#ME}. An earlier process may have introduced it to other servers. */
  static FreshServer of(UnaryOperator<RaftOptions> settings) {
    return new FreshServer(settings, emptyLog("a"));
  }

  static FreshServer withDefaults() {
    return of(UnaryOperator.identity());
  }

  /** Creates a server at its very first start, at which it chooses a random incarnation. */
  static FreshServer withoutIdentity() {
    return new FreshServer(UnaryOperator.identity(), new RecoveredLog(HardState.EMPTY, 0, List.of(), List.of()));
  }

  static RecoveredLog emptyLog(String id) {
    return new RecoveredLog(new HardState(CoreBench.server(id), Configuration.NO_CLUSTER, 0, ServerId.NONE), 0,
      List.of(), List.of());
  }

  RaftCore core() {
    return core;
  }

  MemberManager members() {
    return core.members();
  }

  long now() {
    return now;
  }

  boolean isFresh() {
    return core.clusterId().equals(Configuration.NO_CLUSTER);
  }

  String note() {
    HealthConditions conditions = new HealthConditions((kind, subject, detail, figure) -> { });
    core.describe(conditions);
    return conditions.note(!core.leaderId().isEmpty());
  }

  /** Discovery returns these addresses. */
  FreshServer discovers(String... addresses) {
    core.seeds(now, List.of(addresses));
    return pass(0);
  }

  FreshServer pass(long millis) {
    long end = now + millis;
    turn();
    for (int ticks = 0; core.deadline() <= end; ticks++) {
      assertTrue(ticks <= 10 + millis, "the timer fires without end");
      now = Math.max(now, core.deadline());
      core.tick(now);
      turn();
    }
    now = end;
    return this;
  }

  private void turn() {
    boolean wrote = true;
    while (wrote) {
      Ready ready = core.drain();
      sent.addAll(ready.sends());
      ready.replies().forEach(reply -> replies.put(reply.call(), reply));
      wrote = ready.write().isPresent();
      if (wrote) {
        core.persisted(now);
      }
    }
  }

  /** Removes and returns the join requests and probes that were sent since the last call. */
  List<Ready.SendJoin> questions() {
    List<Ready.SendJoin> all = sent.stream().filter(Ready.SendJoin.class::isInstance).map(Ready.SendJoin.class::cast)
      .toList();
    sent.clear();
    return all;
  }

  /** As {@link #questions}, but returns only their addresses. */
  List<String> asked() {
    return questions().stream().map(Ready.SendJoin::address).toList();
  }

  private Ready.SendJoin takeQuestionTo(String address) {
    List<Ready.SendJoin> all = sent.stream().filter(Ready.SendJoin.class::isInstance).map(Ready.SendJoin.class::cast)
      .filter(join -> join.address().equals(address)).toList();
    assertFalse(all.isEmpty(), () -> "nothing was sent to " + address);
    sent.removeAll(all);
    return all.get(all.size() - 1);
  }

  /** Delivers a response to the last request that was sent to this address. */
  FreshServer answer(String address, JoinResponse response) {
    core.answered(now, takeQuestionTo(address), response);
    return pass(0);
  }

  /** Fails the last request that was sent to this address. */
  FreshServer lose(String address) {
    core.lost(now, takeQuestionTo(address));
    return pass(0);
  }

  /** Delivers an introduction, and returns the answer. */
  JoinResponse receive(JoinRequest request) {
    core.receive(now, ++calls, request);
    pass(0);
    return ((Ready.JoinReply) replies.get(calls)).response();
  }
}
