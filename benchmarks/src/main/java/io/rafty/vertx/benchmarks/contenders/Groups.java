package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Work;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Servers of {@link RaftGroups} in this process, each with its own Vert.x, with default options and storage. */
public final class Groups implements Request {

  private static final int PATIENCE_SECONDS = 60;

  /** The nodes of a group. Servers balance their leaders, so the one that leads may change. */
  private static final class Group {

    private final List<RaftNode> nodes;
    private final List<Request> writes;
    private int leader;

    private Group(List<RaftNode> nodes) {
      this.nodes = nodes;
      this.writes = nodes.stream().map(node -> RaftyContender.writes(node, new byte[Work.PAYLOAD])).toList();
    }

    private Request atLeader() {
      for (int tried = 0; tried < nodes.size() && !nodes.get(leader).state().isLeader(); tried++) {
        leader = (leader + 1) % nodes.size();
      }
      return writes.get(leader);
    }
  }

  private final List<Group> all = new ArrayList<>();
  private int next;

  private Groups() {
  }

  /** Returns when every group has a leader and all its voters. The servers last as long as the process. */
  public static Groups start(Setup setup, int count) throws InterruptedException {
    List<Vertx> instances = Stream.generate(Vertx::vertx).limit(setup.nodes()).toList();
    List<RaftGroups> servers = new ArrayList<>();
    for (Vertx vertx : instances) {
      RaftGroups server = RaftGroups.create(setup.options(servers.size()));
      RaftyContender.await(vertx.deployVerticle(server));
      servers.add(server);
    }
    List<String> names = IntStream.range(0, count).mapToObj(group -> "group-" + group).toList();
    for (String name : names) {
      RaftyContender.await(Future.all(IntStream.range(0, setup.nodes()).mapToObj(number -> instances.get(number)
        .deployVerticle(servers.get(number).verticle(name, new NodeVerticle.Nothing()))).toList()));
    }
    Groups groups = new Groups();
    List<Map<String, RaftNode>> mounted = servers.stream().map(RaftGroups::nodes).toList();
    for (String name : names) {
      List<RaftNode> nodes = mounted.stream().map(byName -> byName.get(name)).toList();
      leader(nodes);
      groups.all.add(new Group(nodes));
    }
    return groups;
  }

  /** Waits until one of the nodes of a group leads all of them. */
  public static RaftNode leader(List<RaftNode> nodes) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (System.nanoTime() < end) {
      for (RaftNode node : nodes) {
        if (node.state().isLeader() && node.state().configuration().voters().size() == nodes.size()) {
          return node;
        }
      }
      new CountDownLatch(1).await(5, TimeUnit.MILLISECONDS);
    }
    throw new IllegalStateException("a group had no leader within " + PATIENCE_SECONDS + " s");
  }

  /** A command at the leader of the next group, so that all are equally busy. */
  @Override
  public void make(Answer answer) {
    next = (next + 1) % all.size();
    all.get(next).atLeader().make(answer);
  }
}
