package io.rafty.vertx.tool.remote;

import io.rafty.vertx.tool.terminal.ExitCode;
import io.rafty.vertx.tool.terminal.Format;
import io.rafty.vertx.tool.terminal.ToolContext;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code rafty repair}. */
@Command(name = "repair", description = {"Has a server set its data aside, and take the state of the leader.",
  "Nothing is deleted. It is refused unless the other servers commit without this one.",
  "Without --group, it repairs the server in those groups whose status advises that."})
public final class RepairCommand implements Callable<Integer> {

  private final ToolContext context;

  @Parameters(paramLabel = "ID", description = "the server, which must run")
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
      return new AllGroups(context, format).run(groups, AllGroups.FEW, "Server " + id + " is being repaired in",
        name -> {
          Cluster cluster = groups.settled(name);
          boolean advised = cluster.members().member(id).isPresent()
            && cluster.read("/status/cluster", this::isAdvised);
          if (advised) {
            cluster.change("/repair", new JsonObject().put("id", id), answer -> answer, "status");
          }
          return advised;
        });
    }
  }

  /** Sound copies stay, so that the command can be repeated without filling the disk with folders. */
  private boolean isAdvised(JsonObject status) {
    return status.getJsonArray("servers").stream().map(JsonObject.class::cast)
      .anyMatch(server -> id.equals(server.getString("id")) && server.getString("next").contains("rafty repair " + id));
  }

  private int repairIn(Cluster cluster) {
    JsonObject request = new JsonObject().put("id", cluster.member(id).id());
    cluster.change("/repair", request, answer -> answer.getString("id"), "status");
    format.print(context.out(), request, out -> out.println("Server " + id + " sets its data aside, and joins again:"
      + " follow it with 'rafty status --wait'."));
    return ExitCode.OK.number();
  }
}
