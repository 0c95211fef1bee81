package io.rafty.vertx.tool.remote;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.tool.terminal.ExitCode;
import io.rafty.vertx.tool.terminal.Format;
import io.rafty.vertx.tool.terminal.ToolContext;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code rafty skip}. */
@Command(name = "skip", description = {"Skips a command at which the state machine fails on every server.",
  "The command is never applied. Start every server that can run first: one that is down may have applied it."})
public final class SkipCommand implements Callable<Integer> {

  private final ToolContext context;

  @Parameters(paramLabel = "INDEX", description = "the entry, as 'rafty status' names it")
  private long index;

  @Mixin
  private Format format = new Format();

  @Mixin
  private ServerOptions options = new ServerOptions();

  public SkipCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    Configuration after = options.cluster()
      .change("/skip", new JsonObject().put("index", index), Cluster::configuration, "status");
    format.print(context.out(), after.toJson(), out -> out.println("Skipped entry " + index
      + ". The servers that failed at it now stop: restart them if no supervisor does."));
    return ExitCode.OK.number();
  }
}
