package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.HANGS;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static io.rafty.vertx.http.HttpWorld.awaitFailure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.internal.transport.dns.ResolvConf;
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
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * All users of a host name resolve it to the same server. {@code SystemResolverTrial} compares the results with the C
 * library.
 */
@Tag("full")
class NamesTableTest {

  private static final String RIGHT = "127.0.0.2";
  private static final String WRONG = "127.0.0.3";
  private static final JoinRequest JOIN =
    new JoinRequest("", new ServerId("a", 1), "a:1", List.of(), 0, false, 1, true, "", false);

  /**
   * DNS setups in which the host db must be found. The search domains are shop.svc and svc, and db.svc has the right
   * address.
   */
  private static final Map<String, BiConsumer<NameServer, AddressResolverOptions>> WORLDS = Map.of(
    "the second domain", (dns, settings) -> dns.publish("db", WRONG),
    "ndots:0", (dns, settings) -> settings.setNdots(0),
    "a zone that fails", (dns, settings) -> dns.brokenZone = ".shop.svc",
    "a domain that is no name", (dns, settings) -> settings.setSearchDomains(List.of("a..b", "svc")),
    "a first server that is not there", (dns, settings) ->
      settings.setServers(List.of(HttpWorld.address(1), settings.getServers().get(0))),
    "an answer that needs TCP", (dns, settings) -> dns.truncating = true,
    "a first server that denies the name without authority", (dns, settings) ->
      settings.setServers(List.of(dns.neighbour().address(), dns.address())),
    "an alias that comes without its addresses", (dns, settings) -> {
      dns.bareAliases = true;
      dns.aliases.putAll(Map.of("db.shop.svc", "db.elsewhere", "db.elsewhere", "db.svc"));
      settings.setSearchDomains(List.of("shop.svc"));
    },
    "AAAA is refused", (dns, settings) -> breaks(dns, NameServer.TYPE_AAAA, NameServer.REFUSED),
    "AAAA is dropped", (dns, settings) -> breaks(dns, NameServer.TYPE_AAAA, NameServer.NO_ANSWER));

  /**
   * DNS failures after db.shop.svc was resolved to the right address. DNS now offers another address, but has not
   * reported that the first name is gone.
   */
  private static final Map<String, Consumer<NameServer>> DOUBTS = Map.of(
    "its zone fails, and the next has that name", dns -> {
      dns.brokenZone = ".shop.svc";
      dns.publish("db.svc", WRONG);
    },
    "its zone is refused, and the name exists alone", dns -> {
      breaks(dns, NameServer.TYPE_A, NameServer.REFUSED);
      dns.publish("db", WRONG);
    },
    "A fails, and AAAA answers", dns -> {
      breaks(dns, NameServer.TYPE_A, NameServer.SERVER_FAILURE);
      dns.publish("db.shop.svc", RIGHT, "::1");
    },
    "its zone fails, and the others deny the name", dns -> dns.brokenZone = ".shop.svc",
    "its alias leads in a circle", dns -> {
      dns.bareAliases = true;
      dns.aliases.putAll(Map.of("db.shop.svc", "db.loop", "db.loop", "db.shop.svc"));
    });

  private final RaftOptions options = new RaftOptions().setNodeId("a")
    .setSecurity(new SecurityOptions().setInsecure(true));

  private static void breaks(NameServer dns, int type, int code) {
    dns.brokenTypes = List.of(type);
    dns.brokenCode = code;
    dns.brokenZone = "svc";
  }

