package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.http.names.ResolvConf;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A name leads to the same server for all who resolve it. {@code SystemResolverTrial} compares with the C library. */
class NamesTableTest {

  private static final String RIGHT = "127.0.0.2";
  private static final String WRONG = "127.0.0.3";
  private static final JoinRequest JOIN =
    new JoinRequest("", new ServerId("a", 1), "a:1", List.of(), 0, false, 1, true, "", false);

  /** The host is db, with the search domains shop.svc and svc. It is at the right address in svc. */
  private static final Map<String, BiConsumer<NameServer, AddressResolverOptions>> WORLDS = Map.of(
    "the second domain", (dns, settings) -> dns.publish("db", WRONG),
    "ndots:0", (dns, settings) -> settings.setNdots(0),
    "a zone that fails", (dns, settings) -> dns.brokenZone = ".shop.svc",
    "a domain that is no name", (dns, settings) -> settings.setSearchDomains(List.of("a..b", "svc")),
    "a first server that is not there", (dns, settings) ->
      settings.setServers(List.of(HttpWorld.address(1), settings.getServers().get(0))),
    "an answer that needs TCP", (dns, settings) -> dns.truncating = true);

  private final RaftOptions options = new RaftOptions().setNodeId("a");

  @TestFactory
  Stream<DynamicTest> allFindTheSameServer() {
    return WORLDS.entrySet().stream().map(world -> dynamicTest(world.getKey(), () -> {
      try (NameServer dns = new NameServer()) {
        AddressResolverOptions settings = dns.settings();
        dns.publish("db.svc", RIGHT);
        world.getValue().accept(dns, settings);
        Vertx vertx = Vertx.vertx(new VertxOptions().setAddressResolverOptions(settings));
        try {
          entries(vertx).forEach((name, entry) ->
            until(name + " finds the server", () -> await(entry.get().map(RIGHT::equals).otherwise(false))));
        } finally {
          await(vertx.close());
        }
      }
    }));
  }

  private Map<String, Supplier<Future<String>>> entries(Vertx vertx) {
    StubNode node = new StubNode();
    node.onRequest = command -> Future.succeededFuture(Buffer.buffer(RIGHT));
    node.onJoin = join -> Future.succeededFuture(new JoinResponse(new ServerId(RIGHT, 1), JoinResponse.Standing.FRESH,
      StubNode.CONFIGURATION, 0, "", List.of()));
    String address = "db:" + await(vertx.createHttpServer()
      .requestHandler(RaftRouter.create(vertx, node, options).router()).listen(0, RIGHT)).actualPort();
    Peer peer = HttpPeers.create(vertx, options).connect(address);
    RaftClient client = RaftClient.create(vertx, new RaftClientOptions().setServers(List.of(address))
      .setDiscovery(false));
    DnsPeersProvider provider = DnsPeersProvider.create(vertx, options, "db", 1);
    return Map.of("a server", () -> peer.join(JOIN).map(answer -> answer.server().name()),
      "a client", () -> client.read(Buffer.buffer()).map(Buffer::toString),
      "discovery", () -> provider.addresses().map(all -> PeerAddress.parse(all.get(0)).host()),
      "a lookup, as the cluster manager's",
      () -> NameResolver.create(vertx).lookUp("db", false).map(all -> all.get(0).getHostAddress()));
  }

  @Test
  void theLastAddressStaysWhileOneZoneFailsAndTheOthersDenyTheName() {
    try (NameServer dns = new NameServer()) {
      Vertx vertx = dns.pod();
      Function<NameResolver, String> server = names -> await(names.direct(new PeerAddress("db", 1, "")
        .request(HttpMethod.GET, "/", 200)).map(request -> String.valueOf(request.getServer())).otherwise(""));
      NameResolver names = NameResolver.create(vertx);
      dns.publish("db.shop.svc", RIGHT);
      until("the name is known", () -> !server.apply(names).isEmpty());
      dns.brokenZone = ".shop.svc";
      int enough = dns.questions.get() + 20;
      until("two lookups have ended", () -> {
        assertEquals(RIGHT + ":1", server.apply(names));
        return dns.questions.get() >= enough;
      });
      await(vertx.close());
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "# nothing | 127.0.0.1 | db.own db | 5000",
    "nameserver 127.0.0.2 ; us/nameserver typo/nameserver fe80::1%gone0/search a\tb | 127.0.0.2 | db.a db.b db | 5000",
    "nameserver fe80::1%gone0/search a/domain b c | '' | db.b db | 5000",
    "nameserver ::1/ nameserver 127.0.0.2/search . a | 0:0:0:0:0:0:0:1 | db db.a | 5000",
    "search a./options ndots:5 timeout:99/options ndots:0 | 127.0.0.1 | db db.a | 30000",
    "search a/options no-tld-query timeout:1 | 127.0.0.1 | db.a | 1000"})
  void theFileOfTheSystemIsReadAsTheCLibraryReadsIt(String lines, String servers, String names, long timeout) {
    for (String end : List.of("\n", "\r\n")) {
      ResolvConf read = ResolvConf.parse(lines.replace("/", end), "me.own\n", Map.of());
      assertEquals(List.of(servers, names, timeout), List.of(String.join(" ", read.servers().stream()
        .map(each -> each.getAddress().getHostAddress()).toList()), String.join(" ", read.candidates("db")),
        read.timeout()));
    }
  }

  @Test
  void variablesOverrideThatFile() {
    assertEquals(List.of("d.b.x", "d.b.y", "d.b"),
      ResolvConf.parse("search a", "me", Map.of("LOCALDOMAIN", "x y", "RES_OPTIONS", "ndots:2")).candidates("d.b"));
  }
}
