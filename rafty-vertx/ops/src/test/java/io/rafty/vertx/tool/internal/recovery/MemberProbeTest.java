package io.rafty.vertx.tool.internal.recovery;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelException;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.tool.Folders;
import io.rafty.vertx.tool.Program;
import io.rafty.vertx.tool.Rafty;
import io.rafty.vertx.tool.Servers;
import io.rafty.vertx.tool.internal.folder.AuditLog;
import io.rafty.vertx.tool.internal.folder.DataFolder;
import io.rafty.vertx.tool.internal.remote.Credentials;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PfxOptions;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.ConnectException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code rafty recover} by mistake: only one server is cut off, and the others work. */
class MemberProbeTest {

  /** What a server answers after its disk has failed: the process is up, and its node never runs again. */
  private static final String STOPPED = "{\"running\":false,\"note\":\"failed: no space left\"}";

  @TempDir
  private Path temp;

  private static Program recover(Path folder, Object... more) {
    String name = Program.run("recover", folder, "--dry-run", "--offline").ends(ExitCode.OK).out().trim();
    Object[] args = new Object[more.length + 7];
    System.arraycopy(new Object[] {"recover", folder, "--survivors", name, "--accept-data-loss", "--reason", "panic"},
      0, args, 0, 7);
    System.arraycopy(more, 0, args, 7, more.length);
    return Program.run(args);
  }

  @Test
  void recoveryIsRefusedWhileTheOthersAreAMajority() throws IOException {
    try (Servers servers = new Servers(temp, "1", "2", "3")) {
      servers.startTogether("1", "2", "3");
      servers.awaitVoters(3);
      servers.stop("1");
      Path folder = servers.data("1");
      byte[] hard = Files.readAllBytes(folder.resolve("hard-state"));
      for (Program refused : new Program[] {recover(folder), recover(folder, "--dry-run"),
        Program.run("recover", folder, "--dry-run")}) {
        refused.ends(ExitCode.REFUSED);
        assertTrue(refused.err().contains("2 of 3 servers respond: there is nothing to recover"), refused::toString);
        assertTrue(refused.err().contains("keep its folder"), "another program may have answered: " + refused);
      }
      assertArrayEquals(hard, Files.readAllBytes(folder.resolve("hard-state")), "something was changed");
      assertFalse(Files.exists(folder.resolve(AuditLog.NAME)));
      servers.start("1", List.of());
      servers.put("1", 10);
      servers.stop("1");
      recover(folder, "--offline").ends(ExitCode.OK);
    }
  }

  @Test
  @Tag("full")
  void aMinorityThatAnswersIsNamed() throws IOException {
    try (Servers servers = new Servers(temp, "1", "2", "3")) {
      servers.startTogether("1", "2", "3");
      servers.awaitVoters(3);
      servers.stop("1");
      servers.stop("3");
      Program warned = recover(servers.data("1"), "--dry-run").ends(ExitCode.OK);
      String running = "still running, and are a majority with this server: 2 (" + servers.address("2") + ")";
      assertTrue(warned.err().contains(running), warned::toString);
      assertFalse(warned.err().contains("3 ("), warned::toString);
      Program refused = recover(servers.data("1")).ends(ExitCode.REFUSED);
      assertTrue(refused.err().contains(running), refused::toString);
      assertFalse(Files.exists(servers.data("1").resolve(AuditLog.NAME)), "something was changed");
      recover(servers.data("1"), "--offline").ends(ExitCode.OK);
    }
  }

