package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.MemberRole;
import io.rafty.vertx.Role;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.util.ShellWord;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.status.ServerStatus;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Table;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What {@code rafty status} prints. The verdict and its words are those of the server's {@link ClusterStatus}.
 *
 * @param next the next step; empty if there is none
 */
record Overview(ExitCode code, String headline, String next, Table table, JsonObject json) {

  /** Reads the answer to {@code GET /status/cluster}. */
  static Overview of(JsonObject json) {
    List<JsonObject> servers = servers(json);
    Optional<MemberReport> leader = servers.stream().filter(server -> server.getBoolean("leads")).findFirst()
      .map(Overview::report);
    Table table = new Table("SERVER", "ADDRESS", "ROLE", "TERM", "LAG", "DISK", "FREE", "VERSION", "NOTE");
    servers.forEach(server -> addRow(table, server, leader));
    ExitCode code = switch (json.getString("health")) {
      case "WELL", "AT_RISK" -> json.getBoolean("settled") ? ExitCode.OK : ExitCode.DEGRADED;
      case "STOPPED" -> ExitCode.STOPPED;
      default -> ExitCode.UNAVAILABLE;
    };
    return new Overview(code, json.getString("title").strip(), json.getString("next").strip(), table, json);
  }

  static List<JsonObject> servers(JsonObject json) {
    return json.getJsonArray("servers").stream().map(JsonObject.class::cast).toList();
  }

  /** Adds the servers that answer this program, but not the cluster: only their notes tell why. */
  Overview with(List<Cluster.Contact> others) {
    String step = next;
    JsonArray outside = new JsonArray();
    List<String> waits = new ArrayList<>();
    for (Cluster.Contact other : others) {
      String address = other.server().toString();
      Optional<JsonObject> member = servers(json).stream().filter(each -> other.id().equals(each.getString("id")))
        .findFirst();
      if (member.filter(known -> known.getBoolean("answers")
        && (address.equals(known.getString("address")) || other.note().equals(known.getString("detail")))).isEmpty()) {
        table.add(other.id(), address, Table.UNKNOWN, other.term(), Table.UNKNOWN, Table.UNKNOWN, Table.UNKNOWN,
          Table.UNKNOWN, "asked directly: " + (other.isStarting() ? "starting, and " : "") + other.note());
        outside.add(new JsonObject().put("id", other.id()).put("address", address).put("note", other.note()));
      }
      boolean isTakenForDown = member.filter(known -> is(known, ServerStatus.Condition.DOWN)
        && other.id().equals(json.getString("about"))).isPresent();
      if (other.running() && isTakenForDown) {
        step = other.id() + " runs at " + address + ", but the cluster does not reach it: see its note.";
      } else if (other.isStarting() && (isTakenForDown || "self-not-joined".equals(json.getString("situation")))) {
        // the responding server has not reconnected yet, or knows no members to ask
        waits.add("Wait for " + other.id() + ", which is " + other.note() + ".");
        step = String.join(" ", waits);
        json.put("action", "wait");
      }
    }
    return new Overview(code, headline, step, table, json.put("next", step).put("askedDirectly", outside));
  }

  /** Succeeds if only findings of these kinds need attention, and none of them reduces the fault tolerance. */
  Overview ignoring(Set<String> kinds) {
    boolean passes = code == ExitCode.DEGRADED && !kinds.isEmpty() && json.getBoolean("steady", false)
      && servers(json).stream().flatMap(server -> server.getJsonArray("findings").stream()).map(JsonObject.class::cast)
        .allMatch(finding -> !finding.getBoolean("attention")
          || (kinds.contains(finding.getString("kind")) && !finding.getBoolean("reducesFaultTolerance")));
    return passes ? new Overview(ExitCode.OK, headline, next, table, json) : this;
  }

  /** True if all servers with a state report the same versions and schemas. */
  boolean hasSameCode() {
    return servers(json).stream().map(Overview::report).filter(report -> !report.witness())
      .map(report -> List.of(report.libraryVersion(), report.machineVersions(), report.schemas())).distinct()
      .count() == 1;
  }

  /** What {@code --wait} waits for. While the cluster works it gives no advice: a restart looks like a failure. */
  String pending() {
    if (code != ExitCode.DEGRADED || json.containsKey("groups") || json.getString("situation").equals("two-clusters")) {
      return headline + ". " + next;
    }
    List<String> facts = servers(json).stream()
      .filter(server -> !is(server, ServerStatus.Condition.WELL) || !server.getString("next").isEmpty())
      .map(server -> server.getString("summary")).toList();
    return headline + " (" + (facts.isEmpty() ? "members are changing" : String.join("; ", facts)) + ")";
  }

  static boolean is(JsonObject server, ServerStatus.Condition condition) {
    return condition.name().equals(server.getString("condition"));
  }

