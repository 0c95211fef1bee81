/** A cluster manager for Vert.x that needs no other software. */
module io.rafty.vertx.cluster {
  requires transitive io.rafty.vertx.shared;
  requires io.netty.common;
  requires io.netty.transport;
  requires static io.vertx.codegen.api;
  requires static org.jspecify;

  exports io.rafty.vertx.cluster;

  provides io.vertx.core.spi.VertxServiceProvider with io.rafty.vertx.cluster.internal.provider.ManagerProvider;
}
