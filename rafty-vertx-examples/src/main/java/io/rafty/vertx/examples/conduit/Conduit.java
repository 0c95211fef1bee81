package io.rafty.vertx.examples.conduit;

import io.rafty.vertx.RaftEnvironment;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.health.RaftMonitoring;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.input.Settings;
import io.rafty.vertx.page.ClusterPage;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.time.Clock;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs one server. {@link RaftEnvironment} lists its variables, and all servers share {@code CONDUIT_SECRET}. */
public final class Conduit {

  private Conduit() {
  }

  public static void main(String[] args) {
    Vertx vertx = Vertx.vertx();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().timeout(30, TimeUnit.SECONDS).await()));
    try {
      start(vertx, System.getenv(), Passwords.ROUNDS).ended().await();
    } catch (Throwable failure) {
      System.err.println(failure.getMessage());
      System.exit(1); // on an event loop, this would deadlock the shutdown hook
    }
  }

  /** Blocks until the server listens. The API has its own port, because the node's routes must not be public. */
  static RaftNode start(Vertx vertx, Map<String, String> variables, int hashRounds) {
    RaftEnvironment environment = RaftEnvironment.of(variables);
    environment.warnings().forEach(System.err::println);
    int webPort = environment.webPort();
    Signer signer = new Signer(Settings.of(variables).exact("CONDUIT_SECRET").orElse(""));

    Router web = Router.router(vertx);
    RaftVerticle raft = RaftVerticle.create(environment.options(), Blog.SERVICE.newMachine())
      .routes((operators, node) -> {
        RaftMonitoring.mount(vertx, node, web, operators);
        ClusterPage.create(vertx, node).operators(any -> true).mount(operators, "/cluster");
        Routes.page(operators, "/").handler(http -> http.redirect("cluster/"));
      });
    vertx.deployVerticle(raft).await();

    ServiceNode<Void> blog = Blog.SERVICE.on(raft.node()).withErrorBody(ErrorBodies::of);
    new Api(blog, new Tokens(signer, Clock.systemUTC()), new Passwords(vertx, signer, hashRounds)).mount(web);
    vertx.createHttpServer().requestHandler(web).listen(webPort).await();
    return raft.node();
  }
}
