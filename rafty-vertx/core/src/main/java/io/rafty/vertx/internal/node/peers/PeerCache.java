package io.rafty.vertx.internal.node.peers;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.spi.BatchingPeer;
import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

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
      return ExceptionSafeCalls.call(peer::close);
    }
  }

  /** Sets a condition of the node, or ends it if the detail is empty. May be called from any thread. */
  public interface Reporter {
    void tell(HealthConditionKind kind, String address, String detail);
  }

  private final NodeContext context;
  private final PeersProvider provider;
  private final Reporter reporter;
  private final Map<String, Connection> connections = new TreeMap<>();
  private long nextCheck = Long.MIN_VALUE;
  private boolean customTransport;

  /** Creates an empty cache. */
  public PeerCache(NodeContext context, PeersProvider provider, Reporter reporter) {
    this.context = context;
    this.provider = provider;
    this.reporter = reporter;
  }

  PeersProvider provider() {
    return provider;
  }

  /** The peer at an address. If the provider cannot create it, its calls fail. */
  public Peer at(String address, long now) {
    Connection known = connections.get(address);
    Connection connection = known != null ? known
      : connections.computeIfAbsent(address, key -> new Connection(open(key)));
    connection.lastUsed = now;
    return connection.peer;
  }

  /** The peers of this library have their own timeouts, and report their own failures. */
  private Peer open(String address) {
    Optional<Peer> first = ExceptionSafeCalls.value(() -> Optional.of(connect(address)), Optional.empty());
    if (first.isPresent() && first.get() instanceof BuiltInMarker) {
      return first.get();
    }
    customTransport |= first.isPresent();
    return new TimeLimitedPeer(context, first, () -> {
      // the closed peer can no longer withdraw its reason
      reporter.tell(HealthConditionKind.CONNECTION_FAILING, address, "");
      return connect(address);
    }, new PeerFailureReporter(context, address, detail -> reporter.tell(HealthConditionKind.PEER_FAILING, address,
      detail)));
  }

  private Peer connect(String address) {
    Peer peer = Objects.requireNonNull(provider.connect(address), "PeersProvider.connect() has returned null");
    ExceptionSafeCalls.run(() -> peer.onFailing(why -> reporter.tell(HealthConditionKind.CONNECTION_FAILING,
      address, why)));
    return peer;
  }

  /** True if the node has used a peer of the application. */
  boolean hasCustomTransport() {
    return customTransport;
  }

  private void closeSilent(long now) {
    for (Connection connection : List.copyOf(connections.values())) {
      if (connection.peer instanceof TimeLimitedPeer watched) {
        watched.tick(now);
      }
    }
  }

  /** True if the peer at an address is a {@link BatchingPeer} whose server is known to read batches. */
  boolean readsBatches(String address) {
    Connection known = connections.get(address);
    return known != null && known.peer instanceof BatchingPeer peer && peer.readsBatches();
  }

  boolean isClosed(String address) {
    return !connections.containsKey(address);
  }

  /** Passes the hint on if there is a peer at this address. */
  void heardFrom(String address) {
    Optional.ofNullable(connections.get(address)).ifPresent(known -> ExceptionSafeCalls.run(known.peer::heardFrom));
  }

  /** Closes connections that were not used since {@code time}. */
  void closeUnusedSince(long time) {
    List<Connection> unused = connections.values().stream().filter(connection -> connection.lastUsed < time).toList();
    connections.values().removeAll(unused);
    unused.forEach(Connection::close);
  }

  /**
   * Closes peers of the application that are silent. Closes connections to servers that are not members, or no longer,
   * once no call on them can be open.
   */
  void tick(long now, Configuration configuration, RaftOptions options) {
    if (now >= nextCheck) {
      nextCheck = now + options.getMaxElectionTimeout();
      closeSilent(now);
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
