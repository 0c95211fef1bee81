package io.rafty.vertx.benchmarks.servers;

import io.rafty.vertx.benchmarks.contenders.Setup;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The etcd on the PATH, 3.4 or newer, with its defaults. It logs only errors, or it would log every slow request. */
public record Etcd() implements Product {

  public static final String NAME = "etcd";

  /** Empty if there is no etcd on the PATH. */
  public static Optional<String> version() {
    try (BufferedReader said = new ProcessBuilder(NAME, "--version").start().inputReader()) {
      return said.lines().findFirst().map(line -> line.substring(line.lastIndexOf(' ') + 1));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<List<String>> commands(Setup setup) {
    List<String> clients = setup.ports().stream().map(Etcd::url).toList();
    List<String> peers = Setup.freePorts(2 * setup.nodes()).stream().filter(port -> !setup.ports().contains(port))
      .map(Etcd::url).toList();
    String cluster = IntStream.range(0, setup.nodes()).mapToObj(number -> Setup.id(number) + "=" + peers.get(number))
      .collect(Collectors.joining(","));
    return IntStream.range(0, setup.nodes()).mapToObj(number -> List.of(NAME, "--name", Setup.id(number),
      "--data-dir", setup.folderOf(number).toString(), "--initial-cluster", cluster,
      "--listen-client-urls", clients.get(number), "--advertise-client-urls", clients.get(number),
      "--listen-peer-urls", peers.get(number), "--initial-advertise-peer-urls", peers.get(number),
      "--logger", "zap", "--log-level", "error")).toList();
  }

  private static String url(int port) {
    return "http://" + Setup.HOST + ":" + port;
  }

  @Override
  public HttpCall put(String key) {
    return new HttpCall("POST", "/v3/kv/put", JsonObject.of("key", base64(key), "value", base64(VALUE)).encode());
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public boolean leads(int port) throws IOException {
    JsonObject status = new JsonObject(new HttpCall("POST", "/v3/maintenance/status", "{}").send(port));
    return status.getJsonObject("header").getString("member_id").equals(status.getString("leader"));
  }
}
