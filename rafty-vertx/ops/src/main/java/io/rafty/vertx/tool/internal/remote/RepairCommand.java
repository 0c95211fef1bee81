package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.internal.util.ShellWord;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code rafty repair}. */
@Command(name = "repair", description = {"Rebuilds a server from the leader, keeping its old data.",
  "The old data is moved to a quarantine folder. The repair is rejected unless the other servers have a quorum without"
    + " this server.",
  "Without --group, it repairs the server in each group whose status recommends a repair."})
public final class RepairCommand implements Callable<Integer> {

  private final ToolContext context;

  @Parameters(paramLabel = "ID", description = "the server, which must be running")
  private String id = "";

  @Mixin
  private Format format = new Format();

  @Mixin
  private ServerOptions options = new ServerOptions();

  public RepairCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    try {
      return repairIn(options.cluster());
    } catch (Cluster.HasGroups groups) {
      groups.mustKnow(List.of(id), false);
      return new AllGroupsRunner(context, format)
        .run(groups, AllGroupsRunner.HEAVY_WORK_CONCURRENCY, "Server " + id + " is being repaired in", name -> {
          Cluster cluster = groups.settled(name);
          String action = cluster.members().member(id).isEmpty() ? "" : cluster.read("/status/cluster", this::action);
          if (action.equals("choose-state")) {
            throw new ToolException(ExitCode.REFUSED, "no majority agrees on a state, so you must choose it: see 'rafty"
              + " status --group " + ShellWord.of(name) + "', and then run rafty repair --group " + ShellWord.of(name)
              + " " + ShellWord.operand(id));
          }
          // intact copies are skipped, so that repeating the command does not fill the disk with quarantine folders
          boolean advised = action.equals("repair");
          if (advised) {
            cluster.change("/repair", new JsonObject().put("id", id), answer -> answer, "status");
          }
          return advised;
        });
    }
  }

  private String action(JsonObject status) {
    return Overview.servers(status)
      .stream().filter(server -> id.equals(server.getString("id")))
      .map(server -> server.getString("action")).findFirst().orElse("");
  }

  private int repairIn(Cluster cluster) {
    JsonObject request = new JsonObject().put("id", cluster.member(id).id());
    cluster.change("/repair", request, answer -> answer.getString("id"), "status");
    format.print(context.out(), request, out -> out.println("Server " + id + " is being rebuilt from the leader: follow"
      + " the progress with 'rafty status --wait'."));
    return ExitCode.OK.number();
  }
}
