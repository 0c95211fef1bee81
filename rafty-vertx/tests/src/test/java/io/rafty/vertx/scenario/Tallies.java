package io.rafty.vertx.scenario;

import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.invariant.Observer;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/** Three servers with a {@link Tally}, of which "a" leads at first. */
final class Tallies {

  final SimCluster cluster = SimCluster.of(7).machines(() -> new Tally(2))
    .limits(options -> options.setSessionTimeout(60_000).setSnapshots(options.getSnapshots().setLogBytes(0)));
  /** The reported divergences, each in the form "reporter: member since index". */
  final List<String> alarms = new ArrayList<>();

  Tallies() {
    cluster.watch(new Observer() {
      @Override
      public void told(SimServer server, RaftEvent event) {
        if (event instanceof RaftEvent.Diverged diverged) {
          alarms.add(server.id() + ": " + diverged.memberId() + " since " + diverged.index());
        }
      }
    });
  }

  void start() {
    cluster.start("a", "b", "c");
    lead("a");
  }

  void lead(String id) {
    cluster.run(5_000);
    cluster.await(cluster.server(id).node().transferLeadership(id));
    cluster.run(500);
  }

  SimServer leader() {
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  Future<Buffer> send(Object command) {
    return cluster.request(leader().id(), command.toString());
  }

  /** Adds a number, and returns the log index of the command. */
  long add(long number) {
    cluster.await(send(number));
    return leader().state().lastApplied();
  }

  /** Keeps the cluster busy with 200 commands per second. */
  void load(int millis) {
    for (int passed = 0; passed < millis; passed += 5) {
      send(1);
      cluster.run(5);
    }
  }

  Future<Buffer> ask(String id) {
    Future<Buffer> answer = cluster.server(id).node().read(Buffer.buffer());
    cluster.runUntil("an answer", 20_000, answer::isComplete);
    return answer;
  }

  String read(String id) {
    return cluster.await(ask(id)).toString();
  }

  Tally tally(String id) {
    return (Tally) cluster.server(id).machine();
  }

  void snapshot(String id) {
    cluster.await(cluster.server(id).node().snapshot()).close();
  }

  void restart(String id) {
    cluster.server(id).kill();
    cluster.server(id).start();
    cluster.run(5_000);
  }

  void replaceDisk(String id) {
    cluster.server(id).wipe();
    cluster.server(id).start();
    cluster.run(20_000);
  }

  ClusterStatus status() {
    return cluster.await(ClusterStatus.of(leader().node()));
  }
}
