package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;

import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.sim.IdleGroup;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Tests the heartbeat that groups share, on real servers. The server that leads an idle group freezes, and closes no
 * connection. Another server must become the leader before the group's own timeouts can have expired.
 */
public final class SilentServer implements Consumer<Path> {

  private static final long HEARTBEAT = 50;
  private static final long MIN_TIMEOUT = 300;
  private static final long MAX_TIMEOUT = 500;
  private static final int SLOWDOWN = 50;
  /** Without the shared heartbeat, the followers of an idle leader would wait longer than this. */
  private static final long UNAIDED = SLOWDOWN * (MIN_TIMEOUT - 2 * HEARTBEAT);
  /** The number of attempts, since a stall of the machine may spoil one attempt. */
  private static final int ROUNDS = 2;

  private final List<Vertx> processes = new ArrayList<>();
  private final List<RaftGroups> servers = new ArrayList<>();

  @Override
  public void accept(Path folder) {
    Vertx outside = Vertx.vertx();
    try {
      start(outside, folder);
      if (IntStream.range(0, ROUNDS).noneMatch(round -> failsOver(outside))) {
        throw new Violation(IdleGroup.SHARED_HEARTBEAT, "no other server leads after " + UNAIDED + " ms");
      }
    } finally {
      processes.forEach(process -> await(process.close()));
      await(outside.close());
    }
  }

  private void start(Vertx outside, Path folder) {
    List<String> addresses = IntStream.range(0, 3)
      .mapToObj(number -> await(new CutWire(outside, () -> servers.get(number).actualPort()).open())).toList();
    List<RaftOptions> all = IntStream.range(0, 3).mapToObj(number -> new RaftOptions().setNodeId("s" + number)
      .setHost(GroupServers.HOST).setPort(0).setAddress(addresses.get(number)).setPeers(addresses)
      .setHeartbeatInterval(HEARTBEAT).setMinElectionTimeout(MIN_TIMEOUT).setMaxElectionTimeout(MAX_TIMEOUT)
      .setIdleSlowdown(SLOWDOWN).setDataFolder(folder.resolve("s" + number).toString())).toList();
    for (RaftOptions options : all) {
      processes.add(Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setMaxEventLoopExecuteTime(Long.MAX_VALUE)));
      servers.add(RaftGroups.create(options));
    }
    IntStream.range(0, 3).forEach(number -> await(processes.get(number).deployVerticle(servers.get(number))));
    await(Future.all(IntStream.range(0, 3).mapToObj(number -> processes.get(number).deployVerticle(
      servers.get(number).verticle("idle", all.get(number), KeyValueStateMachine.create()))).toList()));
  }

  private List<Integer> leaders() {
    return IntStream.range(0, 3).filter(number -> servers.get(number).nodes().get("idle").state().isLeader()).boxed()
      .toList();
  }

  private boolean failsOver(Vertx outside) {
    until("a leader", () -> leaders().size() == 1);
    await(outside.timer(5 * MAX_TIMEOUT));
    List<Integer> frozen = leaders();
    CompletableFuture<Void> thawed = new CompletableFuture<>();
    frozen.forEach(number -> processes.get(number).runOnContext(loop -> thawed.join()));
    try {
      Future<?> tooLate = outside.timer(UNAIDED);
      until("another leader", () -> !frozen.containsAll(leaders()) || tooLate.isComplete());
      return !frozen.isEmpty() && !tooLate.isComplete();
    } finally {
      thawed.complete(null);
    }
  }
}
