package io.rafty.vertx.examples.release;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.examples.Programs;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** An HTTP server of this process, whose answers go into a listing. */
record Served(Vertx vertx, int port) implements AutoCloseable {

  /** A timeout in milliseconds that is so long that only a request that hangs reaches it. */
  static final long HANGS = 600_000;

  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
    .proxy(HttpClient.Builder.NO_PROXY).build();

  /** Starts the example as a cluster of one server with the id 1, and waits until it is ready. */
  static Served example(Path dataFolder) throws IOException {
    Served server = new Served(Vertx.vertx(), FreePorts.take(1).get(0));
    Programs.serve(server.vertx, new RaftOptions().setNodeId("1").setHost("127.0.0.1").setPort(server.port)
      .setRequestTimeout(HANGS).setDataFolder(dataFolder.toString()));
    server.available("GET /health/ready");
    return server;
  }

  /** Starts a server with one key-value group, and waits until the group has a leader. */
  static Served groups(Path dataFolder, String group) throws IOException {
    Served server = new Served(Vertx.vertx(), FreePorts.take(1).get(0));
    RaftGroups groups = RaftGroups.create(new RaftOptions().setNodeId("1").setHost("127.0.0.1").setPort(server.port)
      .setRequestTimeout(HANGS).setDataFolder(dataFolder.toString()));
    server.vertx.deployVerticle(groups).await();
    server.vertx.deployVerticle(groups.verticle(group, KeyValueStateMachine.create())).await();
    groups.nodes().get(group).request(KvCommand.CODEC.encode(KvCommand.get("k"))).await();
    return server;
  }

  /** Starts a server with the routes of {@link GuestService}. */
  static Served service(Path dataFolder) throws IOException {
    Served server = new Served(Vertx.vertx(), FreePorts.take(1).get(0));
    server.vertx.deployVerticle(GuestService.server(new RaftOptions().setNodeId("1").setHost("127.0.0.1")
      .setPort(server.port).setRequestTimeout(HANGS).setDataFolder(dataFolder.toString()))).await();
    return server;
  }

  static void until(Vertx vertx, BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      vertx.timer(20).await();
    }
  }

  Answer available(String request) {
    return available(request, "", List.of());
  }

  /** Repeats a request while the service is unavailable, as when the machine stalls. */
  Answer available(String request, String body, List<String> headers) {
    AtomicReference<Answer> last = new AtomicReference<>();
    until(vertx, () -> {
      last.set(ask(request, body, headers));
      return last.get().status() != 503;
    });
    return last.get();
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  /** An answer, without the body if that is an endless stream. */
  record Answer(int status, List<String> headers, String type, Buffer body) {

    void addTo(Listing listing, String subject) {
      listing.add(subject, "status " + status);
      headers.stream().filter(name -> name.matches("allow|etag|location|retry-after|x-raft.*"))
        .forEach(name -> listing.add(subject, "header " + name));
      if (!type.isEmpty()) {
        listing.add(subject, "content " + type);
      }
      if (type.endsWith("json") && body.length() > 0) {
        listing.addFields(subject, new JsonObject(body));
      }
    }
  }

  /**
   * Sends a request.
   *
   * @param request the method and the path
   * @param body    one byte for each character
   * @param headers each as "Name: value"
   */
  Answer ask(String request, String body, List<String> headers) {
    String[] line = request.split(" ");
    HttpRequest.Builder built = HttpRequest.newBuilder(URI.create("http://" + address() + line[1]))
      .method(line[0], HttpRequest.BodyPublishers.ofString(body, StandardCharsets.ISO_8859_1));
    headers.forEach(header -> built.headers(header.split(": ", 2)));
    try {
      HttpResponse<InputStream> response = HTTP.send(built.build(), HttpResponse.BodyHandlers.ofInputStream());
      String type = response.headers().firstValue("content-type").orElse("").replaceFirst(";.*", "");
      try (InputStream in = response.body()) {
        return new Answer(response.statusCode(),
          response.headers().map().keySet().stream().map(name -> name.toLowerCase(Locale.ROOT)).toList(), type,
          type.equals("text/event-stream") ? Buffer.buffer() : Buffer.buffer(in.readAllBytes()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError("waited in vain for an answer to " + request, e);
    }
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
