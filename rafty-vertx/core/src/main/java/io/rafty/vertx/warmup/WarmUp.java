package io.rafty.vertx.warmup;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.node.Env;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Runs a small cluster once, to load the code that a change of leader needs: three nodes in memory found a cluster,
 * answer commands, lose their leader and elect another one. Otherwise a server that has never led would load and link
 * this code while the cluster waits for a leader, which takes the JVM many times longer than the election itself.
 */
public final class WarmUp {

  private static final AtomicBoolean BEGUN = new AtomicBoolean();
  private static final Buffer LINE = Buffer.buffer("a line");

  private final VirtualClock clock = new VirtualClock();
  private final InProcessPeers network = InProcessPeers.create();
  private final List<WarmUpNode> nodes = Stream.of("1", "2", "3")
    .map(id -> new WarmUpNode(clock, network, id, id.hashCode())).toList();

  private WarmUp() {
  }

  /**
   * Runs the warm-up on a thread of its own at the first {@link Lull} of this node, unless it has run in this process
   * before. It takes a fraction of a second. If it fails, only the first election takes longer.
   */
  public static void after(Env env, RaftNode node) {
    if (!BEGUN.get()) {
      Lull.await(env, node, WarmUp::begin);
    }
  }

  private static void begin() {
    if (BEGUN.compareAndSet(false, true)) {
      Thread thread = new Thread(WarmUp::run, "rafty-warm-up");
      thread.setDaemon(true);
      thread.setUncaughtExceptionHandler((ended, failure) -> { });
      thread.start();
    }
  }

  /** Runs the warm-up. Returns how many commands and reads were answered; empty if a leader was missing. */
  static Optional<Integer> run() {
    return new WarmUp().changeLeader();
  }

  private Optional<Integer> changeLeader() {
    nodes.forEach(server -> server.execute(() -> server.node().start()));
    return leader().flatMap(first -> {
      int answered = sendRequests(first);
      kill(first);
      Optional<Integer> all = leader().map(second -> answered + sendRequests(second));
      // a real leader's timers fall due while it commits its first entry
      clock.runFor(RaftOptions.DEFAULT_HEARTBEAT_INTERVAL);
      return all;
    });
  }

  private Stream<WarmUpNode> running() {
    return nodes.stream().filter(server -> !server.isKilled());
  }

  private Optional<WarmUpNode> leader() {
    clock.runUntil(() -> running().anyMatch(WarmUp::leads));
    return running().filter(WarmUp::leads).findFirst();
  }

  private static boolean leads(WarmUpNode server) {
    return server.node().state().isLeader() && server.node().state().configuration().voters().size() > 1;
  }

  /** Sends requests to the leader and to a follower. Returns how many were answered. */
  private int sendRequests(WarmUpNode leader) {
    int answered = 0;
    for (WarmUpNode asked : List.of(leader, running().filter(server -> server != leader).findFirst().orElse(leader))) {
      answered += answered(asked.node().request(LINE));
      answered += answered(asked.node().read(LINE));
    }
    return answered;
  }

  private int answered(Future<Buffer> answer) {
    clock.runUntil(answer::isComplete);
    return answer.succeeded() ? 1 : 0;
  }

  private void kill(WarmUpNode leader) {
    leader.kill();
    running().forEach(server -> server.node().endpoint().disconnected(leader.id()));
  }
}
