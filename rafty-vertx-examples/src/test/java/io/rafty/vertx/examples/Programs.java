package io.rafty.vertx.examples;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.tool.RaftyInProcess;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** The three programs of the project, within this process: {@code rafty}, {@code example} and its client {@code kv}. */
public final class Programs {

  /** How a program has ended. */
  public record End(int code, String out, String err) {
  }

  private Programs() {
  }

  /** Runs a command line that begins with the name of the program. {@code kv} does not see these variables. */
  public static End run(List<String> words, Map<String, String> variables) {
    List<String> args = words.subList(1, words.size());
    if (words.get(0).equals("rafty")) {
      StringWriter out = new StringWriter();
      StringWriter err = new StringWriter();
      return new End(RaftyInProcess.run(args, variables, out, err), out.toString(), err.toString());
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code = words.get(0).equals("kv") ? KeyValueClient.run(text(out), text(err), args.toArray(String[]::new))
      : KeyValueExample.run(args, variables, text(out), text(err));
    return new End(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private static PrintStream text(ByteArrayOutputStream bytes) {
    return new PrintStream(bytes, true, StandardCharsets.UTF_8);
  }

  /** Returns the options that {@code example} parses from these arguments and variables. No server is started. */
  public static JsonObject understood(List<String> args, Map<String, String> variables) {
    try {
      ExampleOptions options = ExampleOptions.parse(args, variables);
      return JsonObject.of("help", options.help(), "metrics", options.metrics(),
        "servers", new JsonArray(options.servers().stream().map(RaftOptions::toJson).toList()));
    } catch (UsageException e) {
      return JsonObject.of("refused", e.getMessage());
    }
  }

  /** Starts a server as {@code example --metrics} does. */
  public static void serve(Vertx vertx, RaftOptions options) {
    ExampleServers.start(vertx, List.of(options), true).await();
  }
}
