package io.rafty.vertx.walk;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Plays each walk on three simulated servers with default options, and has it recorded under its name. */
public final class Walks implements Consumer<BiConsumer<String, Runnable>> {

  private final SimCluster cluster = SimCluster.of(1)
    .limits(options -> options.setSessionTimeout(new RaftOptions().getSessionTimeout()));

  @Override
  public void accept(BiConsumer<String, Runnable> record) {
    cluster.start("1", "2", "3").run(5_000);
    SimServer leader = cluster.leader().orElseThrow();
    Runnable command = () -> cluster.await(cluster.request(leader.id(), "command"));
    command.run();
    cluster.run(10);
    record.accept("command", command);
    cluster.run(10);
    record.accept("read", () -> cluster.await(leader.node().read(Buffer.buffer("query"))));
    record.accept("snapshot", () -> cluster.await(leader.node().snapshot()).close());
    SimServer newcomer = cluster.add("4", List.of(leader.id()));
    record.accept("join", () -> {
      newcomer.start();
      cluster.runUntil("it is a member", 5_000, () -> newcomer.state().configuration().member("4").isPresent());
    });
  }
}
