/** Locks, elections, counters, maps and services that the cluster keeps. */
// javac warns about the module to which the internal package is exported, because that module is compiled later
@SuppressWarnings("module")
module io.rafty.vertx.shared {
  requires transitive io.rafty.vertx.core;
  requires static io.vertx.codegen.api;
  requires static org.jspecify;

  exports io.rafty.vertx.shared;

  exports io.rafty.vertx.shared.internal.jobs to io.rafty.vertx.cluster;
}
