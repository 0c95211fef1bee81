package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.Table;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code rafty members}. */
@Command(name = "members", description = "Lists the members, with their addresses and roles.")
public final class MembersCommand implements Callable<Integer> {

  private final ToolContext context;

  @Mixin
  private Format format = new Format();

  @Mixin
  private ServerOptions options = new ServerOptions();

  public MembersCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    Cluster cluster = options.cluster();
    Configuration members = cluster.members();
    if (!cluster.contact().inTouch()) {
      context.err().println("rafty: warning: server '" + cluster.contact().id() + "' follows no leader, so this list"
        + " may be out of date; see 'rafty status'");
    }
    format.print(context.out(), members.toJson(), table(members)::print);
    return ExitCode.OK.number();
  }

  static Table table(Configuration members) {
    boolean zoned = members.everybody().stream().anyMatch(member -> !member.zone().isEmpty());
    Table table = zoned ? new Table("SERVER", "ADDRESS", "ROLE", "PRIORITY", "ZONE")
      : new Table("SERVER", "ADDRESS", "ROLE", "PRIORITY");
    for (Member member : members.everybody()) {
      String role = !members.members().contains(member) ? "leaving"
        : member.readReplica() ? "replica" : member.role().name().toLowerCase(Locale.ROOT);
      if (zoned) {
        table.add(member.id(), member.address(), role, member.priority(), member.zone());
      } else {
        table.add(member.id(), member.address(), role, member.priority());
      }
    }
    return table;
  }
}
