package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code rafty status}. */
@Command(name = "status", description = {"Shows whether the cluster is healthy, with a line for each server.",
  "LAG counts the committed entries that a server has not applied. DISK is the size of its log and snapshots."})
public final class StatusCommand implements Callable<Integer> {

  /** Each group waits an election timeout for a member that is silent. */
  private static final int GROUPS_AT_ONCE = 32;
  /** While waiting, a request that got lost must not use up all the time. */
  private static final Duration ATTEMPT = Duration.ofSeconds(30);

  private final ToolContext context;

  @Option(names = {"-w", "--wait"}, description = "wait until all servers run and have caught up, or for --timeout")
  private boolean wait;

  @Option(names = "--ignore", paramLabel = "CONDITION", split = ",",
    description = "succeed in spite of these conditions, such as quota-full, while you deploy their fix")
  private Set<String> ignored = new TreeSet<>();

  @Mixin
  private Format format = new Format();

  @Mixin
  private ServerOptions options = new ServerOptions();

  public StatusCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    List<Server> servers = options.servers();
    Overview overview = wait ? onceWell(servers) : ask(servers, options.timeout());
    format.print(context.out(), overview.json(), out -> overview.print(out, context.terminal()));
    return overview.code().number();
  }

  private Overview onceWell(List<Server> servers) {
    Deadline deadline = new Deadline(options.longTimeout());
    String told = "";
    while (true) {
      String why;
      try {
        Overview overview = ask(servers, Collections.min(List.of(options.timeout(), ATTEMPT)));
        if (overview.code() == ExitCode.OK || !deadline.allowsRetry()) {
          return overview;
        }
        why = overview.pending();
      } catch (ToolException e) {
        if (e.code() != ExitCode.UNAVAILABLE || !deadline.allowsRetry()) {
          throw e;
        }
        why = e.getMessage();
      }
      if (!why.equals(told)) {
        context.err().println("rafty: waiting: " + why);
        told = why;
      }
    }
  }

  private Overview ask(List<Server> servers, Duration timeout) {
    try {
      return ofCluster(servers, timeout);
    } catch (Cluster.HasGroups groups) {
      return ofGroups(groups, timeout);
    }
  }

  private Overview ofCluster(List<Server> servers, Duration timeout) {
    Cluster cluster = Cluster.find(servers, timeout);
    Overview overview = read(cluster);
    // a server that was cut off a moment ago still names a leader
    return overview.code() == ExitCode.UNAVAILABLE && cluster.contact().inTouch() ? read(cluster.again()) : overview;
  }

  private Overview read(Cluster cluster) {
    return cluster.read("/status/cluster", json -> Overview.of(json).with(cluster.othersWithNotes()))
      .ignoring(ignored);
  }

  private Overview ofGroups(Cluster.HasGroups groups, Duration timeout) {
    ExecutorService threads = Executors.newFixedThreadPool(GROUPS_AT_ONCE);
    Map<String, CompletableFuture<Overview>> pending = new TreeMap<>();
    groups.names.forEach(name -> pending.put(name, CompletableFuture.supplyAsync(() -> {
      try {
        return ofCluster(groups.servers.stream().map(server -> server.group(name)).toList(), timeout);
      } catch (ToolException e) {
        return Overview.unknown(e);
      }
    }, threads)));
    threads.shutdown();
    Map<String, Overview> found = new TreeMap<>();
    pending.forEach((name, overview) -> found.put(name, overview.join()));
    return Overview.ofGroups(found);
  }
}
