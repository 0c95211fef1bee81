package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.examples.Typist.Step;
import io.rafty.vertx.http.Security;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of the page about security work as they are written there. Two things differ for this test: the project
 * is already built, so that ./mvnw only starts the program, and the ports are others.
 */
@DisabledOnOs(OS.WINDOWS)
class SecurityPageTest {

  private static final String MAVEN = """
    #!/bin/bash
    for last; do :; done
    exec java io.rafty.vertx.examples.KeyValueExample ${last#-Dexec.args=}
    """;

  private final Vertx vertx = Vertx.vertx();

  @TempDir
  private Path folder;
  private Path home;

  @BeforeEach
  void open() throws IOException, InterruptedException {
    SecurityPage.assumeOpenssl();
    home = Files.createDirectory(folder.resolve("home"));
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  @Tag("full")
  void threeServersWithTheCertificatesReplicateAndRefuseOthers() throws IOException {
    assertTrue(Files.writeString(home.resolve("mvnw"), MAVEN).toFile().setExecutable(true));
    List<Integer> ports = FreePorts.take(3);
    SecurityPage.run(home, SecurityPage.steps("-keyout ca.key", "for server in", "--tls $PWD/a", "-X PUT -d hello",
      "echo 'not let in'").stream().map(step -> step.with("9001", "" + ports.get(0)).with("9002", "" + ports.get(1))
        .with("9003", "" + ports.get(2))).toList());
    assertEquals(List.of(), ProcessHandle.allProcesses().map(process -> process.info().commandLine().orElse(""))
      .filter(line -> line.contains(home.toString())).toList(), "all processes have ended");
  }

  @Test
  @Tag("trials")
  void serversReadTheKeyStores() throws Exception {
    SecurityPage.run(home, SecurityPage.steps("keytool"));
    SecurityOptions options = new SecurityOptions().setKeyPath(home.resolve("server.p12").toString())
      .setTrustPath(home.resolve("trust.p12").toString()).setStorePasswordPath(home.resolve("password").toString());
    assertTrue(Security.load(vertx, options).await().server(true).isPresent());
    var chain = java.security.KeyStore.getInstance(home.resolve("server.p12").toFile(),
      Files.readAllLines(home.resolve("password")).get(0).toCharArray()).getCertificateChain("server");
    assertEquals(2, chain.length, "signed by the trusted authority");
  }

  @Test
  @Tag("full")
  void theClientSecretIsAccepted() throws Exception {
    SecurityPage.run(home, SecurityPage.steps("> servers"));
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("1").setHost("localhost").setPort(0)
      .setDataFolder(folder.resolve("data").toString()).setSecurity(new SecurityOptions()
        .setSecretPath(home.resolve("servers").toString()).setClientSecretPath(home.resolve("clients").toString())),
      (index, command) -> Future.succeededFuture(Buffer.buffer(command + "!")));
    vertx.deployVerticle(server).await();
    String curl = SecurityPage.steps("Authorization: Bearer").get(0).commands()
      .replace("8080", "" + server.actualPort()).replace("curl ", "curl -sf --retry 20 ");
    SecurityPage.run(home, List.of(new Step("", false, curl + "; echo", "hello!\n"),
      new Step("", false, curl.replace("clients", "servers") + " || echo $?", "22\n")));
  }
}
