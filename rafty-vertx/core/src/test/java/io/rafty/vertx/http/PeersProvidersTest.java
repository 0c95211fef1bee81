package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Waiting;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.dns.DnsClientOptions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PeersProvidersTest {

  private static final int TYPE_A = 1;
  private static final int TYPE_AAAA = 28;
  private static final int NO_SUCH_NAME = 3;

  private HttpWorld world;

  @BeforeEach
  void begin() {
    world = new HttpWorld();
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void theAddressesAreThoseOfTheOptions() {
    world.options.setPeers(List.of("a:1", "b:2"));
    HttpPeers peers = HttpPeers.create(world.vertx, world.options);
    assertEquals(List.of("a:1", "b:2"), await(peers.addresses()));
    await(peers.close());
  }

  @Test
  void peersReachTheServersOfTheirAddresses() {
    HttpPeers peers = HttpPeers.create(world.vertx, world.options);
    int port = world.serve(new StubNode()).actualPort();
    Peer peer = peers.connect(HttpWorld.address(port));
    assertEquals(4, await(peer.requestVote(HttpWorld.vote(4))).term());
    await(peers.close());
    HttpWorld.awaitFailure(peer.requestVote(HttpWorld.vote(4)));
    await(peer.close());
  }

  @Test
  void everyAddressOfANameIsAServer() {
    DnsPeersProvider peers = dns(nameServer(Map.of(
      TYPE_A, List.of(new byte[] {10, 0, 0, 2}, new byte[] {10, 0, 0, 1}), TYPE_AAAA, List.of())));
    assertEquals(List.of("10.0.0.1:8080", "10.0.0.2:8080"), await(peers.addresses()));
    await(peers.close());
  }

  /** Servers compare addresses, and may write the same host in different ways. */
  @Test
  void hostsIgnoreCaseButPathsDoNot() {
    assertEquals(PeerAddress.parse("host:1/groups/A"), PeerAddress.parse("HOST:1/groups/A"));
    assertNotEquals(PeerAddress.parse("host:1/groups/A"), PeerAddress.parse("host:1/groups/a"));
  }

  @Test
  void aNameMayHaveOnlyIpv6Addresses() {
    byte[] six = new byte[16];
    six[0] = 0x20;
    six[15] = 7;
    DnsPeersProvider peers = dns(nameServer(Map.of(TYPE_AAAA, List.of(six))));
    assertEquals(List.of("[2000:0:0:0:0:0:0:7]:8080"), await(peers.addresses()));
    assertEquals("[2000:0:0:0:0:0:0:7]", PeerAddress.parse("[2000:0:0:0:0:0:0:7]:8080").host());
    await(peers.close());
  }

  @Test
  void anUnknownNameFailsInsteadOfReturningNoAddresses() {
    for (Map<Integer, List<byte[]>> records : List.of(Map.<Integer, List<byte[]>>of(),
      Map.<Integer, List<byte[]>>of(TYPE_A, List.of(), TYPE_AAAA, List.of()))) {
      DnsPeersProvider peers = dns(nameServer(records));
      String why = HttpWorld.awaitFailure(peers.addresses()).getMessage();
      assertTrue(why.startsWith("DNS has no address for service 'rafty.test'"), why);
      await(peers.close());
    }
  }

  @Test
  @Tag("full")
  void aNameServerThatNeverAnswersFailsToo() {
    DatagramSocket silent = await(world.vertx.createDatagramSocket().listen(0, HttpWorld.LOOPBACK));
    HttpWorld.awaitFailure(dns(silent, 500).addresses());
  }

  @Test
  void aServiceNeedsANameAndAPort() {
    assertThrows(IllegalArgumentException.class,
      () -> DnsPeersProvider.create(world.vertx, world.options, " ", 80));
    assertThrows(IllegalArgumentException.class,
      () -> DnsPeersProvider.create(world.vertx, world.options, "a", 0));
  }

  private DnsPeersProvider dns(DatagramSocket server) {
    return dns(server, Waiting.HANGS);
  }

  private DnsPeersProvider dns(DatagramSocket server, long timeout) {
    return DnsPeersProvider.create(world.vertx, world.options, "rafty.test", 8080, new DnsClientOptions()
      .setHost(HttpWorld.LOOPBACK).setPort(server.localAddress().port()).setQueryTimeout(timeout));
  }

  /** Answers every question with the records of its type; a type without any list does not exist. */
  private DatagramSocket nameServer(Map<Integer, List<byte[]>> records) {
    DatagramSocket socket = world.vertx.createDatagramSocket();
    socket.handler(packet -> {
      Buffer question = packet.data();
      int end = 12;
      while (question.getByte(end) != 0) {
        end += 1 + question.getByte(end);
      }
      int type = question.getUnsignedShort(end + 1);
      List<byte[]> found = records.getOrDefault(type, List.of());
      Buffer answer = Buffer.buffer().appendUnsignedShort(question.getUnsignedShort(0))
        .appendUnsignedShort(0x8180 | (records.containsKey(type) ? 0 : NO_SUCH_NAME))
        .appendUnsignedShort(1).appendUnsignedShort(found.size()).appendInt(0)
        .appendBuffer(question, 12, end + 5 - 12);
      for (byte[] address : found) {
        answer.appendUnsignedShort(0xc00c).appendUnsignedShort(type).appendUnsignedShort(1).appendInt(60)
          .appendUnsignedShort(address.length).appendBytes(address);
      }
      socket.send(answer, packet.sender().port(), packet.sender().host());
    });
    return await(socket.listen(0, HttpWorld.LOOPBACK));
  }
}
