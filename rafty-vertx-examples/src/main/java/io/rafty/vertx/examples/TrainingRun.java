package io.rafty.vertx.examples;

import static io.vertx.core.http.HttpResponseExpectation.SC_BAD_REQUEST;
import static io.vertx.core.http.HttpResponseExpectation.SC_SUCCESS;

import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.kv.KvCommand;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What servers do in their first minute, so that the build can archive the classes that they load: three found a
 * cluster in the current folder, answer and refuse requests, take snapshots, restart and rest. Each further class
 * costs every server memory, so TLS and metrics are left out.
 */
final class TrainingRun {

  private static final Buffer VALUE = Buffer.buffer("a value");
  private static final int COMMANDS = 1_000;
  /** Long enough for a comparison of the replicas. */
  private static final long REST_MILLIS = 1_500;
  /** A busy build machine may need minutes. */
  private static final long PATIENCE_MILLIS = 300_000;

  private TrainingRun() {
  }

  public static void main(String[] args) throws IOException {
    Thread.currentThread().setUncaughtExceptionHandler((main, failure) -> {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    Vertx vertx = Vertx.vertx();
    vertx.timer(PATIENCE_MILLIS).onSuccess(late -> Runtime.getRuntime().halt(1));
    List<String> servers = freeAddresses();
    for (String server : servers) {
      ExampleServers.start(vertx, ExampleOptions.parse(List.of(options(server, servers)), Map.of()).servers()).await();
    }
    use(vertx, servers);
    Set.copyOf(vertx.deploymentIDs()).forEach(id -> vertx.undeploy(id).await());
    servers.forEach(server -> KeyValueExample.main(options(server, servers)));
    use(vertx, servers);
    vertx.timer(REST_MILLIS).await();
    Runtime.getRuntime().halt(0);
  }

  private static List<String> freeAddresses() throws IOException {
    InetAddress here = InetAddress.getLoopbackAddress();
    try (var a = new ServerSocket(0, 1, here); var b = new ServerSocket(0, 1, here);
         var c = new ServerSocket(0, 1, here)) {
      return List.of("localhost:" + a.getLocalPort(), "localhost:" + b.getLocalPort(), "localhost:" + c.getLocalPort());
    }
  }

  private static String[] options(String server, List<String> servers) {
    String port = String.valueOf(PeerAddress.parse(server).port());
    return new String[] {"--id", port, "--port", port, "--data", port, "--peers", String.join(",", servers)};
  }

  private static void use(Vertx vertx, List<String> servers) {
    RaftClient client = RaftClient.create(vertx,
      new RaftClientOptions().setServers(servers).setRequestTimeout(PATIENCE_MILLIS));
    Buffer put = KvCommand.CODEC.encode(KvCommand.put("key", VALUE, KvCommand.ANY));
    client.request(put).await();
    Future.all(Stream.generate(() -> client.request(put)).limit(COMMANDS).toList()).await();
    client.close().await();
    HttpClient http = vertx.createHttpClient();
    for (String server : servers) {
      call(http, HttpMethod.PUT, server + "/kv/key", VALUE, SC_SUCCESS);
      call(http, HttpMethod.GET, server + "/kv/key", Buffer.buffer(), SC_SUCCESS);
      call(http, HttpMethod.GET, server + "/status", Buffer.buffer(), SC_SUCCESS);
      call(http, HttpMethod.POST, server + "/snapshot", Buffer.buffer(), SC_SUCCESS);
      call(http, HttpMethod.PUT, server + "/kv/key/", VALUE, SC_BAD_REQUEST);
    }
    http.close().await();
  }

  private static void call(HttpClient http, HttpMethod method, String target, Buffer body,
                           HttpResponseExpectation status) {
    http.request(new RequestOptions().setMethod(method).setAbsoluteURI("http://" + target))
      .compose(request -> request.send(body).expecting(status).compose(HttpClientResponse::body)).await();
  }
}
