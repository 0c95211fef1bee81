package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code rafty add}. */
@Command(name = "add", description = {"Adds servers as voters, and can remove others in the same step.",
  "Start each new server first, with an empty data folder and the address of a member among its peers.",
  "  rafty add d=host4:8080 e=host5:8080 --remove a,b"})
public final class AddCommand implements Callable<Integer> {

  private final ToolContext context;

  @Parameters(arity = "1..*", paramLabel = "ID[=HOST:PORT]",
    description = "a server, and where the others reach it; the id is enough for a learner")
  private List<String> servers = List.of();

  @Option(names = "--remove", paramLabel = "ID", split = ",", description = "remove these members in the same step")
  private List<String> leaving = List.of();

  @Option(names = "--force", description = RemoveCommand.FORCE)
  private boolean force;

  @Mixin
  private Format format = new Format();

  @Mixin
  private ServerOptions options = new ServerOptions();

  public AddCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    try {
      return addTo(options.cluster());
    } catch (Cluster.HasGroups groups) {
      groups.mustKnow(leaving, true);
      return new AllGroupsRunner(context, format)
        .run(groups, AllGroupsRunner.LIGHT_WORK_CONCURRENCY, "Changed the members of", name -> {
          Cluster cluster = groups.settled(name);
          Configuration members = cluster.members();
          Map<String, String> added = added(cluster, GroupName.path(name));
          List<String> present = RemoveCommand.among(leaving, members);
          boolean changes = !present.isEmpty() || !added.entrySet().stream().allMatch(server -> members
            .member(server.getKey()).filter(known -> known.role().votes())
            .filter(known -> Addresses.same(known.address(), server.getValue())).isPresent());
          if (changes) {
            cluster.changeMembers(added, present, force);
          }
          return changes;
        });
    }
  }

  /** {@code path} follows each address that is given. */
  private Map<String, String> added(Cluster cluster, String path) {
    Map<String, String> added = new TreeMap<>();
    for (String server : servers) {
      String[] parts = server.split("=", 2);
      String address = parts.length == 2 ? parts[1] + path : cluster.members().member(server).map(Member::address)
        .orElseThrow(() -> new ToolException(ExitCode.USAGE, "the cluster does not know '" + server + "': give id and"
          + " address, as in 'rafty add d=host4:8080'"));
      if (!Addresses.same(added.computeIfAbsent(parts[0], id -> address), address)) {
        throw new ToolException(ExitCode.USAGE, "'" + parts[0] + "' has two addresses: give each server its own id");
      }
    }
    return added;
  }

  private int addTo(Cluster cluster) {
    Map<String, String> added = added(cluster, "");
    Configuration after = cluster.changeMembers(added, leaving, force);
    format.print(context.out(), after.toJson(), out -> {
      out.println("Added " + String.join(", ", added.keySet()) + "."
        + (leaving.isEmpty() ? "" : " " + RemoveCommand.removed(leaving)));
      if (!leaving.isEmpty()) {
        out.println("If clients know only removed servers, first wait for their refreshInterval, 10 s by default.");
      }
      MembersCommand.table(after).print(out);
    });
    return ExitCode.OK.number();
  }
}
