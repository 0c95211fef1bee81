/** A Raft node in a Vert.x application. */
// the modules that get the internal packages are compiled later
@SuppressWarnings("module")
module io.rafty.vertx.core {
  requires transitive io.vertx.core;
  requires transitive io.vertx.web;
  requires com.fasterxml.jackson.core;
  requires io.netty.buffer;
  requires io.netty.codec.dns;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.resolver;
  requires io.netty.transport;
  requires io.vertx.auth.common;
  requires io.vertx.core.logging;
  requires java.logging;
  requires java.management;
  requires static io.vertx.codegen.api;
  requires static org.jspecify;

  exports io.rafty.vertx;
  exports io.rafty.vertx.http;
  exports io.rafty.vertx.input;
  exports io.rafty.vertx.kv;
  exports io.rafty.vertx.log;
  exports io.rafty.vertx.message;
  exports io.rafty.vertx.spi;
  exports io.rafty.vertx.status;

  exports io.rafty.vertx.internal.health to io.rafty.vertx, io.rafty.vertx.ops;
  exports io.rafty.vertx.internal.health.conditions to io.rafty.vertx, io.rafty.vertx.shared, io.rafty.vertx.ops,
    io.rafty.vertx.testkit;
  exports io.rafty.vertx.internal.memory to io.rafty.vertx, io.rafty.vertx.shared, io.rafty.vertx.cluster;
  exports io.rafty.vertx.internal.node to io.rafty.vertx, io.rafty.vertx.client, io.rafty.vertx.shared,
    io.rafty.vertx.cluster, io.rafty.vertx.ops, io.rafty.vertx.testkit;
  exports io.rafty.vertx.internal.node.limits to io.rafty.vertx;
  exports io.rafty.vertx.internal.node.loop to io.rafty.vertx.shared, io.rafty.vertx.cluster, io.rafty.vertx.ops,
    io.rafty.vertx.testkit;
  exports io.rafty.vertx.internal.node.machine to io.rafty.vertx;
  exports io.rafty.vertx.internal.node.repair to io.rafty.vertx.cluster;
  exports io.rafty.vertx.internal.node.snapshots to io.rafty.vertx;
  exports io.rafty.vertx.internal.options to io.rafty.vertx.client, io.rafty.vertx.shared, io.rafty.vertx.cluster,
    io.rafty.vertx.ops;
  exports io.rafty.vertx.internal.protocol.raft to io.rafty.vertx.cluster, io.rafty.vertx.ops, io.rafty.vertx.testkit;
  exports io.rafty.vertx.internal.server to io.rafty.vertx.cluster, io.rafty.vertx.ops;
  exports io.rafty.vertx.internal.session to io.rafty.vertx.ops;
  exports io.rafty.vertx.internal.spi to io.rafty.vertx, io.rafty.vertx.client, io.rafty.vertx.shared,
    io.rafty.vertx.testkit;
  exports io.rafty.vertx.internal.storage to io.rafty.vertx.ops;
  exports io.rafty.vertx.internal.storage.journal to io.rafty.vertx.ops;
  exports io.rafty.vertx.internal.storage.snapshots to io.rafty.vertx.ops, io.rafty.vertx.testkit;
  exports io.rafty.vertx.internal.storage.verify to io.rafty.vertx.ops;
  exports io.rafty.vertx.internal.transport.exchange to io.rafty.vertx, io.rafty.vertx.client, io.rafty.vertx.ops;
  exports io.rafty.vertx.internal.transport.security to io.rafty.vertx.client, io.rafty.vertx.cluster,
    io.rafty.vertx.ops;
  exports io.rafty.vertx.internal.transport.wire to io.rafty.vertx.client, io.rafty.vertx.cluster, io.rafty.vertx.ops,
    io.rafty.vertx.testkit;
  exports io.rafty.vertx.internal.util to io.rafty.vertx, io.rafty.vertx.shared, io.rafty.vertx.cluster,
    io.rafty.vertx.ops;
}
