package bookings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@ActiveProfiles("test")
@Import(Caller.Users.class)
@DirtiesContext
class PageAccessTest {

  private static final String SECRET = "made-up-secret-of-this-test-for-";

  @TempDir
  static Path folder;

  @DynamicPropertySource
  static void dataFolderAndSecrets(DynamicPropertyRegistry properties) throws IOException {
    for (String who : List.of("servers", "clients", "operators")) {
      Files.writeString(folder.resolve(who), SECRET + who);
    }
    properties.add("rafty.data-folder", folder.resolve("data")::toString);
    properties.add("rafty.security.secret-path", folder.resolve("servers")::toString);
    properties.add("rafty.security.client-secret-path", folder.resolve("clients")::toString);
    properties.add("rafty.security.operator-secret-path", folder.resolve("operators")::toString);
  }

  private static int pressSnapshot(int port, String user) {
    return new Caller(port, user).post("/cluster/snapshot", "{}", "X-Rafty", "cluster-page").statusCode();
  }

  @Test
  void onlyOperatorsPressTheButtons(@Value("${local.server.port}") int webPort, @Autowired RaftServer server) {
    await().atMost(Duration.ofMinutes(2)).until(() -> server.node().state().lastApplied() > 0);
    int raftPort = URI.create("//" + server.node().state().configuration().members().getFirst().address()).getPort();

    assertThat(new Caller(webPort, "ann").get("/cluster/").statusCode()).isEqualTo(404);
    assertThat(new Caller(raftPort, SECRET + "clients").get("/cluster/").body()).contains("Busiest handlers");
    assertThat(pressSnapshot(raftPort, "")).isEqualTo(401);
    assertThat(pressSnapshot(raftPort, "ann")).isEqualTo(401);
    assertThat(pressSnapshot(raftPort, SECRET + "clients")).isEqualTo(403);
    assertThat(pressSnapshot(raftPort, SECRET + "operators")).isEqualTo(200);
  }
}
