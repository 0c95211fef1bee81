package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.found;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator controls a job on three processes, with nothing but the command line. */
@Tag("full")
class JobsAcrossRestartsTest {

  private final Map<Integer, Process> processes = new TreeMap<>();
  private List<Integer> ports = List.of();

  @TempDir
  private Path folder;

  @AfterEach
  void kill() {
    processes.values().forEach(process -> process.destroyForcibly().onExit().join());
  }

  private List<String> addresses() {
    return ports.stream().map(port -> "127.0.0.1:" + port).toList();
  }

  private void launch(int port) throws IOException {
    String id = "s" + ports.indexOf(port);
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m", "-cp", System.getProperty("java.class.path"),
      JobServer.class.getName(), id, String.valueOf(port), folder.resolve(id).toString()));
    command.addAll(addresses());
    processes.put(port, new ProcessBuilder(command).redirectErrorStream(true)
      .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve(id + ".log").toFile())).start());
  }

  private Program rafty(Object... args) {
    return Program.Shell.with(Map.of("RAFTY_SERVERS", String.join(",", addresses()),
      "RAFTY_TIMEOUT", Waiting.HANGS + "ms")).run(args).ends(ExitCode.OK);
  }

  private JsonObject job() {
    return rafty("jobs", "--json").json().getJsonArray("jobs").getJsonObject(0);
  }

  private JsonObject awaitPaused() {
    return found("a paused job without a run",
      () -> Optional.of(job()).filter(job -> job.getString("state").equals("PAUSED")));
  }

  private static long lastToken(JsonObject job) {
    return job.containsKey("lastResult") ? job.getJsonObject("lastResult").getJsonObject("run").getLong("token") : 0;
  }

  @Test
  void aPauseSurvivesARollingRestartAndTheJobIsRunAndResumed() throws IOException {
    ports = FreePorts.take(3);
    for (int port : ports) {
      launch(port);
    }
    rafty("status", "--wait");
    until("the first run", () -> lastToken(job()) > 0);
    rafty("jobs", "pause", "report");
    JsonObject paused = awaitPaused();

    for (int port : ports) {
      processes.get(port).getOutputStream().close();
      assertEquals(0, processes.get(port).onExit().join().exitValue());
      launch(port);
      rafty("status", "--wait");
    }
    until("the pause in the status", () -> rafty("status", "--wait").out().contains("paused for job 'report'"));
    assertEquals(paused, job());

    rafty("jobs", "run", "report");
    until("the requested run", () -> lastToken(job()) > lastToken(paused));
    JsonObject stillPaused = awaitPaused();

    rafty("jobs", "resume", "report");
    until("a run after the pause", () -> lastToken(job()) > lastToken(stillPaused));
    until("a status without the pause", () -> !rafty("status", "--wait").out().contains("paused"));
  }
}
