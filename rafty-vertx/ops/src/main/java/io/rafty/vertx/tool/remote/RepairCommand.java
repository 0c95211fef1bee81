package io.rafty.vertx.tool.remote;

import io.rafty.vertx.tool.terminal.ExitCode;
import io.rafty.vertx.tool.terminal.Format;
import io.rafty.vertx.tool.terminal.ToolContext;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code rafty repair}. */
@Command(name = "repair", description = {"Has a server set its data aside, and take the state of the leader.",
  "Nothing is deleted. It is refused unless the other servers commit without this one."})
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
    Cluster cluster = options.cluster();
    JsonObject request = new JsonObject().put("id", cluster.member(id).id());
    cluster.change("/repair", request, answer -> answer.getString("id"), "status");
    format.print(context.out(), request, out -> out.println("Server " + id + " sets its data aside, and joins again:"
      + " follow it with 'rafty status --wait'."));
    return ExitCode.OK.number();
  }
}
