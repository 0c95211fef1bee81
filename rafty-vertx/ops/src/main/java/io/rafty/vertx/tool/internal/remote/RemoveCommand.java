package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code rafty remove}. */
@Command(name = "remove", description = {"Removes members permanently.",
  "To let a removed server join again, move its data folder aside."})
public final class RemoveCommand implements Callable<Integer> {

  static final String FORCE =
    "even if no majority of the remaining voters responds: the cluster stops until it has a quorum again";

  private final ToolContext context;

  @Parameters(arity = "1..*", paramLabel = "ID", description = "a member; it may be down, or the leader")
  private List<String> ids = List.of();

  @Option(names = "--force", description = FORCE)
  private boolean force;

  @Mixin
  private Format format = new Format();

  @Mixin
  private ServerOptions options = new ServerOptions();

  public RemoveCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    try {
      return removeFrom(options.cluster());
    } catch (Cluster.HasGroups groups) {
      groups.mustKnow(ids, true);
      return new AllGroupsRunner(context, format).run(groups, AllGroupsRunner.LIGHT_WORK_CONCURRENCY,
        "Removed " + String.join(", ", ids) + " from", name -> {
          Cluster cluster = groups.settled(name);
          List<String> present = among(ids, cluster.members());
          if (!present.isEmpty()) {
            cluster.changeMembers(Map.of(), present, force);
          }
          return !present.isEmpty();
        });
    }
  }

  static List<String> among(List<String> ids, Configuration members) {
    return ids.stream().filter(id -> members.member(id).isPresent()).toList();
  }

  private int removeFrom(Cluster cluster) {
    Configuration after = cluster.changeMembers(Map.of(), ids, force);
    format.print(context.out(), after.toJson(), out -> {
      out.println(removed(ids));
      MembersCommand.table(after).print(out);
    });
    return ExitCode.OK.number();
  }

  static String removed(List<String> ids) {
    return "Removed " + String.join(", ", ids) + ": you can stop " + (ids.size() == 1 ? "it." : "them.");
  }
}
