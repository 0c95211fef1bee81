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

  exports io.rafty.vertx.backup to io.rafty.vertx.ops, io.rafty.vertx.testkit;
  exports io.rafty.vertx.builtin to io.rafty.vertx, io.rafty.vertx.shared, io.rafty.vertx.cluster;
  exports io.rafty.vertx.conditions to io.rafty.vertx, io.rafty.vertx.shared, io.rafty.vertx.ops,
    io.rafty.vertx.testkit;
  exports io.rafty.vertx.http.access to io.rafty.vertx.cluster;
  exports io.rafty.vertx.http.events to io.rafty.vertx, io.rafty.vertx.ops;
  exports io.rafty.vertx.http.exchange to io.rafty.vertx, io.rafty.vertx.client;
  exports io.rafty.vertx.http.keys to io.rafty.vertx.client, io.rafty.vertx.ops;
  exports io.rafty.vertx.http.wire to io.rafty.vertx.client, io.rafty.vertx.cluster, io.rafty.vertx.ops,
    io.rafty.vertx.testkit;
  exports io.rafty.vertx.input.internal to io.rafty.vertx, io.rafty.vertx.ops;
  exports io.rafty.vertx.log.files to io.rafty.vertx.ops;
  exports io.rafty.vertx.log.journal to io.rafty.vertx.ops;
  exports io.rafty.vertx.log.snapshots to io.rafty.vertx.ops, io.rafty.vertx.testkit;
  exports io.rafty.vertx.log.verify to io.rafty.vertx.ops;
  exports io.rafty.vertx.memory to io.rafty.vertx, io.rafty.vertx.shared, io.rafty.vertx.cluster;
  exports io.rafty.vertx.node to io.rafty.vertx, io.rafty.vertx.client, io.rafty.vertx.shared, io.rafty.vertx.cluster,
    io.rafty.vertx.ops, io.rafty.vertx.testkit;
  exports io.rafty.vertx.node.commands to io.rafty.vertx;
  exports io.rafty.vertx.node.events to io.rafty.vertx;
  exports io.rafty.vertx.node.limits to io.rafty.vertx;
  exports io.rafty.vertx.node.loop to io.rafty.vertx.shared, io.rafty.vertx.cluster, io.rafty.vertx.ops,
    io.rafty.vertx.testkit;
  exports io.rafty.vertx.node.machine to io.rafty.vertx;
  exports io.rafty.vertx.node.repair to io.rafty.vertx.cluster;
  exports io.rafty.vertx.options to io.rafty.vertx.client, io.rafty.vertx.shared, io.rafty.vertx.cluster,
    io.rafty.vertx.ops;
  exports io.rafty.vertx.protocol to io.rafty.vertx;
  exports io.rafty.vertx.protocol.raft to io.rafty.vertx;
  exports io.rafty.vertx.quorum to io.rafty.vertx.cluster, io.rafty.vertx.ops, io.rafty.vertx.testkit;
  exports io.rafty.vertx.report to io.rafty.vertx, io.rafty.vertx.ops;
  exports io.rafty.vertx.safecalls to io.rafty.vertx, io.rafty.vertx.shared, io.rafty.vertx.cluster, io.rafty.vertx.ops;
  exports io.rafty.vertx.server to io.rafty.vertx.cluster, io.rafty.vertx.ops;
  exports io.rafty.vertx.session to io.rafty.vertx, io.rafty.vertx.ops;
  exports io.rafty.vertx.transaction to io.rafty.vertx, io.rafty.vertx.client, io.rafty.vertx.testkit;
}
