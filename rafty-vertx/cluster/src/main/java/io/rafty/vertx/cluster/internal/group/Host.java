package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.Printable;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.ConnectException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The machine and network of a node: real ones, or a simulator's. Addresses are {@code host:port}. Methods are called,
 * and Futures complete, on the thread of {@link #env()}.
 */
public interface Host {

  Env env();

  /** Milliseconds since 1970. Orders clusters by age, and their fencing tokens: see {@link TokenFloor}. */
  long wallClock();

  /** The port that this node listens on. */
  int port();

  /** Whether the host of an address is this machine. Never fails. */
  Future<Boolean> isLocal(String address);

  /** The addresses at which other nodes may be. */
  Future<List<String>> discover();

  /**
   * Asks the node at an address for its {@link RollCallResponse}.
   *
   * @return need not complete. Fails with {@link RejectedException} if a node is there, but denies access, and with
   *     {@link ConnectException} if the connection is refused
   */
  Future<RollCallResponse> ask(String address);

  /**
   * As {@link #ask}, but if the node there has this id, it may answer late.
   *
   * @return need not complete, but fails soon when that process ends. Fails with {@link ConnectException} if the
   *     connection is refused
   */
  Future<RollCallResponse> watch(String address, String nodeId);

  /** Has the node at {@code relay} {@link #ask} an address. The Future need not complete. */
  Future<RollCallResponse> askThrough(String relay, String address);

  /**
   * Creates a Raft node, and passes it the group's messages until it has ended.
   *
   * @param seeds the addresses of Raft nodes to contact first
   * @param wrap  receives each new connection with its address, and returns the connection for the node to use
   */
  RaftNode serve(String group, RaftOptions options, Storage storage, StateMachines machines,
                 Supplier<List<String>> seeds, BiFunction<String, Peer, Peer> wrap);

  /** Storage in {@link RaftClusterOptions#getDataFolder()}, not open yet. */
  Storage dataFolder();

  /** Reads the file {@link FolderGuard#RETIREMENT_FILE}; empty if the data folder has no such file. */
  Future<Optional<String>> readRetirement();

  /** Writes that file durably. */
  Future<Void> writeRetirement(String reason);

  /** Reads the markers in the data folder; empty if it has none. Fails if they cannot be read. */
  Future<Optional<SavedMarkers>> readMarkers();

  /** Replaces those markers atomically and durably. */
  Future<Void> writeMarkers(SavedMarkers markers);

  default void log(Env.Level level, String line) {
    log(env(), level, line);
  }

  /** For what is logged before there is a host. */
  static void log(Env env, Env.Level level, String line) {
    env.log(level, "cluster manager: " + Printable.of(Failures.shorten(line)), Optional.empty());
  }

  /** Succeeds when the work has ended, well or not, or when the time is over. */
  default Future<Void> atMost(long millis, Future<?> work) {
    Promise<Void> over = Promise.promise();
    Env.Timer timer = env().schedule(millis, over::tryComplete);
    work.onComplete(end -> {
      timer.cancel();
      over.tryComplete();
    });
    return over.future();
  }
}
