package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.tool.Program;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Three processes under load, each of which keeps its folder and can run any {@link Build}. If they have groups, a
 * method that takes no group refers to the first group.
 */
final class MixedCluster implements AutoCloseable {

  private static final int ENTRIES_BETWEEN_SNAPSHOTS = 500;
  private static final int FORMAT_AT = 8;
  private static final int FORMAT_OF_REUSED = 2;
  private static final int NUMBER_AT = 12;
  private static final int STATE_IN_JOURNAL = 0x52414603;
  private static final List<Integer> STATE_RECORDS = List.of(0, 8192);

  final List<ServerProcess> servers = new ArrayList<>();
  final Vertx vertx = Vertx.vertx();
  /** The load on each group, by the group's name. The name is empty for servers without groups. */
  final Map<String, ServersUnderLoad> loads = new LinkedHashMap<>();
  final String group;
  final ServersUnderLoad load;

  private final Map<ServerProcess, Build> builds = new HashMap<>();
  private final Path folder;
  private final Class<?> program;
  private final List<String> groups;
  private List<String> secretArguments = List.of();

  MixedCluster(Path folder, List<String> groups) throws IOException {
    this(folder, UpgradeServer.class, groups);
  }

  /** The program must take the arguments of {@link UpgradeServer}, and have its route {@code /process}. */
  MixedCluster(Path folder, Class<?> program, List<String> groups) throws IOException {
    this.folder = folder;
    this.program = program;
    this.groups = groups;
    this.group = groups.isEmpty() ? "" : groups.get(0);
    for (String name : groups.isEmpty() ? List.of("") : groups) {
      loads.put(name, new ServersUnderLoad(vertx, servers, pathOf(name)));
    }
    this.load = loads.get(group);
    for (int port : FreePorts.take(3)) {
      servers.add(new ServerProcess(String.valueOf(servers.size() + 1), port, folder, List.of("-Xmx256m")));
    }
  }

  List<String> addresses() {
    return servers.stream().map(MixedCluster::address).toList();
  }

  private static String address(ServerProcess server) {
    return "127.0.0.1:" + server.port();
  }

  static String pathOf(String group) {
    return group.isEmpty() ? "" : "/groups/" + group;
  }

  /** Starts a server, and checks that each of its groups has the library of that build. */
  void start(ServerProcess server, Build build) throws IOException {
    start(server, build, JsonObject.of());
  }

  /** The same with the JSON of {@code SecurityOptions}. */
  void start(ServerProcess server, Build build, JsonObject security) throws IOException {
    launch(server, build, security);
    loads.values().forEach(each -> build.assertIsAt(ask(each, server, "/process").getString("library")));
  }

  /** Starts a server that may refuse to run. */
  void launch(ServerProcess server, Build build, JsonObject security) throws IOException {
    builds.put(server, build);
    List<String> arguments = new ArrayList<>(List.of("-Dsecurity=" + security.encode(), "-cp", build.classPath(),
      program.getName(), server.id(), String.valueOf(server.port()), String.join(",", addresses()),
      folder.resolve(server.id()).toString()));
    arguments.addAll(groups);
    server.start(arguments.toArray(String[]::new));
  }

  /** Makes all clients, and the command line, send the secret in this file. */
  void sendSecret(String path, String secret) {
    secretArguments = List.of("--secret-file", path);
    loads.values().forEach(each -> each.access().sendSecret(secret));
  }

  Build buildOf(ServerProcess server) {
    return builds.get(server);
  }

  /** Names a server and its current build, for messages. */
  String nameOf(ServerProcess server) {
    return "server " + server.id() + " (" + buildOf(server).name() + ")";
  }

  JsonObject ask(ServerProcess server, String path) {
    return ask(load, server, path);
  }

  JsonObject ask(String group, ServerProcess server, String path) {
    return ask(Objects.requireNonNull(loads.get(group)), server, path);
  }

