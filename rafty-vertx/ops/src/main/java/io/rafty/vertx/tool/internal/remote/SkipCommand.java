package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code rafty skip}. */
@Command(name = "skip", description = {"Skips a command at which the state machine fails on every server.",
  "The command is never applied. Start every server that can run first: one that is down may have applied it. Such a"
    + " server stops once when it returns. After a restart, it replays its log without the command. If its snapshot or"
    + " database already contains the command, it keeps voting but serves no requests until you run 'rafty repair'.",
  "If the outcome is unknown, it is safe to repeat the skip. If the quorum depends on a follower that needs a copy of a"
    + " DiskStateMachine, restart the leader first, because a failed state machine cannot be copied.",
  "A skip is allowed only if every leader that could have responded to the caller has recorded a failure for the"
    + " command. Otherwise fix the state machine, for example if that leader stopped before it reached the failure. A"
    + " command that the leader's database stored before the failure needs only a restart.",
  "Do not skip a command that an alarm triggered, because the next entry would trigger it again. Fix the state machine"
    + " instead."})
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