  private static void addRow(Table table, JsonObject server, Optional<MemberReport> leader) {
    MemberReport report = report(server);
    boolean answers = server.containsKey("report");
    boolean runs = report.isRunning() && !is(server, ServerStatus.Condition.REMOVED);
    String lag = leader.filter(known -> runs)
      .map(known -> Long.toString(Math.max(0, known.commitIndex() - report.lastApplied()))).orElse(Table.UNKNOWN);
    String used = report.logBytes().map(log -> Table.size(log + report.snapshotBytes().orElse(0L)))
      .orElse(Table.UNKNOWN);
    // the detail of a server that is starting is its phase
    String note = note(server, answers && !report.isRunning() ? server.getString("detail") : report.note());
    table.add(server.getString("id"), server.getString("address"), runs ? role(server, report) : Table.UNKNOWN,
      answers ? Long.toString(report.term()) : Table.UNKNOWN, lag, used,
      report.freeBytes().map(Table::size).orElse(Table.UNKNOWN),
      version(report), is(server, ServerStatus.Condition.WELL) ? note
        : server.getString("summary") + (note.isEmpty() ? "" : ": " + note));
  }

  /** The note of a server has only some of its conditions. */
  private static String note(JsonObject server, String own) {
    Stream<String> others = server.getJsonArray("findings", new JsonArray()).stream().map(JsonObject.class::cast)
      .filter(finding -> finding.getBoolean("attention") || finding.getString("kind").equals("repaired"))
      .map(finding -> finding.getString("detail"))
      .filter(detail -> is(server, ServerStatus.Condition.WELL) && !own.contains(detail));
    return Stream.concat(Stream.of(own), others).filter(part -> !part.isEmpty()).collect(Collectors.joining("; "));
  }

  /** The version of the library, and those of the state machines that name one. */
  private static String version(MemberReport report) {
    return report.libraryVersion().orElse(Table.UNKNOWN) + report.machineVersions().entrySet().stream()
      .filter(machine -> machine.getValue() != 0)
      .map(machine -> ", " + (machine.getKey().isEmpty() ? "machine" : machine.getKey()) + " " + machine.getValue())
      .collect(Collectors.joining());
  }

  /** Whether the answers of some server may be wrong. */
  private boolean replicasDiffer() {
    return json.containsKey("servers")
      && servers(json).stream().anyMatch(server -> is(server, ServerStatus.Condition.DIVERGED));
  }

  private static String role(JsonObject server, MemberReport report) {
    if (server.getBoolean("leads")) {
      return "leader";
    } else if (server.getBoolean("readReplica", false)) {
      return "replica";
    }
    String role = server.getString("role").equals(MemberRole.VOTER.name())
      ? report.role().map(Role::name).orElse(Table.UNKNOWN) : server.getString("role");
    return role.equals(Role.LEADER.name()) ? "deposed" : role.toLowerCase(Locale.ROOT);
  }

  static MemberReport report(JsonObject server) {
    return MemberReport.read(server.getJsonObject("report", new JsonObject()));
  }

  /** A group that could not be asked. */
  static Overview unknown(ToolException failure) {
    return new Overview(failure.code(), "Unknown: " + failure.getMessage(), "", new Table(), failure.toJson());
  }

  /** A line for each group, with the highest of their exit codes. */
  static Overview ofGroups(Map<String, Overview> groups) {
    Table table = new Table("GROUP", "LEADER", "STATUS");
    JsonObject json = new JsonObject();
    Map<String, Object> leaders = new TreeMap<>();
    groups.forEach((name, group) -> {
      table.add(name, String.valueOf(group.json.getValue("leader", Table.UNKNOWN)), group.headline);
      json.put(name, group.json);
      if (group.json.getValue("leader") instanceof String leader) {
        leaders.merge(leader, 1, (one, more) -> (Integer) one + 1);
      }
    });
    String worst = Collections.max(groups.keySet(), Comparator.comparing(name -> groups.get(name).code.number()));
    ExitCode code = groups.get(worst).code;
    long well = groups.values().stream().filter(group -> group.code == ExitCode.OK).count();
    return new Overview(code, "Healthy groups: " + well + " of " + groups.size(),
      code == ExitCode.OK ? "" : "See 'rafty status --group " + ShellWord.of(worst) + "'.", table,
      new JsonObject().put("groups", json).put("leaders", leaders));
  }

  void print(PrintWriter out, boolean terminal) {
    // println escapes control characters, because the text comes from servers
    boolean red = terminal && replicasDiffer();
    out.print(red ? "\033[1;31m" : "");
    out.println(headline);
    out.print(red ? "\033[0m" : "");
    if (!next.isEmpty()) {
      out.println(next);
    }
    if (json.getValue("zones") instanceof String zones) {
      out.println(zones);
    }
    if (json.getValue("leaders") instanceof JsonObject leaders && !leaders.isEmpty()) {
      out.println("Groups led: " + leaders.stream().map(each -> each.getKey() + " " + each.getValue())
        .collect(Collectors.joining(", ")));
    }
    JobNotices.of(json).forEach(out::println);
    out.println();
    table.print(out);
  }
}
