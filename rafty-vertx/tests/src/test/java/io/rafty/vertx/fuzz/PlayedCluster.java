package io.rafty.vertx.fuzz;

import io.rafty.vertx.Role;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Three servers and a client in one thread, under virtual time. Servers finish all work that they can do at once before
 * time passes. So a message without effect delays nothing, and {@link World#digest()} stays the same.
 */
final class PlayedCluster {

  static final List<String> IDS = List.of("a", "b", "c");

  private static final int REMEMBERED = 100;
  private static final long CLIENT_MICROS = 3_000;

  /** A leader's message, and its receiver. */
  record Heard(String to, AppendEntries message) {
  }

  private final World world;
  private final Deque<Runnable> atOnce = new ArrayDeque<>();
  private final Map<String, PlayedServer> servers = new TreeMap<>();
  private final List<Heard> heard = new ArrayList<>();
  private final List<String> acknowledged = new ArrayList<>();
  private UnaryOperator<Object> answers = UnaryOperator.identity();
  private Optional<AssertionError> failure = Optional.empty();
  private int written;
  private int said;
  private boolean clientStopped;

  /** A cluster with a leader and a client that writes. */
  PlayedCluster(long seed) {
    world = new World(seed);
    IDS.forEach(id -> servers.put(id, new PlayedServer(this, id)));
    servers.values().forEach(PlayedServer::start);
    runUntil("a leader", () -> servers.values().stream().anyMatch(server ->
      server.node().state().role() == Role.LEADER));
    write();
  }

  World world() {
    return world;
  }

  PlayedServer server(String id) {
    return servers.get(id);
  }

  /** A recent message of a leader. */
  Heard heard(RandomGenerator random) {
    return heard.get(random.nextInt(heard.size()));
  }

  /** The commands that were acknowledged to the client. */
  List<String> acknowledged() {
    return acknowledged;
  }

  /** From now on, answers between servers are changed on their way. */
  void answers(UnaryOperator<Object> change) {
    answers = change;
  }

  void atOnce(Runnable task) {
    atOnce.add(task);
  }

  /** Executes all that the servers can do without time passing. */
  void settle() {
    while (!atOnce.isEmpty()) {
      atOnce.remove().run();
    }
    failure.ifPresent(found -> {
      throw found;
    });
  }

  void run(long micros) {
    long end = world.micros() + micros;
    settle();
    while (world.step(end)) {
      settle();
    }
  }

  void runUntil(String what, BooleanSupplier condition) {
    long end = world.micros() + 60_000_000;
    settle();
    while (!condition.getAsBoolean()) {
      if (!world.step(end)) {
        throw new AssertionError("not within a minute: " + what + "; " + this);
      }
      settle();
    }
  }

  private void write() {
    if (clientStopped) {
      return;
    }
    String command = "w" + written;
    servers.get(IDS.get(written++ % IDS.size())).node().request(Buffer.buffer(command))
      .onSuccess(done -> acknowledged.add(command));
    world.after(CLIENT_MICROS, this::write);
  }

  /** Stops the client. */
  void stopClient() {
    clientStopped = true;
  }

  void heard(PlayedServer to, Object message) {
    if (message instanceof AppendEntries append) {
      Heard now = new Heard(to.id(), append);
      if (heard.size() < REMEMBERED) {
        heard.add(now);
      } else {
        heard.set(said++ % REMEMBERED, now);
      }
    }
  }

  <A> Buffer answered(PeerRequestType<?, A> kind, A answer) {
    @SuppressWarnings("unchecked")
    A changed = (A) answers.apply(answer);
    return kind.answering().encode(changed);
  }

  /** No server may stop itself, whatever it receives. */
  void stopped(PlayedServer server, Throwable cause) {
    if (failure.isEmpty()) {
      failure = Optional.of(new AssertionError(server.id() + " has stopped itself: " + cause, cause));
    }
  }

  /**
   * Restarts a server, which must recover from its disks. First it asks the others for their cluster. It cannot tell a
   * wrong answer from a misconfigured peer, so these answers are not changed.
   */
  void restart(String id) {
    UnaryOperator<Object> changed = answers;
    answers = UnaryOperator.identity();
    Future<Void> started = servers.get(id).restart();
    runUntil(id + " is started again", started::isComplete);
    answers = changed;
    if (started.failed()) {
      throw new AssertionError(id + " does not start again: " + started.cause(), started.cause());
    }
  }

  @Override
  public String toString() {
    return servers.values().stream().map(server -> server.node().state().toString()).toList().toString();
  }
}
