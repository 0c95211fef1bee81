package io.rafty.vertx.kill;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Postmortem;
import io.rafty.vertx.Waiting;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A server that can be killed and started again, always with the same id, port and data folder. */
final class ServerProcess {

  private static final int TAIL_LINES = 20;

  private final String id;
  private final int port;
  private final List<String> command;
  private final int files;
  private final Path output;
  private Optional<Process> process = Optional.empty();
  private volatile JsonObject status = new JsonObject();

  /**
   * A server, not started.
   *
   * @param folder  for its output
   * @param command the arguments of {@code java}: options, class and arguments of the program
   */
  ServerProcess(String id, int port, Path folder, List<String> command) {
    this(id, port, folder, command, 0);
  }

  /** A server with a limit on its open files and sockets; 0 for the limit of this process. */
  ServerProcess(String id, int port, Path folder, List<String> command, int files) {
    this.id = id;
    this.port = port;
    this.command = command;
    this.files = files;
    this.output = folder.resolve(id + ".log");
  }

  /** A cluster of {@link JournalServer}s, none of them started. */
  static List<ServerProcess> cluster(int size, Path folder) throws IOException {
    List<Integer> ports = FreePorts.take(size);
    String peers = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    List<ServerProcess> servers = new ArrayList<>();
    for (int port : ports) {
      String id = String.valueOf(servers.size() + 1);
      servers.add(journal(id, id, port, peers, folder));
    }
    return List.copyOf(servers);
  }

  /** A {@link JournalServer}. Its data folder is named after the machine, since two machines may share an id. */
  static ServerProcess journal(String machine, String id, int port, String peers, Path folder) {
    return new ServerProcess(machine, port, folder, List.of("-Xmx256m", JournalServer.class.getName(), id,
      String.valueOf(port), peers, folder.resolve(machine).toString()));
  }

  /** Starts the process, with more arguments for this start alone. */
  void start(String... more) throws IOException {
    Postmortem.of("process " + id, this::tail);
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> all = new ArrayList<>(files == 0 ? List.of()
      : List.of("sh", "-c", "ulimit -n " + files + " && exec \"$@\"", "sh"));
    all.addAll(List.of(java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp",
      System.getProperty("java.class.path")));
    all.addAll(command);
    all.addAll(List.of(more));
    process = Optional.of(new ProcessBuilder(all)
      .redirectErrorStream(true)
      .redirectOutput(ProcessBuilder.Redirect.appendTo(new File(output.toString())))
      .start());
  }

  /** {@code kill -9} for all of them at once: a process gets no chance to write or send anything more. */
  static void kill(List<ServerProcess> victims) {
    List<Process> processes = victims.stream().flatMap(victim -> victim.process.stream()).toList();
    processes.forEach(Process::destroyForcibly);
    for (Process process : processes) {
      process.onExit().join();
    }
    victims.forEach(victim -> victim.process = Optional.empty());
  }

  /** Sends SIGTERM, as a service manager does, and waits for the end. The standard input stays open meanwhile. */
  void stop() {
    ProcessHandle.of(pid().orElseThrow()).orElseThrow().destroy();
    Waiting.until("the end of server " + id, () -> !isAlive());
  }

  boolean isAlive() {
    return process.map(Process::isAlive).orElse(false);
  }

  String id() {
    return id;
  }

  /** The process id, while the process is running. */
  Optional<Long> pid() {
    return process.map(Process::pid);
  }

  int port() {
    return port;
  }

  /** All output, including that before restarts. */
  String printed() {
    try {
      return Files.exists(output) ? Files.readString(output) : "";
    } catch (IOException e) {
      return "its output cannot be read: " + e.getMessage();
    }
  }

  /** Keeps the latest status, for the failure of a test. */
  void keepStatus(JsonObject now) {
    status = now;
  }

  private String tail() {
    // without stack traces, which would hide the message that they belong to
    List<String> lines = printed().lines().filter(line -> !line.startsWith("\tat ")).toList();
    return (isAlive() ? "is alive" : "is not alive") + ", had status " + status.encode() + ", and has printed "
      + (lines.isEmpty() ? "nothing" : "at last:\n  "
      + String.join("\n  ", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size())));
  }
}
