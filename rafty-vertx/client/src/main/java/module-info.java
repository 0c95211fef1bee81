/** Commands and reads for applications outside of the cluster. */
module io.rafty.vertx.client {
  requires transitive io.rafty.vertx;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires static io.vertx.codegen.api;
  requires static org.jspecify;

  exports io.rafty.vertx.client;
}
