package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs a command for each group, with limited concurrency and a progress display. A failure does not stop the rest. */
public final class AllGroupsRunner {

  /** How many groups are handled at a time if the change is cheap for the servers. */
  static final int LIGHT_WORK_CONCURRENCY = 16;

  /** How many groups are handled at a time if the work involves a group's whole state. */
  public static final int HEAVY_WORK_CONCURRENCY = 4;

  /** Without a terminal, one line of progress is printed per this many groups. */
  private static final int GROUPS_PER_PROGRESS_LINE = 100;

  /** The command for one group. */
  public interface Work {

    /** Returns false if there was nothing to do, as when a command is repeated. Throws if it fails. */
    boolean on(String group) throws IOException;
  }

  private record Outcome(boolean changed, List<ToolException> failure) {
  }

  private final ToolContext context;
  private final Format format;

  public AllGroupsRunner(ToolContext context, Format format) {
    this.context = context;
    this.format = format;
  }

  /** Runs the work for the groups that running servers have reported, and warns if that list may be incomplete. */
  int run(Cluster.HasGroups groups, int atOnce, String done, Work work) {
    groups.doubts().forEach(doubt -> context.err().println("rafty: warning: " + doubt));
    return run(groups.names(), atOnce, done, work);
  }

  /**
   * Prints a line for each failure, and a summary. Returns the highest exit code.
   *
   * @param done what has happened to a group, as in "Removed c from"
   */
  public int run(List<String> groups, int atOnce, String done, Work work) {
    ExecutorService threads = Executors.newFixedThreadPool(atOnce);
    Map<String, CompletableFuture<Outcome>> pending = new TreeMap<>();
    groups.forEach(group -> pending.put(group, CompletableFuture.supplyAsync(() -> attempt(group, work), threads)));
    threads.shutdown();
    Map<String, Outcome> outcomes = new TreeMap<>();
    JsonObject json = new JsonObject();
    pending.forEach((group, future) -> {
      Outcome outcome = future.join();
      outcomes.put(group, outcome);
      json.put(group, outcome.failure().stream().findFirst().map(ToolException::toJson)
        .orElse(new JsonObject().put("changed", outcome.changed())));
      progress(group, outcome, outcomes.size(), groups.size());
    });
    long changed = outcomes.values().stream().filter(Outcome::changed).count();
    List<ToolException> failures = outcomes.values().stream().flatMap(each -> each.failure().stream()).toList();
    long idle = groups.size() - changed - failures.size();
    format.print(context.out(), new JsonObject().put("groups", json), out -> out.println(done + " " + changed + " of "
      + groups.size() + " groups." + (idle == 0 ? "" : " Nothing to do in " + idle + ".")
      + (failures.isEmpty() ? "" : " Failed in " + failures.size() + ": correct the cause, and repeat the command.")));
    return failures.stream().map(failure -> failure.code().number()).max(Comparator.naturalOrder())
      .orElse(ExitCode.OK.number());
  }

  private static Outcome attempt(String group, Work work) {
    try {
      return new Outcome(work.on(group), List.of());
    } catch (ToolException e) {
      return new Outcome(false, List.of(e));
    } catch (CorruptLogException e) {
      return failed(ExitCode.DAMAGED, e);
    } catch (UnknownFormatException e) {
      return failed(ExitCode.NO_INPUT, e);
    } catch (LogUnavailableException e) {
      return failed(ExitCode.IN_USE, e);
    } catch (IOException | UncheckedIOException e) {
      return failed(ExitCode.IO_ERROR, e);
    }
  }

  private static Outcome failed(ExitCode code, Exception cause) {
    return new Outcome(false, List.of(new ToolException(code, String.valueOf(cause.getMessage()), cause)));
  }

  private void progress(String group, Outcome outcome, int count, int total) {
    String line = count + " of " + total + " groups";
    if (context.terminal()) {
      context.err().print("\r" + " ".repeat(line.length()) + "\r");
    }
    outcome.failure().forEach(failure -> context.err().println("rafty: group " + group + ": " + failure.getMessage()));
    if (context.terminal() && count < total) {
      context.err().print(line);
    } else if (count % GROUPS_PER_PROGRESS_LINE == 0 && count < total) {
      context.err().println("rafty: " + line);
    }
    context.err().flush();
  }
}
