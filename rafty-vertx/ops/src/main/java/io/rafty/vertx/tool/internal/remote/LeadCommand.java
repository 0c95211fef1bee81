package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.status.ServerStatus;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code rafty lead}. */
@Command(name = "lead", description = "Transfers leadership to another voter.")
public final class LeadCommand implements Callable<Integer> {

  private final ToolContext context;
  /** The servers that did not respond. Asking about them would cost an election timeout in each further group. */
  private final Set<String> silent = new HashSet<>();

  @Parameters(arity = "0..1", paramLabel = "ID", description = "the new leader; default: the leader chooses; for all"
    + " groups, a server that leads fewer groups")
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
    try {
      return leadIn(options.cluster());
    } catch (Cluster.HasGroups groups) {
      groups.mustKnow(id.stream().toList(), false);
      id.ifPresent(named -> context.err().println("rafty: note: the servers rebalance their leaders within seconds,"
        + " unless balanceLeaders is off. To keep them on " + named + ", give it a higher priority"));
      Map<String, Integer> counts = new HashMap<>();
      groups.leaders.values().forEach(leader -> counts.merge(leader, 1, Integer::sum));
      // each choice of a less busy server depends on those before it
      return new AllGroupsRunner(context, format)
        .run(groups, id.isPresent() ? AllGroupsRunner.HEAVY_WORK_CONCURRENCY : 1,
        "Moved the leader of", name -> {
          Cluster cluster = groups.settled(name);
          Configuration members = cluster.members();
          String leader = cluster.contact().leader();
          Optional<String> next = id.isPresent() ? id.filter(named -> members.member(named).isPresent())
            : lessBusy(cluster, members, counts);
          if (next.isEmpty() || next.get().equals(leader)) {
            return false;
          }
          cluster.change("/leader", new JsonObject().put("to", next.get()), answer -> answer, "status");
          if (id.isEmpty()) {
            counts.merge(leader, -1, Integer::sum);
            counts.merge(next.get(), 1, Integer::sum);
          }
          return true;
        });
    }
  }

  /**
   * Chooses among the fit voters of the leader's priority that lead at least two groups fewer. If several lead equally
   * few groups, the leader's order of successors decides.
   */
  private Optional<String> lessBusy(Cluster cluster, Configuration members, Map<String, Integer> counts) {
    String leader = cluster.contact().leader();
    List<String> candidates = members.members().stream().filter(member -> member.role() == MemberRole.VOTER
        && members.member(leader).filter(own -> own.priority() == member.priority()).isPresent()).map(Member::id)
      .filter(other -> !silent.contains(other))
      .filter(other -> counts.getOrDefault(other, 0) + 2 <= counts.getOrDefault(leader, 0)).toList();
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    List<JsonObject> servers = cluster.read("/status/cluster", Overview::servers);
    servers.stream().filter(server -> Overview.is(server, ServerStatus.Condition.SILENT))
      .forEach(server -> silent.add(server.getString("id")));
    List<String> order = servers.stream().filter(server -> server.getBoolean("leads")).findFirst()
      .map(server -> Overview.report(server).successors()).orElse(List.of());
    return servers.stream().filter(server -> Overview.is(server, ServerStatus.Condition.WELL))
      .filter(server -> Overview.report(server).fitness().isReady())
      .map(server -> server.getString("id")).filter(candidates::contains)
      .min(Comparator.comparing((String other) -> counts.getOrDefault(other, 0))
        .thenComparing(other -> order.contains(other) ? order.indexOf(other) : order.size()));
  }

  private int leadIn(Cluster cluster) {
    JsonObject request = new JsonObject();
    id.map(cluster::member).ifPresent(member -> request.put("to", member.id()));
    String leader = cluster.change("/leader", request, answer -> answer.getString("leader"), "status");
    format.print(context.out(), new JsonObject().put("leader", leader),
      out -> out.println("Server " + leader + " leads."));
    return ExitCode.OK.number();
  }
}
