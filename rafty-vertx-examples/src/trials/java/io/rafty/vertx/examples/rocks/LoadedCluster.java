package io.rafty.vertx.examples.rocks;

import com.sun.management.OperatingSystemMXBean;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Three servers in this process, each with its own Vert.x, over HTTP and with their logs in files. */
final class LoadedCluster implements AutoCloseable {

  static final int IN_FLIGHT = 256;

  private static final String HOST = "127.0.0.1";
  private static final OperatingSystemMXBean SYSTEM = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  /** What is measured: a state machine for a Vert.x and a folder, and changes to the default options. */
  record Variant(String name, BiFunction<Vertx, Path, StateMachine> machine, UnaryOperator<RaftOptions> options) {
  }

  /** The commands per second, and the CPU time of the whole process per command. */
  record Round(double perSecond, double processorNanos) {
  }

  private final List<Vertx> instances = new ArrayList<>();
  private final List<RaftNode> nodes = new ArrayList<>();
  private final List<Buffer> commands;
  private final AtomicInteger sent = new AtomicInteger();

  /** The load consists of these commands, in turn. */
  LoadedCluster(Variant variant, Path parent, List<Buffer> commands) throws IOException {
    this.commands = commands;
    List<Integer> ports = FreePorts.take(3);
    for (int port : ports) {
      Path folder = Files.createTempDirectory(parent, "server");
      Vertx vertx = Vertx.vertx();
      instances.add(vertx);
      RaftOptions options = new RaftOptions().setNodeId("n" + port).setHost(HOST).setPort(port)
        .setPeers(ports.stream().map(each -> HOST + ":" + each).toList()).setDataFolder(folder + "/raft");
      RaftVerticle server = RaftVerticle.create(variant.options().apply(options),
        variant.machine().apply(vertx, folder));
      vertx.deployVerticle(server).await();
      nodes.add(server.node());
    }
  }

  /** Keeps commands in flight at the leader for that time. The round ends when all servers have applied them. */
  Round load(long millis) {
    RaftNode leader = leader();
    int before = sent.get();
    long processor = SYSTEM.getProcessCpuTime();
    long start = System.nanoTime();
    Future.all(Stream.generate(Promise::<Void>promise).limit(IN_FLIGHT).map(ended -> {
      send(leader, start + millis * 1_000_000, ended);
      return ended.future();
    }).toList()).await();
    long last = leader.state().commitIndex();
    while (nodes.stream().anyMatch(node -> node.state().lastApplied() < last)) {
      instances.get(0).timer(1).await();
    }
    double count = sent.get() - before;
    return new Round(count * 1e9 / (System.nanoTime() - start), (SYSTEM.getProcessCpuTime() - processor) / count);
  }

  private void send(RaftNode leader, long until, Promise<Void> ended) {
    if (System.nanoTime() - until > 0) {
      ended.complete();
    } else {
      leader.request(commands.get(sent.getAndIncrement() % commands.size()))
        .onComplete(result -> send(leader, until, ended), ended::fail);
    }
  }

  private RaftNode leader() {
    while (true) {
      Optional<RaftNode> leader = nodes.stream()
        .filter(node -> node.state().isLeader() && node.state().configuration().voters().size() == 3).findAny();
      if (leader.isPresent()) {
        return leader.get();
      }
      instances.get(0).timer(20).await();
    }
  }

  @Override
  public void close() {
    Future.join(instances.stream().map(Vertx::close).toList()).await();
  }
}
