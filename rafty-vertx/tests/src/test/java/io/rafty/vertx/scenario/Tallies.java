package io.rafty.vertx.scenario;

import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.invariant.Observer;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Three servers with a {@link Tally}, of which "a" leads at first. */
public final class Tallies {

  public final SimCluster cluster;
  /** The reported divergences, each in the form "reporter: member since index". */
  public final List<String> alarms = new ArrayList<>();

  public Tallies() {
    this(7);
  }

  public Tallies(long seed) {
    cluster = SimCluster.of(seed).machines(() -> new Tally(2))
      .limits(options -> options.setSessionTimeout(60_000).setSnapshots(options.getSnapshots().setLogBytes(0)));
    cluster.watch(new Observer() {
      @Override
      public void told(SimServer server, RaftEvent event) {
        if (event instanceof RaftEvent.Diverged diverged) {
          alarms.add(server.id() + ": " + diverged.memberId() + " since " + diverged.index());
        }
      }
    });
  }

  public void start() {
    cluster.start("a", "b", "c");
    lead("a");
  }

  /** Starts other servers than the usual three. An id with "w" is a witness, and one with "r" a read replica. */
  public void start(String... ids) {
    List<String> founders = Stream.of(ids).filter(id -> !id.startsWith("r")).toList();
    for (String id : ids) {
      SimServer server = cluster.add(id, founders);
      server.options(options -> options.setWitness(id.startsWith("w")).setReadReplica(id.startsWith("r")));
      server.start();
    }
    cluster.run(5_000);
    lead("a");
  }

  /** The running servers that report that they are outvoted. */
  public List<String> outvoted() {
    return cluster.servers().stream().filter(server -> server.running()
      && server.node().conditions().stream().anyMatch(each -> each.kind().equals("outvoted"))).map(SimServer::id)
      .toList();
  }

  /** The kinds of requests that a server does not reject at once for being stopped. */
  public List<String> served(String id) {
    RaftNode node = cluster.server(id).node();
    Buffer zero = Buffer.buffer("0");
    Map<String, Future<?>> answers = new TreeMap<>(Map.of("command", node.request(zero), "read", node.read(zero),
      "stale read", node.readStale(zero, 60_000), "local read", node.readLocal(zero), "backup", node.backup()));
    cluster.run(1);
    answers.values().removeIf(answer -> answer.cause() instanceof RejectedException rejected
      && rejected.reason() == RejectedException.Reason.STOPPED);
    return List.copyOf(answers.keySet());
  }

  public void repair(String id) {
    cluster.await(leader().node().repair(id));
    cluster.run(15_000);
  }

  public void lead(String id) {
    cluster.run(5_000);
    cluster.await(cluster.server(id).node().transferLeadership(id));
    cluster.run(500);
  }

  public SimServer leader() {
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  public Future<Buffer> send(Object command) {
    return cluster.request(leader().id(), command.toString());
  }

  /** Adds a number, and returns the log index of the command. */
  public long add(long number) {
    cluster.await(send(number));
    return leader().state().lastApplied();
  }

  /** Keeps the cluster busy with 200 commands per second. */
  public void load(int millis) {
    for (int passed = 0; passed < millis; passed += 5) {
      send(1);
      cluster.run(5);
    }
  }

  public Future<Buffer> ask(String id) {
    Future<Buffer> answer = cluster.server(id).node().read(Buffer.buffer());
    cluster.runUntil("an answer", 20_000, answer::isComplete);
    return answer;
  }

  public String read(String id) {
    return cluster.await(ask(id)).toString();
  }

  public Tally tally(String id) {
    return (Tally) cluster.server(id).machine();
  }

  public void snapshot(String id) {
    cluster.await(cluster.server(id).node().snapshot()).close();
  }

  public void restart(String id) {
    cluster.server(id).kill();
    cluster.server(id).start();
    cluster.run(5_000);
  }

  public void replaceDisk(String id) {
    cluster.server(id).wipe();
    cluster.server(id).start();
    cluster.run(20_000);
  }

  public ClusterStatus status() {
    return cluster.await(ClusterStatus.of(leader().node()));
  }
}