  /** An application that has this module on its class path need not have the optional web client. */
  @Test
  @Tag("full")
  void membersThatCannotBeAskedAreUnknownAndPreventTheRecovery() throws IOException, InterruptedException {
    try (Servers servers = new Servers(temp, "1", "2", "3")) {
      servers.startTogether("1", "2", "3");
      servers.awaitVoters(3);
      servers.stopAll();
      String folder = servers.data("1").toString();
      String name = Program.run("recover", folder, "--dry-run", "--offline").ends(ExitCode.OK).out().trim();
      String jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(jar -> !jar.contains("vertx-web-client")).collect(Collectors.joining(File.pathSeparator));
      Process tool = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-cp", jars, Rafty.class.getName(), "recover", folder, "--survivors", name,
        "--accept-data-loss", "--reason", "panic").redirectErrorStream(true).start();
      String said = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

      assertEquals(ExitCode.REFUSED.number(), tool.waitFor(), said);
      assertTrue(said.contains("it is unknown whether these members are running"), said);
      assertTrue(said.contains("3 (" + servers.address("3") + "): this program lacks a library"), said);
      assertFalse(said.contains("servers respond"), said);
      assertFalse(Files.exists(servers.data("1").resolve(AuditLog.NAME)), "something was changed");
    }
  }

  @Test
  void aFailureOfThisProcessDoesNotShowThatAMemberIsDown() {
    assertTrue(MemberProbe.isLocal(new ChannelException(new SocketException("Too many open files"))));
    assertTrue(MemberProbe.isLocal(new IllegalStateException(new OutOfMemoryError())));
    assertFalse(MemberProbe.isLocal(new ConnectException()));
  }

  /** Something that answers in the place of a server. */
  private static HttpServer answer(Servers servers, String id, String status) {
    return await(servers.vertx().createHttpServer().requestHandler(request -> request.response().end(status))
      .listen(Integer.parseInt(servers.address(id).split(":")[1]), "127.0.0.1"));
  }

  @Test
  @Tag("full")
  void aMemberWhoseNodeHasFailedIsNamedAndPreventsTheRecoveryUntilItsProcessIsStopped() throws IOException {
    try (Servers servers = new Servers(temp, "1", "2", "3")) {
      servers.startTogether("1", "2", "3");
      servers.awaitVoters(3);
      servers.stopAll();
      HttpServer failed = answer(servers, "2", STOPPED);
      Program refused = recover(servers.data("1")).ends(ExitCode.REFUSED);
      assertTrue(refused.err().contains("node has stopped: 2 (" + servers.address("2") + "). Restart each one"),
        refused::toString);
      await(failed.close());
      recover(servers.data("1")).ends(ExitCode.OK);
    }
  }

  @Test
  @Tag("full")
  void aMemberThatFreezesInTheMiddleOfItsAnswerIsPresent() throws IOException {
    try (Servers servers = new Servers(temp, "1", "2", "3")) {
      servers.startTogether("1", "2", "3");
      servers.awaitVoters(3);
      servers.stopAll();
      await(servers.vertx().createHttpServer().requestHandler(request -> request.response().setChunked(true).write("{"))
        .listen(Integer.parseInt(servers.address("2").split(":")[1]), "127.0.0.1"));
      Program refused = recover(servers.data("1")).ends(ExitCode.REFUSED);
      assertTrue(refused.err().contains("still running"), refused::toString);
    }
  }

  /** Leaves a folder as if the command had been killed between its two writes. */
  private static void beginRecovery(Path folder) throws IOException {
    StringWriter out = new StringWriter();
    ToolContext context = Program.surroundings(out, out, false, 1);
    FolderReport report = DataFolder.of(folder, Optional.empty()).verify(context, false);
    RecoveryPlan plan = RecoveryPlan.of(report, List.of(RecoveryPlan.name(report)), false, false, "newcluster");
    Disk disk = FolderDisk.of(folder);
    Log log = FileLog.create(disk, Folders.SEGMENT_BYTES);
    Folders.now(log.open());
    new AuditLog(disk).begin(context, "fire", plan.toJson(""));
    Folders.now(log.append(plan.hardState(), List.of()));
    Folders.now(log.close());
  }

  /** The server does nothing until the recovery is complete. Meanwhile, a supervisor has started the others again. */
  @Test
  @Tag("full")
  void anInterruptedRecoveryIsCompletedUnlessTheOthersAreAMajority() throws IOException {
    try (Servers servers = new Servers(temp, "1", "2", "3")) {
      servers.startTogether("1", "2", "3");
      servers.awaitVoters(3);
      servers.stopAll();
      beginRecovery(servers.data("1"));
      servers.startTogether("2", "3");
      Program refused = recover(servers.data("1")).ends(ExitCode.REFUSED);
      assertTrue(refused.err().contains("has begun: move its folder aside"), refused::toString);
      servers.stopAll();
      answer(servers, "2", "{\"running\":true,\"term\":1,\"lastIndex\":1}");
      Program done = recover(servers.data("1")).ends(ExitCode.OK);
      assertTrue(done.err().contains("Stop these members, which are still running: 2 ("), done::toString);
    }
  }

  private PfxOptions certificate() throws IOException, InterruptedException {
    Path store = temp.resolve("member.p12");
    Process made = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
      "-genkeypair", "-alias", "member", "-keyalg", "EC", "-dname", "CN=elsewhere", "-storetype", "PKCS12", "-keystore",
      store.toString(), "-storepass", "only-for-tests").start();
    assertEquals(0, made.waitFor());
    return new PfxOptions().setPath(store.toString()).setPassword("only-for-tests");
  }

  private static String httpServer(Vertx vertx, HttpServerOptions options, int status, String body) {
    return "127.0.0.1:" + await(vertx.createHttpServer(options).requestHandler(request -> request.response()
      .setStatusCode(status).end(body)).listen(0, "127.0.0.1")).actualPort();
  }

  private static String tcpServer(Vertx vertx, Handler<NetSocket> handler) {
    return "127.0.0.1:" + await(vertx.createNetServer().connectHandler(handler).listen(0, "127.0.0.1")).actualPort();
  }

  @Test
  @Tag("full")
  void aMemberThatAnswersIsPresentUnlessItIsClearlyAnotherServer() throws Exception {
    Vertx vertx = Vertx.vertx();
    HttpServerOptions open = new HttpServerOptions();
    PfxOptions certificate = certificate();
    HttpServerOptions tls = new HttpServerOptions().setSsl(true).setKeyCertOptions(certificate);
    HttpServerOptions mutual = new HttpServerOptions(tls).setClientAuth(ClientAuth.REQUIRED)
      .setTrustOptions(certificate);
    Map<String, String> members = new TreeMap<>();
    members.put("itself", httpServer(vertx, open, 200, ""));
    members.put("present", httpServer(vertx, open, 200, "{\"id\":\"present\",\"clusterId\":\"c\"}"));
    members.put("present-guarded", httpServer(vertx, open, 401, "who are you?"));
    members.put("present-tls", httpServer(vertx, tls, 200, "{\"id\":\"present-tls\",\"clusterId\":\"c\"}"));
    members.put("present-mutual", httpServer(vertx, mutual, 200, ""));
    members.put("present-busy", httpServer(vertx, open, 503, "{\"error\":\"OVERLOADED\"}"));
    members.put("present-alert", tcpServer(vertx, socket -> socket.handler(hello -> socket.end(
      Buffer.buffer(new byte[] {0x15, 3, 3, 0, 2, 2, 40})))));
    members.put("present-starting", httpServer(vertx, open, 200, "{\"running\":false,\"note\":\"not started\"}"));
    members.put("stopped", httpServer(vertx, open, 200, STOPPED));
    members.put("other-cluster", httpServer(vertx, open, 200, "{\"id\":\"other-cluster\",\"clusterId\":\"d\"}"));
    members.put("other-server", httpServer(vertx, tls, 200, "{\"id\":\"x\",\"clusterId\":\"c\"}"));
    members.put("without-group", httpServer(vertx, open, 404, "{\"error\":\"NO_SUCH_GROUP\"}"));
    members.put("gateway", httpServer(vertx, open, 502, "<html>Bad Gateway</html>"));
    members.put("closing", tcpServer(vertx, NetSocket::close));
    members.put("silent", tcpServer(vertx, socket -> { }));
    members.put("refused", "127.0.0.1:" + FreePorts.take(1).get(0));
    members.put("unknown", "no-such-host.invalid:8080");
    members.put("odd", "no address at all");
    Configuration all = new Configuration("c", members.entrySet().stream()
      .map(member -> new Member(member.getKey(), member.getValue(), MemberRole.VOTER)).toList());
    MemberProbe.Present others = new MemberProbe(all, new Credentials()).others("itself");
    assertEquals(List.of("present", "present-alert", "present-busy", "present-guarded", "present-mutual",
      "present-starting", "present-tls"), others.running().stream().map(Member::id).toList());
    assertEquals(List.of("stopped"), others.stopped().stream().map(Member::id).toList());
    await(vertx.close());
  }

  /** All disks were full, for example: a restart brings everything back. */
  @Test
  @Tag("full")
  void recoveryIsRefusedIfTheOthersOnlyNeedARestart() throws IOException {
    try (Servers servers = new Servers(temp, "1", "2", "3")) {
      servers.startTogether("1", "2", "3");
      servers.awaitVoters(3);
      servers.stopAll();
      answer(servers, "2", STOPPED);
      answer(servers, "3", STOPPED);
      recover(servers.data("1")).ends(ExitCode.REFUSED);
    }
  }

  /** Server 2 was taken for lost when the recovery began. It has commands that server 1 has not. */
  @Test
  @Tag("full")
  void anInterruptedRecoveryIsNotCompletedWithoutARunningMemberThatHasMore() throws IOException {
    try (Servers servers = new Servers(temp, "1", "2", "3")) {
      servers.startTogether("1", "2", "3");
      servers.awaitVoters(3);
      servers.stop("1");
      servers.put("2", 10);
      servers.stopAll();
      beginRecovery(servers.data("1"));
      servers.startTogether("2", "3");
      servers.stop("3");
      Program refused = recover(servers.data("1")).ends(ExitCode.REFUSED);
      assertTrue(refused.err().contains("lacks: 2 (" + servers.address("2") + ")"), refused::toString);
      servers.stop("2");
      recover(servers.data("2")).ends(ExitCode.OK);
    }
  }

  /** It asks for a secret, for example, so it is unknown where its log ends. */
  @Test
  @Tag("full")
  void anInterruptedRecoveryWaitsUntilAMemberThatDoesNotShowItsLogIsStopped() throws IOException {
    try (Servers servers = new Servers(temp, "1", "2", "3")) {
      servers.startTogether("1", "2", "3");
      servers.awaitVoters(3);
      servers.stopAll();
      beginRecovery(servers.data("1"));
      HttpServer guarded = answer(servers, "2", "who are you?");
      Program refused = recover(servers.data("1")).ends(ExitCode.REFUSED);
      assertTrue(refused.err().contains("lacks: 2 (" + servers.address("2") + ")"), refused::toString);
      await(guarded.close());
      recover(servers.data("1")).ends(ExitCode.OK);
    }
  }
}
