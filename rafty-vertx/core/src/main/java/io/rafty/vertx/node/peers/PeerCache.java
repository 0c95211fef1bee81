package io.rafty.vertx.node.peers;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The connections to other servers, by address: opened when first needed, closed when unused for long. */
public final class PeerCache {

  private static final class Connection {

    private final Peer peer;
    private long lastUsed;

    private Connection(Peer peer) {
      this.peer = peer;
    }

    /** Closes the connection. Nothing depends on it any more, so failures are ignored. */
    private Future<Void> close() {
      return Guard.call(peer::close);
    }
  }

  private final PeersProvider provider;
  private final BiConsumer<String, String> failing;
  private final Map<String, Connection> connections = new TreeMap<>();
  private long nextCheck = Long.MIN_VALUE;

  /**
   * Creates an empty cache.
   *
   * @param failing called on any thread with an address and the reason why it cannot be reached, as in {@link
   *                Peer#onFailing}
   */
  public PeerCache(PeersProvider provider, BiConsumer<String, String> failing) {
    this.provider = provider;
    this.failing = failing;
  }

  PeersProvider provider() {
    return provider;
  }

  /** The peer at an address. Exceptions of the provider are passed on. */
  public Peer at(String address, long now) {
    Connection known = connections.get(address);
    Connection connection = known != null ? known : connections.computeIfAbsent(address, key -> {
      Connection made = new Connection(provider.connect(key));
      made.peer.onFailing(why -> failing.accept(key, why));
      return made;
    });
    connection.lastUsed = now;
    return connection.peer;
  }

  boolean isClosed(String address) {
    return !connections.containsKey(address);
  }

  /** Passes the hint on if there is a peer at this address. */
  void heardFrom(String address) {
    Optional.ofNullable(connections.get(address)).ifPresent(known -> Guard.run(known.peer::heardFrom));
  }

  /** Closes connections that were not used since {@code time}. */
  void closeUnusedSince(long time) {
    List<Connection> unused = connections.values().stream().filter(connection -> connection.lastUsed < time).toList();
    connections.values().removeAll(unused);
    unused.forEach(Connection::close);
  }

  /** Closes connections to servers that are not members, or no longer, once no call on them can be open. */
  void closeStrangers(long now, Configuration configuration, RaftOptions options) {
    if (now >= nextCheck) {
      nextCheck = now + options.getMaxElectionTimeout();
      long time = now - options.getRequestTimeout() - options.getMaxElectionTimeout();
      Map<String, Connection> unused = new TreeMap<>(connections);
      unused.values().removeIf(connection -> connection.lastUsed >= time);
      configuration.everybody().forEach(member -> unused.remove(member.address()));
      unused.keySet().forEach(address -> connections.remove(address).close());
    }
  }

  /** Closes all connections. */
  public Future<Void> close() {
    List<Future<Void>> closing = connections.values().stream().map(Connection::close).toList();
    connections.clear();
    return Future.join(closing).<Void>mapEmpty().otherwiseEmpty();
  }
}
