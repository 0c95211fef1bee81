package io.rafty.vertx.examples.capabilities;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.dns.DnsClientOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples of members, discovery and custom logs in the manual work. */
@Tag("full")
class ClustersInUseTest {

  private static final String HOST = "127.0.0.1";
  private static final Buffer ANN = Buffer.buffer("ann");

  private final Vertx vertx = Vertx.vertx();

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private RaftOptions server(String id, String... peers) {
    return new RaftOptions().setNodeId(id).setHost(HOST).setPort(0).setPeers(List.of(peers))
      .setDataFolder(folder.resolve(id).toString());
  }

  private RaftVerticle deployed(RaftVerticle server) {
    vertx.deployVerticle(server).await();
    return server;
  }

  private RaftVerticle alone(String id) {
    RaftVerticle server = deployed(RaftVerticle.create(server(id), new GuestBook()));
    awaitTrue(() -> server.node().state().isLeader());
    return server;
  }

  private static String address(RaftVerticle server) {
    return HOST + ":" + server.actualPort();
  }

  private void awaitTrue(Supplier<Boolean> condition) {
    Promise<Void> met = Promise.promise();
    vertx.setPeriodic(10, timer -> {
      if (condition.get()) {
        vertx.cancelTimer(timer);
        met.tryComplete();
      }
    });
    met.future().await();
  }

  private static boolean votes(RaftNode node, String id) {
    return node.state().configuration().members().stream()
      .anyMatch(member -> member.id().equals(id) && member.role() == MemberRole.VOTER);
  }

  /** Retries, as the failure advises: the leader may be new, or the new server may not have caught up yet. */
  private Future<Configuration> replace(RaftNode node, String address) {
    return MembersInUse.replace(node, address).recover(failure -> failure instanceof RejectedException rejected
      && (rejected.reason() == RejectedException.Reason.CHANGE_IN_PROGRESS
      || rejected.reason() == RejectedException.Reason.CHANGE_NOT_MADE)
      ? vertx.timer(50, TimeUnit.MILLISECONDS).compose(later -> replace(node, address))
      : Future.failedFuture(failure));
  }

  @Test
  void oneServerReplacesAnother() {
    RaftVerticle first = alone("1");
    assertEquals("1", first.node().request(ANN).await().toString());
    RaftVerticle fourth = deployed(RaftVerticle.create(server("4", address(first)), new GuestBook()));
    awaitTrue(() -> votes(first.node(), "4"));
    assertEquals("4", MembersInUse.handOver(first.node()).await());
    Configuration members = replace(fourth.node(), address(fourth)).await();
    assertEquals(List.of("4"), members.members().stream().map(Member::id).toList());
    assertEquals("2", fourth.node().request(ANN).await().toString());
  }

  @Test
  @Tag("full")
  void aServerFindsAnotherInAFile() throws IOException {
    RaftVerticle first = alone("1");
    Path file = Files.writeString(folder.resolve("servers"), "");
    RaftVerticle joining = deployed(DiscoveryInUse.byFile(vertx, server("2"), new GuestBook(), file.toString()));
    awaitTrue(() -> joining.node().state().note().contains("discovery"));
    Files.writeString(file, address(first) + "\n");
    awaitTrue(() -> votes(first.node(), "2"));
  }

  @Test
  @Tag("full")
  void aServerFindsAnotherByDns() {
    RaftVerticle first = alone("1");
    DatagramSocket names = NameServer.listen(vertx, HOST).await();
    deployed(DiscoveryInUse.byName(vertx, server("2"), new GuestBook(), "rafty.example.org", first.actualPort(),
      new DnsClientOptions().setHost(HOST).setPort(names.localAddress().port())));
    awaitTrue(() -> votes(first.node(), "2"));
  }

  @Test
  void aCustomLogIsUsed() {
    Queue<Long> nanos = new ConcurrentLinkedQueue<>();
    RaftVerticle server = deployed(LogInUse.timed(vertx, server("1"), new GuestBook(), nanos::add));
    awaitTrue(() -> server.node().state().isLeader());
    assertEquals("1", server.node().request(ANN).await().toString());
    assertTrue(nanos.size() >= 2 && nanos.stream().allMatch(each -> each > 0), () -> "" + nanos);
  }
}