  /**
   * Repeats a request until it succeeds, because a server answers with an error for a group that it has not deployed
   * yet.
   */
  private static JsonObject ask(ServersUnderLoad of, ServerProcess server, String path) {
    return of.access().await(path + " of server " + server.id(), () -> {
      assertTrue(server.isAlive(), "server " + server.id() + " is alive");
      return of.access().get(server, path).map(answer -> Optional.of(answer).filter(any -> !any.containsKey("error")));
    });
  }

  /** Makes a server the leader of all groups, and waits until it has acknowledged new writes. */
  void lead(ServerProcess server) {
    transferLeadership(server);
    load.awaitAcknowledgements("with the leader " + server.id());
  }

  void transferLeadership(ServerProcess server) {
    loads.keySet().forEach(name -> rafty("lead", server, name));
  }

  /**
   * Makes a server take {@code more} snapshots, with a few log files between them. The snapshots are requested, because
   * the interval of automatic snapshots depends on the size of the state, which keeps growing here.
   */
  void takeSnapshots(ServerProcess server, int more) {
    for (int taken = 0; taken < more; taken++) {
      long goal = ask(server, "/status").getLong("lastApplied") + ENTRIES_BETWEEN_SNAPSHOTS;
      until("more entries at server " + server.id(), () -> ask(server, "/status").getLong("lastApplied") >= goal);
      takeSnapshot(server);
    }
  }

  void takeSnapshot(ServerProcess server) {
    takeSnapshot(server, group);
  }

  void takeSnapshot(ServerProcess server, String group) {
    rafty("snapshot", server, group);
  }

  /** Runs {@code rafty status}. */
  Program status() {
    List<String> line = new ArrayList<>(List.of("status", "--servers", String.join(",", addresses())));
    line.addAll(group.isEmpty() ? List.of() : List.of("--group", group));
    return Program.run(line.toArray());
  }

  private void rafty(String command, ServerProcess server, String group) {
    List<String> line = new ArrayList<>(List.of(command, server.id(), "--servers", address(server)));
    line.addAll(group.isEmpty() ? List.of() : List.of("--group", group));
    line.addAll(secretArguments);
    until("rafty " + line, () -> Program.run(line.toArray()).code() == 0);
  }

  /** Waits until a server has applied what is committed now, in all groups. */
  void awaitCatchUp(ServerProcess server) {
    for (ServersUnderLoad each : loads.values()) {
      long committed = ask(each, each.awaitLeader("a leader", 0).server(), "/status").getLong("commitIndex");
      until("server " + server.id() + " to catch up", () ->
        ask(each, server, "/status").getLong("lastApplied") >= committed);
    }
  }

  /** True if a group's hard state says that the group has entries that only the server's journal holds. */
  boolean needsJournal(ServerProcess server) throws IOException {
    for (String name : groups) {
      Path file = folder.resolve(server.id() + pathOf(name) + "/hard-state");
      ByteBuffer state = ByteBuffer.wrap(Files.readAllBytes(file));
      int newest = STATE_RECORDS.stream().max(Comparator.comparing(at -> state.getLong(at + NUMBER_AT))).orElseThrow();
      if (state.getInt(newest + FORMAT_AT) == STATE_IN_JOURNAL) {
        return true;
      }
    }
    return false;
  }

  /** True if the log of a server has a reused file. */
  boolean hasReusedFile(ServerProcess server) {
    try (Stream<Path> files = Files.list(folder.resolve(server.id() + pathOf(group)))) {
      return files.filter(file -> file.toString().endsWith(".log")).anyMatch(MixedCluster::isReused);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isReused(Path segment) {
    try (InputStream in = Files.newInputStream(segment)) {
      byte[] header = in.readNBytes(FORMAT_AT + Integer.BYTES);
      return header.length > FORMAT_AT && ByteBuffer.wrap(header).getInt(FORMAT_AT) == FORMAT_OF_REUSED;
    } catch (NoSuchFileException compacted) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    load.close();
  }
}
