package io.rafty.vertx.examples.web;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.input.Settings;
import io.rafty.vertx.input.WrittenJson;
import io.vertx.config.ConfigRetriever;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.file.FileSystemException;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;

/**
 * A web application with its own server. Its configuration has {@code http.port}, and the options of {@link
 * RaftOptions} in {@code raft}: the address is that of this server, with the path {@code /raft}.
 */
public final class WebApplication extends VerticleBase {

  private static final String CONFIG = "conf/config.json";

  // tag::verticle[]
  @Override
  public Future<?> start() {
    Router router = Router.router(vertx);
    router.get("/").handler(context -> Bodies.answerText(context, "Feature flags: see /flags\n"));
    RaftVerticle raft = RaftVerticle.create(new RaftOptions(config().getJsonObject("raft")), new Flags())
      .mountOn(router);

    // the server listens first, so that the others can reach this node as soon as it starts
    return vertx.createHttpServer().requestHandler(router).listen(config().getJsonObject("http").getInteger("port"))
      .compose(listening -> vertx.deployVerticle(raft))
      .onSuccess(id -> FlagRoutes.mount(router, raft.node()));
  }
  // end::verticle[]

  /** Reads {@code conf/config.json}, system properties and the environment, as vertx-config does. */
  static Future<JsonObject> configuration(Vertx vertx) {
    String path = Settings.of(System.getenv()).text("VERTX_CONFIG_PATH")
      .or(() -> Settings.of(System.getProperties()).text("vertx-config-path")).orElse(CONFIG);
    if (!path.endsWith(".json")) {
      return ConfigRetriever.create(vertx).getConfig().map(all -> WrittenJson.ofParsed(path, all));
    }
    // by default, vertx-config would ignore a file with a mistake, and a second field of one name
    return vertx.fileSystem().readFile(path).map(file -> WrittenJson.ofFile(path, file.getBytes()))
      .recover(failure -> failure instanceof FileSystemException ? Future.succeededFuture(new JsonObject())
        : Future.failedFuture(failure))
      .compose(checked -> ConfigRetriever.create(vertx).getConfig().map(all -> all.mergeIn(checked, true)));
  }

  public static void main(String[] args) {
    Vertx vertx = Vertx.vertx();
    configuration(vertx)
      .compose(config -> vertx.deployVerticle(new WebApplication(), new DeploymentOptions().setConfig(config)))
      .onFailure(failure -> {
        System.err.println(failure.getMessage());
        System.exit(1);
      });
  }
}
