/** The command line, the cluster page, metrics and health checks. */
// Micrometer has no descriptor
@SuppressWarnings("requires-automatic")
module io.rafty.vertx.ops {
  requires transitive io.rafty.vertx;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.transport;
  requires static info.picocli;
  requires static io.rafty.vertx.cluster;
  requires static io.vertx.healthcheck;
  requires static io.vertx.web.client;
  requires static micrometer.core;
  requires static micrometer.registry.prometheus;
  requires static org.jspecify;

  exports io.rafty.vertx.health;
  exports io.rafty.vertx.metrics;
  exports io.rafty.vertx.page;
  exports io.rafty.vertx.tool;

  opens io.rafty.vertx.tool to info.picocli;
  opens io.rafty.vertx.tool.internal.backup to info.picocli;
  opens io.rafty.vertx.tool.internal.folder to info.picocli;
  opens io.rafty.vertx.tool.internal.recovery to info.picocli;
  opens io.rafty.vertx.tool.internal.remote to info.picocli;
  opens io.rafty.vertx.tool.internal.terminal to info.picocli;
}
