package bookings;

import static bookings.Caller.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bookings.Bookings.Book;
import bookings.Bookings.Find;
import io.rafty.vertx.service.ServiceCall;
import io.rafty.vertx.service.ServiceNode;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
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
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestAttribute;
import org.springframework.web.bind.annotation.RestController;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@ActiveProfiles("test")
@Import({Caller.Users.class, StoppedNodeTest.StoppingController.class})
@DirtiesContext
class StoppedNodeTest {

  @TempDir
  static Path folder;

  @DynamicPropertySource
  static void dataFolder(DynamicPropertyRegistry properties) {
    properties.add("rafty.data-folder", folder::toString);
  }

  /** Stops the node in the middle of a request. */
  @RestController
  static class StoppingController {

    @Autowired
    private ServiceNode<Void> bookings;

    @PostMapping("/book-and-stop")
    Object bookAndStop(@RequestAttribute ServiceCall call) {
      long id = bookings.request(call, new Book("ann", "1", 1)).await().id();
      bookings.machine().node().stop().await();
      return bookings.read(new Find("ann", id)).await();
    }
  }

  @Test
  void probesAndStatusesFollowTheNode(@Value("${local.server.port}") int port) {
    Caller probe = new Caller(port, "");
    Caller ann = new Caller(port, "ann");
    await().atMost(Duration.ofMinutes(2)).until(() -> probe.get("/actuator/health/readiness").statusCode() == 200);
    assertThat(probe.get("/actuator/health/liveness").statusCode()).isEqualTo(200);
    assertThat(ann.get("/actuator/metrics/rafty.running").body()).contains("\"value\":1.0");

    HttpResponse<String> afterCommand = ann.post("/book-and-stop", "{}");
    HttpResponse<String> withoutCommand = ann.post("/bookings", "{'room':'2','nights':1}");

    assertThat(afterCommand.statusCode()).isEqualTo(504);
    assertThat(withoutCommand.statusCode()).isEqualTo(503);
    assertThat(withoutCommand.headers().firstValue("Retry-After")).isPresent();
    assertThat(json(withoutCommand).getString("reason"))
      .isEqualTo("the service is unavailable, and nothing was changed: retry later");
    assertThat(ann.get("/bookings/1/invoice").statusCode()).isEqualTo(503);
    for (String group : new String[] {"liveness", "readiness"}) {
      assertThat(probe.get("/actuator/health/" + group).body()).isEqualTo("{\"status\":\"DOWN\"}");
    }
  }
}
