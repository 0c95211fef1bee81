package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.Member;
import io.rafty.vertx.internal.util.ShellWord;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.Table;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code rafty snapshot}. */
@Command(name = "snapshot", description = {"Makes servers take a snapshot now, so that they restart faster.",
  "They take it one after the other, and keep it on their own disks. For a file, see 'rafty backup'."})
public final class SnapshotCommand implements Callable<Integer> {

  private final ToolContext context;

  @Parameters(paramLabel = "ID", description = "a member; default: all but witnesses")
  private List<String> ids = List.of();

  @Option(names = "--if-same-code", description = "only if the cluster is healthy, and all servers have the same"
    + " versions and stored types, so that the snapshot cannot block a rollback")
  private boolean needsSameCode;

  @Mixin
  private Format format = new Format();

  @Mixin
  private ServerOptions options = new ServerOptions();

  public SnapshotCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    ids.stream().filter(id -> id.contains("://")).findFirst().ifPresent(url -> {
      throw new ToolException(ExitCode.USAGE, "'" + url + "' is not the id of a member: to name a server, write"
        + " --servers " + ShellWord.of(url));
    });
    try {
      return takeIn(options.cluster());
    } catch (Cluster.HasGroups groups) {
      groups.mustKnow(ids, false);
      return new AllGroupsRunner(context, format)
        .run(groups, AllGroupsRunner.HEAVY_WORK_CONCURRENCY, "Took snapshots of",
        name -> takeInGroup(groups.cluster(name)));
    }
  }

  /** A server that is down keeps no other from its snapshot. */
  private boolean takeInGroup(Cluster cluster) {
    checkCode(cluster);
    List<Member> members = cluster.withState().stream().filter(each -> ids.isEmpty() || ids.contains(each.id()))
      .toList();
    List<ToolException> failures = new ArrayList<>();
    for (Member member : members) {
      try {
        take(cluster, member);
      } catch (ToolException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
    return !members.isEmpty();
  }

  private int takeIn(Cluster cluster) {
    checkCode(cluster);
    List<Member> members = ids.isEmpty() ? cluster.withState() : ids.stream().distinct().map(cluster::member).toList();
    Table table = new Table("SERVER", "ENTRY", "TERM", "SIZE");
    JsonArray results = new JsonArray();
    List<ToolException> failures = new ArrayList<>();
    for (Member member : members) {
      JsonObject result = new JsonObject().put("id", member.id());
      try {
        Taken taken = take(cluster, member);
        table.add(member.id(), taken.index, taken.term, Table.size(taken.bytes));
        results.add(result.put("lastIncludedIndex", taken.index).put("lastIncludedTerm", taken.term)
          .put("bytes", taken.bytes));
      } catch (ToolException e) {
        failures.add(e);
        table.add(member.id(), Table.UNKNOWN, Table.UNKNOWN, Table.UNKNOWN);
        results.add(result.mergeIn(e.toJson()));
      }
    }
    if (!failures.isEmpty() && failures.size() == members.size()) {
      throw failures.get(0);
    }
    format.print(context.out(), new JsonObject().put("snapshots", results), table::print);
    failures.forEach(failure -> context.err().println("rafty: " + failure.getMessage()));
    return failures.stream().map(ToolException::code).findFirst().orElse(ExitCode.OK).number();
  }

  private void checkCode(Cluster cluster) {
    if (!needsSameCode) {
      return;
    }
    Overview status = cluster.read("/status/cluster", Overview::of);
    if (status.code() != ExitCode.OK) {
      throw new ToolException(ExitCode.REFUSED, "no snapshot was taken, because the cluster is not healthy");
    } else if (!status.hasSameCode()) {
      throw new ToolException(ExitCode.REFUSED, "no snapshot was taken, because the servers run different code");
    }
  }

  private record Taken(long index, long term, long bytes) {
  }

  private Taken take(Cluster cluster, Member member) {
    if (member.role().witnesses()) {
      throw new ToolException(ExitCode.REFUSED, "'" + member.id() + "' is a witness, and has no state: name a voter");
    }
    Reply reply = cluster.reach(List.of(member)).post("/snapshot", cluster.id(), "{}", options.longTimeout());
    return reply.as(json -> new Taken(json.getLong("lastIncludedIndex"), json.getLong("lastIncludedTerm"),
      json.getLong("bytes"))).orElseThrow(reply::failure);
  }
}
