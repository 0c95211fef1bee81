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
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Three processes under load, each of which keeps its folder and can run any {@link Build}. */
final class MixedCluster implements AutoCloseable {

  private static final int FORMAT_AT = 8;
  private static final int FORMAT_OF_REUSED = 2;

  final List<ServerProcess> servers = new ArrayList<>();
  final Vertx vertx = Vertx.vertx();
  final ServersUnderLoad load = new ServersUnderLoad(vertx, servers);

  private final Map<ServerProcess, Build> builds = new HashMap<>();
  private final Path folder;

  MixedCluster(Path folder) throws IOException {
    this.folder = folder;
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

  /** Starts a server, and checks that it has the library of that build: of two class paths, Java takes the last. */
  void start(ServerProcess server, Build build) throws IOException {
    builds.put(server, build);
    server.start("-cp", build.classPath(), UpgradeServer.class.getName(), server.id(), String.valueOf(server.port()),
      String.join(",", addresses()), folder.resolve(server.id()).toString());
    Path library = Path.of(URI.create(ask(server, "/process").getString("library")));
    assertTrue(library.startsWith(build.library()), library + " is not of " + build.name());
  }

  Build buildOf(ServerProcess server) {
    return builds.get(server);
  }

  /** As a service manager does: a leader hands over first. */
  void stop(ServerProcess server) {
    ProcessHandle.of(server.pid().orElseThrow()).orElseThrow().destroy();
    until("the end of server " + server.id(), () -> !server.isAlive());
  }

  JsonObject ask(ServerProcess server, String path) {
    return load.access().await(path + " of server " + server.id(), () -> {
      assertTrue(server.isAlive(), "server " + server.id() + " is alive");
      return load.access().get(server, path).map(Optional::of);
    });
  }

  /** Makes a server the leader, and waits until it has acknowledged new writes. */
  void lead(ServerProcess server) {
    until("server " + server.id() + " to lead", () ->
      Program.run("lead", server.id(), "--servers", address(server)).code() == 0);
    load.awaitAcknowledgements("with the leader " + server.id());
  }

  /** Waits until a server has taken so many more snapshots of its own. */
  void awaitSnapshots(ServerProcess server, int more) {
    int goal = ask(server, "/process").getInteger("taken") + more;
    until("snapshots of server " + server.id(), () -> ask(server, "/process").getInteger("taken") >= goal);
  }

  /** Waits until a server has applied what is committed now. */
  void awaitCatchUp(ServerProcess server) {
    long committed = ask(load.awaitLeader("a leader", 0).server(), "/status").getLong("commitIndex");
    until("server " + server.id() + " to catch up", () -> ask(server, "/status").getLong("lastApplied") >= committed);
  }

  /** True if the log of a server has a file that was used before. */
  boolean hasReusedFile(ServerProcess server) {
    try (Stream<Path> files = Files.list(folder.resolve(server.id()))) {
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