  @TestFactory
  Stream<DynamicTest> allFindTheSameServer() {
    return WORLDS.entrySet().stream().map(world -> dynamicTest(world.getKey(), () -> {
      try (NameServer dns = new NameServer()) {
        AddressResolverOptions settings = dns.settings();
        dns.publish("db.svc", RIGHT);
        world.getValue().accept(dns, settings);
        Vertx vertx = Vertx.vertx(new VertxOptions().setAddressResolverOptions(settings));
        try {
          assertEquals(RIGHT, await(NameResolver.create(vertx).lookUp("db", false)).get(0).getHostAddress());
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

  private static String server(NameResolver names) {
    return await(names.direct(new PeerAddress("db", 1, "").request(HttpMethod.GET, "/", 200))
      .map(request -> String.valueOf(request.getServer())).otherwise(""));
  }

  private static void inAPod(BiConsumer<NameServer, Vertx> story) {
    try (NameServer dns = new NameServer()) {
      Vertx vertx = dns.pod();
      try {
        story.accept(dns, vertx);
      } finally {
        await(vertx.close());
      }
    }
  }

  @TestFactory
  @Tag("full")
  Stream<DynamicTest> theLastAddressStaysUntilItsNameIsDenied() {
    return DOUBTS.entrySet().stream().map(doubt -> dynamicTest(doubt.getKey(), () -> inAPod((dns, vertx) -> {
      NameResolver names = NameResolver.create(vertx);
      DnsPeersProvider provider = DnsPeersProvider.create(vertx, options, "db", 1);
      dns.publish("db.shop.svc", RIGHT);
      until("the name is known", () -> !server(names).isEmpty());
      assertEquals(List.of(RIGHT + ":1"), await(provider.addresses()));
      doubt.getValue().accept(dns);
      int before = dns.questions.get();
      assertEquals(List.of(), await(provider.addresses().otherwise(List.of())));
      int enough = dns.questions.get() + 2 * (dns.questions.get() - before);
      until("a lookup has ended", () -> {
        assertEquals(RIGHT + ":1", server(names));
        return dns.questions.get() >= enough;
      });
    })));
  }

  @Test
  void aServerIsFollowedWhileAZoneFailsThatNeverHadIt() {
    inAPod((dns, vertx) -> {
      NameResolver names = NameResolver.create(vertx);
      dns.brokenZone = ".shop.svc";
      for (String ip : List.of(WRONG, RIGHT)) {
        dns.publish("db.svc", ip);
        until("the server is at " + ip, () -> server(names).equals(ip + ":1"));
      }
    });
  }

  @Test
  void aDenialWithoutAuthorityIsNoProofWhileTheNextServerFails() {
    inAPod((dns, vertx) -> {
      dns.failing = true;
      NameResolver names = new NameResolver(vertx,
        dns.settings().setServers(List.of(dns.neighbour().address(), dns.address())));
      assertTrue(awaitFailure(names.lookUp("db", false)).getMessage().contains("answers ServFail"));
    });
  }

  /**
   * A partial DNS answer must not pass for complete, because the cluster manager declares an unresponsive node dead if
   * a complete answer lacks it.
   */
  @Test
  void aPartOfAnAnswerFindsServersButIsNeverTakenForTheWhole() {
    inAPod((dns, vertx) -> {
      dns.publish("db.shop.svc", RIGHT);
      dns.truncating = true;
      dns.withoutTcp = true;
      NameResolver names = new NameResolver(vertx, dns.settings().setQueryTimeout(HANGS));
      assertEquals(List.of(RIGHT + ":1"), await(DnsPeersProvider.create(vertx, options, "db", 1).addresses()));
      until("the name is known", () -> server(names).equals(RIGHT + ":1"));
      assertTrue(awaitFailure(names.lookUp("db", false)).getMessage().contains("answers only in part"));
    });
  }

  @Test
  void manyAddressesNeedNoTcp() {
    inAPod((dns, vertx) -> {
      dns.publish("db.shop.svc", IntStream.range(0, 100).mapToObj(i -> "127.0.1." + i).toArray(String[]::new));
      dns.truncating = true;
      dns.withoutTcp = true;
      dns.largePackets = true;
      assertEquals(100, await(NameResolver.create(vertx).lookUp("db", false)).size());
    });
  }

  @Test
  @Tag("full")
  void unansweredQuestionsDoNotPileUpSockets() {
    inAPod((dns, vertx) -> {
      NameResolver names = new NameResolver(vertx, dns.settings().setQueryTimeout(HANGS));
      dns.publish("db.shop.svc", RIGHT);
      breaks(dns, NameServer.TYPE_AAAA, NameServer.NO_ANSWER);
      await(names.lookUp("db", false));
      until("the question for AAAA is given up", () -> dns.openSockets() == 0);
      dns.silent = true;
      until("four lookups have begun", () -> server(names).isEmpty() && dns.questions.get() >= 10);
      until("only two are open", () -> dns.openSockets() <= 4);
      dns.silent = false;
      until("the server is found without a timeout", () -> server(names).equals(RIGHT + ":1"));
    });
  }

  /** Java rejects the name {@code [x]} without a DNS query. */
  @Test
  void aNameServerWithoutAnAddressIsNotAsked() {
    inAPod((dns, vertx) -> {
      NameResolver names = new NameResolver(vertx, dns.settings().setServers(List.of("[x]:53")));
      assertEquals("none of the name servers [[x]:53] has an address, so the host 'db' cannot be looked up",
        awaitFailure(names.lookUp("db", false)).getMessage());
    });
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
  void variablesOverrideTheResolverFileOfTheSystem() {
    assertEquals(List.of("d.b.x", "d.b.y", "d.b"),
      ResolvConf.parse("search a", "me", Map.of("LOCALDOMAIN", "x y", "RES_OPTIONS", "ndots:2")).candidates("d.b"));
  }
}
