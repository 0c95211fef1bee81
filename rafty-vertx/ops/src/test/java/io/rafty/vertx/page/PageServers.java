package io.rafty.vertx.page;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.FreePorts;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A cluster of {@link PageServer} processes. */
final class PageServers implements AutoCloseable {

  private static final String HOST = "127.0.0.1:";

  private final Vertx vertx;
  private final Path folder;
  private final Map<String, Process> servers = new TreeMap<>();
  private final Map<String, Integer> ports = new TreeMap<>();

  PageServers(Vertx vertx, Path folder) {
    this.vertx = vertx;
    this.folder = folder;
  }

  /** Starts servers that found a cluster, and waits until they answer. */
  void start(String... ids) throws IOException {
    List<Integer> free = FreePorts.take(ids.length);
    for (int i = 0; i < ids.length; i++) {
      ports.put(ids[i], free.get(i));
    }
    for (String id : ids) {
      launch(id);
    }
    for (String id : ids) {
      awaitUp(id);
    }
  }

  /** Reserves an address for a server, to be added before it starts. */
  String reserve(String id) throws IOException {
    ports.put(id, FreePorts.take(1).get(0));
    return HOST + ports.get(id);
  }

  /** Starts a server with all others as its peers. */
  void launch(String id) throws IOException {
    launch(id, List.of(), List.of());
  }

  /** Starts a server with real files, through the command {@code wrapper} if there is one, and waits for it. */
  void launchOnDisk(String id, String... wrapper) throws IOException {
    launch(id, List.of(wrapper), List.of("-Ddata=" + folder.resolve(id)));
    awaitUp(id);
  }

  long pid(String id) {
    return servers.get(id).pid();
  }

  private void launch(String id, List<String> wrapper, List<String> properties) throws IOException {
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m", "-cp", System.getProperty("java.class.path"),
      PageServer.class.getName(), id, String.valueOf(ports.get(id))));
    command.addAll(1, properties);
    command.addAll(0, wrapper);
    ports.values().forEach(port -> command.add(HOST + port));
    servers.put(id, new ProcessBuilder(command).redirectErrorStream(true)
      .redirectOutput(folder.resolve(id + ".log").toFile()).start());
  }

  private void awaitUp(String id) {
    NetClient client = vertx.createNetClient();
    Promise<Void> up = Promise.promise();
    long timer = vertx.setPeriodic(20, tick -> client.connect(ports.get(id), "127.0.0.1")
      .compose(NetSocket::close).onSuccess(up::tryComplete));
    try {
      await(up.future());
    } finally {
      vertx.cancelTimer(timer);
    }
  }

  String page(String id) {
    return "http://" + HOST + ports.get(id) + "/cluster/";
  }

  String otherThan(String... ids) {
    return servers.keySet().stream().filter(id -> !List.of(ids).contains(id)).findFirst().orElseThrow();
  }

  /** {@code kill -9}. */
  void kill(String id) {
    servers.remove(id).destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    List.copyOf(servers.keySet()).forEach(this::kill);
  }
}
