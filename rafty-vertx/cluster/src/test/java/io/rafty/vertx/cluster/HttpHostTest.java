package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static io.rafty.vertx.cluster.ManagedNodes.loopback;
import static io.rafty.vertx.cluster.ManagedNodes.overview;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.WrittenLog;
import io.rafty.vertx.cluster.internal.HttpHost;
import io.rafty.vertx.cluster.internal.group.RollCallResponse;
import io.rafty.vertx.http.WireCodec;
import io.rafty.vertx.verticle.TestKeys;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import io.vertx.core.shareddata.Counter;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How real managers find and admit each other, and what a newcomer reads when they do not. */
@ExpectSevere("Failed to initialize clustered Vert.x")
class HttpHostTest {

  private static final String HERE = "127.0.0.1";
  private static final String SERVICE = "\3app\4shop\3svc\0";
  private static final int DNS_HEADER = 12;

  @RegisterExtension
  final ManagedNodes nodes = new ManagedNodes();

  private final WrittenLog log = WrittenLog.open();
  private final Vertx plain = Vertx.vertx();
  private final HttpClient http = plain.createHttpClient();

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    log.close();
    await(plain.close());
  }

  @Test
  @Tag("full")
  void onTheLoopbackANodeTakesTheNextPortUntilNoneIsLeft() throws IOException {
    RaftClusterOptions options = loopback(2);
    talk(nodes.start(options), nodes.start(options), HERE + ":" + (options.getPort() + 1));
    refused(options, "is free on 127.0.0.1: change option 'port' or 'loopbackPorts'");
    assertTrue(failure(nodes.starting(options.setHost("192.0.2.1"), new VertxOptions())).contains("option 'host'"));
  }

  @Test
  void aNodeOutsideTheListLearnsItsAddressFromAMember() throws IOException {
    List<Integer> ports = FreePorts.take(2);
    RaftClusterOptions options = new RaftClusterOptions().setPeers(List.of("localhost:" + ports.get(0)))
      .setSecurity(secret("right"));
    refused(options.setPort(ports.get(1)), "only a node at one of these addresses can bootstrap a cluster");
    Vertx listed = nodes.start(options.setPort(ports.get(0)));
    talk(listed, nodes.start(options.setPort(ports.get(1))), HERE + ":" + ports.get(1));
    assertEquals("localhost", RaftClusterManager.of(listed).getNodeInfo().host());
    assertEquals("0.0.0.0", RaftClusterManager.of(listed).clusterHost(), "others may resolve the name differently");
  }

  @Test
  void withoutDiscoveryTheUnusedPortsOfANamedHostAreNotWaitedFor() throws IOException {
    VertxOptions named = new VertxOptions().setAddressResolverOptions(new AddressResolverOptions()
      .setHostsValue(Buffer.buffer(HERE + " workstation")));
    Vertx node = await(nodes.starting(loopback(3).setHost(HERE).setPublicHost("workstation"), named));

    assertEquals(1, await(node.sharedData().getCounter("ids").compose(Counter::incrementAndGet)));
  }

  @Test
  void anAddressIsLocalIfItsHostResolvesToThisMachine() throws IOException {
    Map<String, String> names = Map.of("own", HERE, HERE, HERE, "other", "192.0.2.1", "2001:db8::1", "2001:db8::1");
    RaftClusterOptions options = loopback(1);

    List<Boolean> local = await(Future.future(done -> plain.runOnContext(begun -> HttpHost.open(plain, "id", options,
        name -> names.containsKey(name) ? Future.succeededFuture(List.of(names.get(name))) : Future.failedFuture(name))
      .compose(host -> Future.all(Stream.of("own:1", HERE + ":1", "other:1", "[2001:db8::1]:1", "unknown:1")
        .map(host::isLocal).toList())).map(all -> all.<Boolean>list()).onComplete(done))));

    assertEquals(List.of(true, true, false, false, false), local);
  }

  /** Other systems have only one address on the loopback. */
  @Test
  @EnabledOnOs(OS.LINUX)
  @Tag("full")
  void nodesThatStartTogetherFindEachOtherByAShortDnsName() throws IOException {
    RaftClusterOptions options = loopback(1).setDns("app").setExpectedNodes(2);
    VertxOptions pod = withDns(2, 3);
    Future<Vertx> first = nodes.starting(options.setHost("127.0.0.2"), pod);
    Future<Vertx> second = nodes.starting(options.setHost("127.0.0.3"), pod);
    talk(await(first), await(second), "127.0.0.3:" + options.getPort());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aNodeOnAllInterfacesFindsItsOwnAddressInDns() throws IOException {
    RaftClusterOptions options = loopback(1).setExpectedNodes(1).setSecurity(secret("right"));
    VertxOptions pod = withDns(7);
    refused(options.setDns("ap"), pod, "DNS has no address for 'ap'");
    assertEquals("127.0.0.7", RaftClusterManager.of(await(nodes.starting(options.setDns("app"), pod))).clusterHost());
  }

  @Test
  @Tag("full")
  void twoClustersMergeAndTheYoungerSetsItsDataAside() throws IOException {
    assertOlderGoesOn(merged(node -> ""), "two clusters with shared data have merged");
  }

  @Test
  @Tag("full")
  void withFoldersTheYoungerClusterNamesTheFolderToMove() throws IOException {
    assertOlderGoesOn(merged(node -> folder.resolve("data" + node).toString()),
      folder.resolve("data1") + " contains different shared data than the cluster");
  }

  private void assertOlderGoesOn(List<Vertx> both, String advice) {
    until("the younger node is not ready", () -> overview(both.get(1)).trouble().contains(advice));
    until("the older node is", () -> overview(both.get(0)).ready());
    assertEquals(1, await(both.get(0).sharedData().getCounter("visits").compose(Counter::get)));
    until("a warning", () -> !log.with("WARNING cluster manager: " + advice).isEmpty());
  }

  /** The node of an older cluster that has counted to 1, and one of the two of a younger one that is at 1000. */
  private List<Vertx> merged(Function<Integer, String> folders) throws IOException {
    List<Integer> ports = FreePorts.take(4);
    Function<Integer, RaftClusterOptions> at = node -> new RaftClusterOptions().setHost(HERE).setPort(ports.get(node))
      .setExpectedNodes(1).setPeers(List.of(HERE + ":" + ports.get(node))).setDataFolder(folders.apply(node));
    Vertx older = nodes.start(at.apply(0));
    List<String> apart = List.of(HERE + ":" + ports.get(1), HERE + ":" + ports.get(3));
    Vertx younger = nodes.start(at.apply(1).setPeers(apart));
    await(RaftClusterManager.of(younger).declareDead(List.of(apart.get(1))));
    nodes.start(at.apply(2).setPeers(apart));
    await(older.sharedData().getCounter("visits").compose(visits -> visits.addAndGet(1)));
    await(younger.sharedData().getCounter("visits").compose(visits -> visits.addAndGet(1000)));

    NetClient client = plain.createNetClient();
    await(plain.createNetServer().connectHandler(caller -> {
      caller.pause();
      client.connect(ports.get(0), HERE).compose(called -> Future.join(caller.pipeTo(called), called.pipeTo(caller)));
    }).listen(ports.get(3), HERE));
    until("one cluster", () -> overview(older).nodes().size() == 3);
    return List.of(older, younger);
  }

  @Test
  void aWatchStaysOpenUntilTheNodeEndsAndIsThenRefused() throws IOException {
    RaftClusterOptions options = loopback(2).setNodeTimeout(60_000);
    Vertx watched = nodes.start(options);
    String id = overview(watched).nodeId();
    String address = HERE + ":" + options.getPort();
    HttpHost host = await(HttpHost.open(plain, "watcher", options, name -> Future.succeededFuture(List.of())));

    Future<RollCallResponse> watch = host.watch(address, id);
    assertEquals(id, await(host.watch(address, "an earlier node")).nodeId());
    assertFalse(watch.isComplete());
    await(watched.close());

    until("the connection is broken", watch::failed);
    assertThrows(ConnectException.class, () -> await(host.watch(address, id)));
  }

  /** A caller could name ever new addresses, until the process has no file descriptor left. */
  @Test
  void aRelayKeepsNoConnectionOpen() throws IOException {
    RaftClusterOptions options = loopback(1);
    nodes.start(options);
    Promise<Void> closed = Promise.promise();
    // An answer that allows the connection to stay open for longer than the test may take.
    String answer = "HTTP/1.1 200 OK\r\nKeep-Alive: timeout=86400\r\nContent-Length: 2\r\n\r\n{}";
    int target = await(plain.createNetServer().connectHandler(relay -> relay.closeHandler(closed::complete)
      .handler(request -> relay.write(answer))).listen(0, HERE)).actualPort();

    assertEquals(502, relayed(options.getPort(), target, WireCodec.CONTENT_TYPE));
    await(closed.future());
  }

  @Test
  void aWebPageCannotUseTheRelay() throws IOException {
    RaftClusterOptions options = loopback(1);
    nodes.start(options);
    assertEquals(200, relayed(options.getPort(), options.getPort(), WireCodec.CONTENT_TYPE));
    assertEquals(415, relayed(options.getPort(), options.getPort(), "text/plain"));
  }

  @Test
  void onlyNodesWithTheSecretJoin() throws IOException {
    RaftClusterOptions options = loopback(2);
    Vertx first = nodes.start(options.setSecurity(secret("right")));
    refused(options.setSecurity(secret("wrong")), "denies access (status 401)");
    refused(options.setSecurity(new SecurityOptions()), "denies access (status 401)");
    refused(options.setSecurity(new SecurityOptions().setSecretPath("no-such-file")), "no-such-file");
    talk(first, nodes.start(options.setSecurity(secret("right"))), HERE + ":" + (options.getPort() + 1));
    assertEquals(List.of(), log.with("rightright"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"peers\": [\"localhost:1\"]}", "{\"dns\": \"localhost\"}", "{\"host\": \"0.0.0.0\"}"})
  void withoutASecretANodeBeyondTheLoopbackDoesNotStartAndLeavesNoFiles(String json) throws IOException {
    Path data = folder.resolve("data");
    RaftClusterOptions options = new RaftClusterOptions(new JsonObject(json)).setPort(FreePorts.take(1).get(0))
      .setLoopbackPorts(1).setDataFolder(data.toString());

    String message = failure(nodes.starting(options, new VertxOptions()));

    for (String part : List.of("0.0.0.0:" + options.getPort(), "RAFTY_CLUSTER_SECURITY_SECRET_PATH",
      "RAFTY_CLUSTER_SECURITY_INSECURE", "two rolling restarts", "event bus")) {
      assertTrue(message.contains(part), message);
    }
    assertFalse(Files.exists(data));
  }

  @Test
  void nodesOfNeighbouringStepsTowardsASecretFormOneCluster() throws IOException {
    RaftClusterOptions options = loopback(2);
    String second = HERE + ":" + (options.getPort() + 1);
    Vertx open = nodes.start(options.setSecurity(new SecurityOptions().setInsecure(true)));
    Vertx both = nodes.start(options.setSecurity(secret("right").setInsecure(true)));
    talk(open, both, second);
    await(open.close());
    refused(options.setSecurity(secret("wrong").setInsecure(true)), "denies access (status 401)");

    Vertx closed = nodes.start(options.setSecurity(secret("right")));

    assertEquals("hello", await(closed.eventBus().request("echo", "hello")).body());
    assertEquals(List.of(true, false), List.of(overview(both).insecure(), overview(closed).insecure()));
    assertTrue(overview(both).ready());
    assertEquals(List.of(), await(RaftClusterManager.of(both).warnings()));
  }

  @ParameterizedTest(name = "insecure: {0}")
  @ValueSource(booleans = {true, false})
  void theServersSecretMountsNoRoutesForOperators(boolean insecure) throws IOException {
    RaftClusterOptions options = loopback(1).setSecurity(secret("right").setInsecure(insecure));
    nodes.start(options);

    for (String path : List.of("/groups", "/groups/nodes/status", "/groups/nodes/backup")) {
      assertEquals(404, await(http.request(HttpMethod.GET, options.getPort(), HERE, path)
        .compose(get -> get.putHeader("Authorization", "Bearer " + "right".repeat(8)).send())).statusCode(), path);
    }
  }

  @Test
  void theAdviceBesideAnotherApplicationWithASecretWorks() throws IOException {
    RaftClusterOptions options = loopback(2);
    nodes.start(options.setSecurity(secret("bank")));
    refused(options.setSecurity(secret("mail")), "set a different 'clusterName' on this node");

    Vertx mail = nodes.start(options.setClusterName("mail"));

    assertEquals(1, overview(mail).nodes().size());
    assertEquals(1, await(mail.sharedData().getCounter("visits").compose(Counter::incrementAndGet)));
  }

  @ParameterizedTest(name = "with option publicPort: {0}")
  @ValueSource(booleans = {true, false})
  @Tag("full")
  void aNodeIsReachedAtAPortThatIsPublishedUnderAnotherNumber(boolean told) throws IOException {
    List<Integer> ports = FreePorts.take(3);
    NetClient client = plain.createNetClient();
    await(plain.createNetServer().connectHandler(caller -> {
      caller.pause();
      client.connect(ports.get(1), HERE).onFailure(refused -> caller.close())
        .compose(called -> Future.join(caller.pipeTo(called), called.pipeTo(caller)));
    }).listen(ports.get(2), HERE));
    String published = HERE + ":" + ports.get(2);
    RaftClusterOptions options = new RaftClusterOptions().setHost(HERE).setPublicHost(HERE)
      .setPeers(Stream.of(HERE + ":" + ports.get(0), published).limit(told ? 1 : 2).toList());

    // The proxy closes connections until the second node runs, so the first node must not bootstrap on its own.
    Future<Vertx> first = nodes.starting(new RaftClusterOptions(options).setPort(ports.get(0)), new VertxOptions());
    Vertx second = nodes.start(options.setPort(ports.get(1)).setPublicPort(told ? ports.get(2) : 0));

    talk(await(first), second, published);
  }

  @Test
  void onlyNodesWithATrustedCertificateJoin() throws Exception {
    TestKeys keys = TestKeys.in(folder);
    RaftClusterOptions options = loopback(2);
    Vertx first = nodes.start(options.setSecurity(keys.options("elsewhere").setVerifyHosts(false)));
    refused(options.setSecurity(keys.options("server")), "No subject alternative names");
    refused(options.setSecurity(keys.options("stranger").setVerifyHosts(false)), "TLS");
    Vertx alone = nodes.start(options.setSecurity(new SecurityOptions()));
    assertEquals(1, log.with("check that all nodes use TLS or none").size());
    await(alone.close());
    talk(first, nodes.start(options.setSecurity(keys.options("elsewhere").setVerifyHosts(false))),
      HERE + ":" + (options.getPort() + 1));
  }

  @Test
  void aNodeWithTlsDoesNotStartWithAnUnderscoreInAHostName() throws Exception {
    RaftClusterOptions options = loopback(1).setHost(HERE).setSecurity(TestKeys.in(folder).options("server"));
    for (RaftClusterOptions wrong : List.of(new RaftClusterOptions(options).setPublicHost("shop_a.invalid"),
      new RaftClusterOptions(options).setPeers(List.of("shop_a.invalid:" + options.getPort())))) {
      String message = failure(nodes.starting(wrong, new VertxOptions().setAddressResolverOptions(
        new AddressResolverOptions().setHostsValue(Buffer.buffer(HERE + " shop_a.invalid")))));
      assertTrue(message.contains("'shop_a.invalid' contains an underscore"), message);
    }
  }

  @Test
  void aProtectedNodeDoesNotJoinAnOpenCluster() throws Exception {
    RaftClusterOptions options = loopback(2);
    nodes.start(options);
    refused(options.setSecurity(TestKeys.in(folder).options("server")), "TLS");
    refused(options.setSecurity(secret("right")), "denies access (status 401)");
  }

  @Test
  @Tag("full")
  void aNodeThatStaysAloneSaysOnceWhatIsWrongWithEachPeer() throws IOException {
    RaftClusterOptions options = loopback(2);
    nodes.start(options.setClusterName("shop"));
    int web = await(plain.createHttpServer().requestHandler(request -> request.response().setStatusCode(404).end())
      .listen(0, HERE)).actualPort();
    int own = options.getPort() + 1;
    await(nodes.starting(options.setClusterName("shpo").setPort(own).setNodeTimeout(1000).setSecurity(secret("right"))
      .setOnLostMajority(OnLostMajority.CONTINUE)
      .setPeers(List.of(HERE + ":" + (own - 1), HERE + ":" + own, HERE + ":" + web, "typo:7700")), withDns()));
    for (String warning : List.of("the node at " + HERE + ":" + (own - 1) + " is ignored: its option 'clusterName'",
      "the server at " + HERE + ":" + web + " is not a cluster manager", "DNS cannot resolve the host of typo:7700")) {
      until(warning, () -> !log.with("WARNING cluster manager: " + warning).isEmpty());
      assertEquals(1, log.with(warning).size());
    }
    refused(options, "cannot listen on 0.0.0.0:" + own);
  }

  @Test
  void aFileOfOptionsThatCannotBeUsedIsNamed() throws IOException {
    Path file = folder.resolve("cluster.json");
    System.setProperty("rafty.cluster.config", file.toString());
    try {
      assertTrue(failure(Vertx.builder().buildClustered()).startsWith("the options in " + file + " cannot be used: "));
      Files.writeString(file, "{\"dsn\": \"app\"}");
      assertTrue(failure(Vertx.builder().buildClustered()).contains(file + " cannot be used: unknown option 'dsn'"));
    } finally {
      System.clearProperty("rafty.cluster.config");
    }
  }

  private static void talk(Vertx first, Vertx second, String addressOfSecond) {
    await(second.eventBus().consumer("echo", message -> message.reply(message.body())).completion());
    assertEquals("hello", await(first.eventBus().request("echo", "hello")).body());
    assertEquals(List.of(addressOfSecond), overview(first).nodes().stream().filter(node -> node.registrations() == 1)
      .map(ClusterOverview.Node::address).toList());
  }

  private int relayed(int relay, int target, String contentType) {
    return await(http.request(HttpMethod.GET, relay, HERE, "/presence?of=" + HERE + ":" + target)
      .compose(get -> get.putHeader("Content-Type", contentType).send())).statusCode();
  }

  private void refused(RaftClusterOptions options, String why) {
    refused(options, new VertxOptions(), why);
  }

  /** On a slow machine the time may be over before the reason is known: then the node gets more. */
  private void refused(RaftClusterOptions options, VertxOptions ofVertx, String why) {
    String message = "";
    for (long millis = 100; millis < 30_000 && !message.contains(why); millis *= 2) {
      message = failure(nodes.starting(new RaftClusterOptions(options).setJoinTimeout(millis), ofVertx));
    }
    assertTrue(message.contains(why), message);
  }

  private static String failure(Future<Vertx> start) {
    return assertThrows(Exception.class, start::await).getMessage();
  }

  private SecurityOptions secret(String word) throws IOException {
    return new SecurityOptions()
      .setSecretPath(Files.writeString(Files.createTempFile(folder, "secret", ""), word.repeat(8)).toString());
  }

  /** Resolves as in a pod. The only name is {@code app.shop.svc}, with these last bytes of loopback addresses. */
  private VertxOptions withDns(int... hosts) {
    DatagramSocket server = plain.createDatagramSocket();
    server.handler(packet -> server.send(records(packet.data(), hosts), packet.sender().port(), HERE));
    return new VertxOptions().setAddressResolverOptions(new AddressResolverOptions().setNdots(5)
      .setSearchDomains(List.of("other.svc", "shop.svc"))
      .addServer(HERE + ":" + await(server.listen(0, HERE)).localAddress().port()));
  }

  private static Buffer records(Buffer question, int... hosts) {
    String text = question.toString(StandardCharsets.ISO_8859_1);
    int type = text.indexOf(0, DNS_HEADER) + 1;
    boolean known = text.startsWith(SERVICE, DNS_HEADER);
    int count = known && question.getShort(type) == 1 ? hosts.length : 0;
    Buffer answer = question.getBuffer(0, type + 4).setUnsignedShort(2, known ? 0x8180 : 0x8183)
      .setUnsignedShort(6, count).setInt(8, 0);
    // the name in the question, type A, class IN, 30 seconds, and four bytes that begin with 127.0.0
    IntStream.of(hosts).limit(count).forEach(host ->
      answer.appendBytes(HexFormat.of().parseHex("c00c000100010000001e00047f0000")).appendByte((byte) host));
    return answer;
  }
}
