package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.Printable;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.Table;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code rafty consumers}. */
@Command(name = "consumers", description = {"Shows the next event of each consumer of a service, or skips that event.",
  "BACKLOG counts the events that the consumer has not handled. A skipped event is never passed to it again."})
public final class ConsumersCommand implements Callable<Integer> {

  private static final Pattern CONSUMER_AND_EVENT = Pattern.compile("([A-Za-z0-9_-]{1,40}):([1-9][0-9]{0,17})");
  private static final int MAX_SHOWN_CHARS = 200;

  private final ToolContext context;

  @Option(names = "--skip", paramLabel = "CONSUMER:EVENT", description = "skip this event, as in mail:17")
  private Optional<String> skip = Optional.empty();

  @Option(names = "--machine", paramLabel = "NAME", description = "the state machine, if it has a name")
  private String machine = StateMachines.UNNAMED;

  @Mixin
  private Format format = new Format();

  @Mixin
  private ServerOptions options = new ServerOptions();

  public ConsumersCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    Optional<Matcher> target = skip.map(CONSUMER_AND_EVENT::matcher);
    if (target.isPresent() && !target.get().matches()) {
      throw new ToolException(ExitCode.USAGE, "--skip is '" + skip.orElseThrow() + "': write the consumer and the"
        + " number that 'rafty consumers' shows, as in mail:17");
    }
    Cluster cluster = options.cluster();
    // query even before a skip: this proves that the state machine is a service, and the skip command must not reach
    // any other kind
    JsonArray pending = pendingEvents(cluster);
    target.ifPresentOrElse(event -> skip(cluster, event.group(1), Long.parseLong(event.group(2))), () -> show(pending));
    return ExitCode.OK.number();
  }

  private JsonArray pendingEvents(Cluster cluster) {
    // the leading tab makes the server include hidden fields in its answer
    Reply reply = cluster.post("/query", machine, "\t{\"rafty.pendingEvents\":{}}");
    return reply.as(json -> json.getJsonArray("pendingEvents")).orElseThrow(() -> reply instanceof Reply.Answer answer
      && !Set.of(401, 403, 503).contains(answer.status())
      ? new ToolException(ExitCode.REFUSED, reply.server() + " has no consumers to show: they need Service.create and"
        + " this release. If the service has a name among several state machines, give it with --machine")
      : reply.failure());
  }

  private void show(JsonArray pending) {
    Table table = new Table("CONSUMER", "EVENT", "BACKLOG", "CONTENT");
    pending.stream().map(JsonObject.class::cast).forEach(event -> table.add(event.getString("consumer"),
      event.getLong("number"), event.getLong("backlog"), Printable.prefix(event.getString("json"), MAX_SHOWN_CHARS)));
    format.print(context.out(), JsonObject.of("pendingEvents", pending), out -> {
      if (pending.isEmpty()) {
        out.println("No consumer has unhandled events.");
      } else {
        table.print(out);
      }
    });
  }

  private void skip(Cluster cluster, String consumer, long event) {
    Reply reply = cluster.post("/command", machine,
      JsonObject.of("rafty.skipEvent", JsonObject.of("consumer", consumer, "event", event)).encode());
    if (reply instanceof Reply.Answer answer && (answer.status() == 404 || answer.status() == 409)) {
      throw new ToolException(ExitCode.REFUSED, answer.body().getValue("reason") + ". Nothing was changed; see 'rafty"
        + " consumers'");
    }
    boolean skipped = Cluster.outcome(reply, json -> json.getBoolean("skipped"), "consumers");
    format.print(context.out(), JsonObject.of("consumer", consumer, "event", event, "skipped", skipped),
      out -> out.println(skipped ? "Skipped event " + event + " for the consumer '" + consumer + "'."
        : "The consumer '" + consumer + "' is already past event " + event + "."));
  }
}
