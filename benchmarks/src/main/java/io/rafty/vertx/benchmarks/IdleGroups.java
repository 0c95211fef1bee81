package io.rafty.vertx.benchmarks;

import com.sun.management.UnixOperatingSystemMXBean;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.benchmarks.contenders.RaftyContender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.benchmarks.machine.Usage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures what idle groups cost: three servers in this process, over the loopback and with logs in files. Prints
 * figures without any groups and with all of them.
 */
final class IdleGroups {

  private static final int SERVERS = 3;
  private static final String HOST = "127.0.0.1";
  private static final int AT_ONCE = 50;

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(4));
  private final List<RaftGroups> servers = new ArrayList<>();
  private final Setup setup;
  private final int slowdown;

  private IdleGroups(Setup setup, int slowdown) {
    this.setup = setup;
    this.slowdown = slowdown;
  }

  /** Measures and prints; slowdown is the option {@code idleSlowdown}, 0 for the default of groups, 1 for none. */
  static void run(Choices choices) throws IOException, InterruptedException {
    int groups = choices.number("groups", 1_000, 1);
    int seconds = choices.number("seconds", 20, 1);
    int slowdown = choices.number("slowdown", 0, 0);
    choices.check();
    try (Scratch scratch = Scratch.create()) {
      new IdleGroups(Setup.of(SERVERS, true, true, scratch.path()), slowdown).run(groups, seconds);
    }
  }

  private void run(int groups, int seconds) throws IOException, InterruptedException {
    for (int server = 0; server < SERVERS; server++) {
      servers.add(RaftGroups.create(options(server)));
      RaftyContender.await(vertx.deployVerticle(servers.get(server)));
    }
    figures("no groups", seconds, 0);
    for (int first = 0; first < groups; first += AT_ONCE) {
      deploy(first, Math.min(groups, first + AT_ONCE));
    }
    pause(seconds);
    long terms = terms();
    figures(groups + " idle groups on each of " + SERVERS + " servers", seconds, groups);
    System.out.printf(Locale.ROOT,
      "  %s; leaders: %s%n", terms == terms() ? "no election meanwhile" : "ELECTIONS MEANWHILE",
      servers.stream().map(server -> server.nodes().values().stream().filter(node -> node.state().isLeader()).count())
        .toList());
    RaftyContender.await(vertx.close());
  }

  private RaftOptions options(int server) {
    return new RaftOptions().setNodeId(Setup.id(server)).setHost(HOST).setPort(setup.ports().get(server))
      .setPeers(setup.ports().stream().map(port -> HOST + ":" + port).toList()).setIdleSlowdown(slowdown)
      .setDataFolder(setup.folderOf(server).toString());
  }

  private void deploy(int from, int to) throws InterruptedException {
    List<Future<?>> all = new ArrayList<>();
    IntStream.range(from, to).forEach(group -> servers.forEach(server -> all.add(vertx.deployVerticle(
      server.verticle("group-" + group, (index, command) -> Future.succeededFuture(Buffer.buffer()))))));
    RaftyContender.await(Future.all(all));
    for (int group = from; group < to; group++) {
      String name = "group-" + group;
      while (servers.stream().map(server -> server.nodes().get(name).state()).noneMatch(NodeState::isLeader)) {
        pause(1);
      }
    }
  }

  private long terms() {
    return servers.stream().flatMap(server -> server.nodes().values().stream()).mapToLong(node -> node.state().term())
      .sum();
  }

  private void figures(String what, int seconds, int groups) throws IOException, InterruptedException {
    double cores = Usage.during(1_000L * seconds, List.of()).process() / (seconds * 1e9);
    long heap = heapAfterCollection();
    System.out.printf(Locale.ROOT,
      "%s: %.1f %% of one core, heap %.1f MB, %d threads, %d files open, disk %.1f MB%n", what,
      100 * cores, heap / 1e6, Thread.activeCount(), openFiles(), diskBytes() / 1e6);
    if (groups > 0) {
      System.out.printf(Locale.ROOT,
        "  for each node: %.3f %% of one core, heap %.1f KB%n", 100 * cores / (groups * SERVERS),
        heap / 1e3 / (groups * SERVERS));
    }
  }

  private static long openFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
      ? unix.getOpenFileDescriptorCount() : -1;
  }

  private static long heapAfterCollection() throws InterruptedException {
    System.gc();
    pause(1);
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private long diskBytes() throws IOException {
    try (Stream<Path> files = Files.walk(setup.folder())) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  private static void pause(int seconds) throws InterruptedException {
    new CountDownLatch(1).await(seconds, TimeUnit.SECONDS);
  }
}
