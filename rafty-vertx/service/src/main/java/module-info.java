/** Services: the data and the handlers of an application, replicated by the Raft library. */
// the modules that get the internal packages are compiled later
@SuppressWarnings("module")
module io.rafty.vertx {
  requires transitive io.rafty.vertx.core;
  requires com.fasterxml.jackson.core;
  requires io.netty.buffer;
  requires io.netty.common;
  requires static kotlin.reflect;
  requires static org.jspecify;

  exports io.rafty.vertx.service;

  exports io.rafty.vertx.service.internal.dump to io.rafty.vertx.ops;
  exports io.rafty.vertx.service.internal.loop to io.rafty.vertx.testkit;
}
