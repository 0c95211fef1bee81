package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.Printable;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.Table;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code rafty jobs}. */
@Command(name = "jobs", description = {"Lists the periodic jobs, or pauses, resumes or runs one in the whole cluster.",
  "LAST_RUN, SERVER and OUTCOME describe the last run that has ended. Times are in UTC."})
public final class JobsCommand implements Callable<Integer> {

  private static final String ROUTE = "/periodic-jobs";

  /** What to print after each action. */
  private static final Map<String, String> RESULTS = Map.of(
    "pause", "The job '%s' is paused. A run in progress is not interrupted.",
    "resume", "The job '%s' is resumed.",
    "run", "A run of the job '%s' is requested. 'rafty jobs' will show its outcome.");

  private final ToolContext context;

  @Parameters(index = "0", arity = "0..1", paramLabel = "ACTION", description = "pause, resume or run")
  private Optional<String> action = Optional.empty();

  @Parameters(index = "1", arity = "0..1", paramLabel = "JOB", description = "the name of the job")
  private Optional<String> name = Optional.empty();

  @Option(names = "--machine", paramLabel = "NAME",
    description = "only the jobs of this state machine; '' for the one without a name")
  private Optional<String> machine = Optional.empty();

  @Mixin
  private Format format = new Format();

  @Mixin
  private ServerOptions options = new ServerOptions();

  public JobsCommand(ToolContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    if (action.isPresent() && (!RESULTS.containsKey(action.get()) || name.isEmpty())) {
      throw new ToolException(ExitCode.USAGE, "write pause, resume or run, and then the name of a job, as in 'rafty"
        + " jobs pause report'");
    }
    Cluster cluster = options.cluster();
    action.ifPresentOrElse(wanted -> control(cluster, wanted), () -> list(cluster));
    return ExitCode.OK.number();
  }

  private static Reply send(Cluster cluster, Function<Server, Reply> request) {
    return cluster.sendToAnyWithRoute(request).orElseThrow(() -> new ToolException(ExitCode.REFUSED, "no server that"
      + " was reached can show jobs: that needs this release, and a RaftSharedData on its node. If only some servers"
      + " have both, name one of them with --servers"));
  }

  private void control(Cluster cluster, String wanted) {
    JsonObject body = JsonObject.of("name", name.orElseThrow());
    machine.ifPresent(given -> body.put("machine", given));
    Reply reply = send(cluster,
      server -> server.post(ROUTE + "/" + wanted, cluster.id(), body.encode(), options.timeout()));
    if (reply instanceof Reply.Answer answer && answer.status() == 409) {
      throw new ToolException(ExitCode.REFUSED, answer.body().getValue("reason") + ". Nothing was changed; see 'rafty"
        + " jobs'");
    }
    JsonObject job = Cluster.outcome(reply, json -> json.containsKey("startedHere") ? json : null, "jobs");
    format.print(context.out(), job, out -> {
      out.println(String.format(Locale.ROOT, RESULTS.getOrDefault(wanted, ""), Printable.of(job.getString("name"))));
      if (!job.getBoolean("startedHere") && !wanted.equals("pause")) {
        out.println(reply.server() + " has not started this job, so it runs only if another server has.");
      }
    });
  }

  private void list(Cluster cluster) {
    Reply reply = send(cluster, server -> server.get(ROUTE, options.timeout()).join());
    List<JsonObject> jobs = reply.as(json -> json.getJsonArray("jobs").stream().map(JsonObject.class::cast)
      .filter(job -> machine.map(job.getString("machine")::equals).orElse(true)).toList()).orElseThrow(reply::failure);
    format.print(context.out(), JsonObject.of("jobs", jobs), out -> print(out, jobs, reply.server()));
  }

  private static void print(PrintWriter out, List<JsonObject> jobs, Server server) {
    if (jobs.isEmpty()) {
      out.println("There are no jobs.");
      return;
    }
    // the name comes last, because it may contain spaces
    Table table = new Table("STATE", "LAST_RUN", "SERVER", "OUTCOME", "NEXT_RUN", "MACHINE", "JOB");
    for (JsonObject job : jobs) {
      JsonObject result = job.getJsonObject("lastResult", new JsonObject());
      JsonObject run = result.getJsonObject("run", new JsonObject());
      table.add(state(job), time(run, "startedAt"), run.getString("server", ""), word(result.getString("outcome", "")),
        time(job, "nextRun"), job.getString("machine"), job.getString("name"));
    }
    table.print(out);
    if (jobs.stream().anyMatch(job -> job.getString("state").equals("DUE") && !job.getBoolean("startedHere"))) {
      out.println();
      out.println(server + " has not started some of the jobs that are due. If a job stays due, no server runs it:"
        + " its code may have been removed.");
    }
  }

  private static String state(JsonObject job) {
    String state = word(job.getString("state"));
    return state + (job.getBoolean("paused") && !state.equals("paused") ? ",paused" : "")
      + (job.getBoolean("scheduleFailing") ? ",schedule-failing" : "");
  }

  private static String word(String constant) {
    return constant.toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The time in a field, without the fraction of a second; empty if there is none. */
  private static String time(JsonObject json, String field) {
    return json.getString(field, "").replaceFirst("\\.\\d+", "");
  }
}
