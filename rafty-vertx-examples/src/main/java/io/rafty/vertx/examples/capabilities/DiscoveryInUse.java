package io.rafty.vertx.examples.capabilities;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.http.DnsPeersProvider;
import io.vertx.core.Vertx;
import io.vertx.core.dns.DnsClientOptions;

/** Servers that find others by DNS or in a file, and not by a list in their options. */
final class DiscoveryInUse {

  private DiscoveryInUse() {
  }

  static RaftVerticle byName(Vertx vertx, RaftOptions options, StateMachine machine, String service, int port,
                             DnsClientOptions nameServer) {
    // tag::dns[]
    return RaftVerticle.create(options, machine)
      .peers(DnsPeersProvider.create(vertx, options, service, port, nameServer)); // "rafty.example.org", 8080
    // end::dns[]
  }

  static RaftVerticle byFile(Vertx vertx, RaftOptions options, StateMachine machine, String path) {
    return RaftVerticle.create(options, machine).peers(new FilePeers(vertx, options, path));
  }
}
