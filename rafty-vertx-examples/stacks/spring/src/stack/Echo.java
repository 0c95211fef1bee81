package stack;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A server in Spring Boot. The system properties {@code port} and {@code peers} are those of Raft. */
@SpringBootApplication
@RestController
public class Echo {

  private final Vertx vertx = Vertx.vertx();
  private final RaftVerticle raft = RaftVerticle.create(
    new RaftOptions().setNodeId(System.getProperty("port")).setPort(Integer.getInteger("port"))
      .setPeers(List.of(System.getProperty("peers").split(","))).setDataFolder("data/" + System.getProperty("port")),
    (index, command) -> Future.succeededFuture(command));

  public static void main(String[] args) {
    SpringApplication.run(Echo.class, args);
  }

  // tag::bean[]
  @PostConstruct
  void start() {
    vertx.deployVerticle(raft).await();
  }

  @PostMapping("/echo/{text}")
  CompletionStage<String> echo(@PathVariable("text") String text) {
    return raft.node().request(Buffer.buffer(text)).map(Buffer::toString).toCompletionStage();
  }

  @PreDestroy
  void stop() {
    vertx.close().await();
  }
  // end::bean[]
}
