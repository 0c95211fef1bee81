package io.rafty.vertx.tool.remote;

import io.rafty.vertx.tool.terminal.ExitCode;
import io.rafty.vertx.tool.terminal.Format;
import io.rafty.vertx.tool.terminal.ToolContext;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code rafty lead}. */
@Command(name = "lead", description = "Hands leadership over to another voter.")
public final class LeadCommand implements Callable<Integer> {

  private final ToolContext context;

  @Parameters(arity = "0..1", paramLabel = "ID", description = "the new leader; default: the leader chooses the best")
  private Optional<String> id = Optional.empty();

  @Mixin
  private Format format = new Format();

  @Mixin
  private ServerOptions options = new ServerOptions();

  public LeadCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    Cluster cluster = options.cluster();
    JsonObject request = new JsonObject();
    id.map(cluster::member).ifPresent(member -> request.put("to", member.id()));
    String leader = cluster.change("/leader", request, answer -> answer.getString("leader"), "status");
    format.print(context.out(), new JsonObject().put("leader", leader),
      out -> out.println("Server " + leader + " leads."));
    return ExitCode.OK.number();
  }
}
