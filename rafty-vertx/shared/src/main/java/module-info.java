/** Locks, elections, counters, maps and services that the cluster keeps. */
module io.rafty.vertx.shared {
  requires transitive io.rafty.vertx;
  requires static io.vertx.codegen.api;
  requires static org.jspecify;

  exports io.rafty.vertx.shared;
}
