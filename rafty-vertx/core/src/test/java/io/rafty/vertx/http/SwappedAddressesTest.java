package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All pods restart, each at the address that another one had, and DNS learns of it late. */
@Tag("full")
class SwappedAddressesTest {

  private static final List<String> IDS = List.of("a", "b", "c");

  private final NameServer dns = new NameServer();
  private final List<Vertx> pods = new ArrayList<>();
  private final List<RaftVerticle> servers = new ArrayList<>();
  private int port;

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    stop();
    dns.close();
  }

  private void stop() {
    await(Future.join(pods.stream().map(Vertx::close).toList()));
    pods.clear();
    servers.clear();
  }

  private static String ip(String id, int shift) {
    return "127.0.0." + (2 + (IDS.indexOf(id) + shift) % IDS.size());
  }

  private void start(int shift) {
    stop();
    for (String id : IDS) {
      servers.add(RaftVerticle.create(new RaftOptions().setNodeId(id).setHost(ip(id, shift)).setPort(port)
        .setAddress(id + ":" + port).setPeers(IDS.stream().map(each -> each + ":" + port).toList())
        .setDataFolder(folder.resolve(id).toString()), (index, command) -> Future.succeededFuture(command)));
    }
    servers.forEach(server -> pods.add(dns.pod()));
    await(Future.all(servers.stream().map(each -> pods.get(servers.indexOf(each)).deployVerticle(each)).toList()));
  }

  private void publish(int shift) {
    IDS.forEach(id -> dns.publish(id + ".shop.svc", ip(id, shift)));
    until("each server follows the leader, and takes a command", () -> servers.stream().allMatch(server ->
      await(server.node().request(Buffer.buffer("x")).map(true).otherwise(false))));
  }

  @Test
  void theServersFindEachOtherAgain() throws IOException {
    port = FreePorts.take(1).get(0);
    start(0);
    publish(0);
    start(1);
    int lookups = dns.questions.get() + 30;
    until("the servers have tried the old addresses", () -> dns.questions.get() >= lookups
      || servers.stream().allMatch(server -> server.node().state().leaderId().isPresent()));
    publish(1);
  }
}
