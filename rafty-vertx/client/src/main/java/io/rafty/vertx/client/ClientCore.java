package io.rafty.vertx.client;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.client.AttemptResult.Answered;
import io.rafty.vertx.client.AttemptResult.Failed;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The calls of a client, and what it knows about the servers. Runs on the thread of the client. */
final class ClientCore {

  private final RaftClientOptions options;
  private final Env env;
  private final Transport transport;
  private final Backoff backoff;
  private final ServerList servers;
  private final KnownCluster cluster;
  private final String id;
  /** By state machine, because the commands for different state machines do not wait for each other. */
  private final Map<String, ClientSession> sessions = new HashMap<>();
  private final Chain<Call> open = new Chain<>();
  /** The one timer for the timeouts of all calls. Most calls end in time, so it is not moved for each. */
  private Env.Timer alarm = () -> { };
  private long alarmAt = Long.MAX_VALUE;
  private Optional<Transport.Attempt> refreshing = Optional.empty();
  private Env.Timer refreshTimer = () -> { };
  private long refreshed = Long.MIN_VALUE / 2;
  /** When a server has last named a leader. One that knows none may have missed a change of members. */
  private long confirmed = Long.MIN_VALUE / 2;
  /** The servers to ask next, until one of them names a leader. */
  private final Deque<Server> unasked = new ArrayDeque<>();
  private Optional<Env.Timer> following = Optional.empty();
  private boolean closed;

  /**
   * Creates the core of a client.
   *
   * @param secret a source of randomness for the names of sessions, which no other client may guess
   */
  ClientCore(RaftClientOptions options, Env env, RandomGenerator secret, Transport transport) {
    this.options = options;
    this.env = env;
    this.transport = transport;
    this.backoff = new Backoff(options.getInitialBackoff(), options.getMaxBackoff());
    this.servers = new ServerList(options.getServers().stream().map(server -> address(server, options.getGroup()))
      .toList(), options.isDiscovery(), backoff, env.random().nextInt());
    this.cluster = new KnownCluster(options.getClusterId(), options.getRefreshInterval());
    this.id = Long.toUnsignedString(secret.nextLong(), Character.MAX_RADIX)
      + Long.toUnsignedString(secret.nextLong(), Character.MAX_RADIX) + "-";
  }

  private static PeerAddress address(String server, String group) {
    PeerAddress address = PeerAddress.parse(server);
    return new PeerAddress(address.host(), address.port(), address.path() + GroupName.path(group));
  }

  /** Begins a call. */
  void begin(ClientRequest message, long timeout, Consumer<Future<Buffer>> then) {
    if (closed) {
      then.accept(Future.failedFuture(new RejectedException(Reason.STOPPED, "the client is closed")));
      return;
    }
    long now = now();
    if (following.isEmpty() && servers.discovers()) {
      followIn(options.getRefreshInterval());
    }
    boolean known = cluster.isFresh(message.isCommand(), now);
    if (!known || due(servers.learned() ? options.getRefreshInterval() : options.getMaxBackoff(), now)) {
      ask();
    }
    new Call(this, message, now, timeout, then).begin(!known && refreshing.isPresent(), now);
  }

  /** Adds a call to those in progress, until it leaves its place. */
  Chain.Place<Call> enter(Call call) {
    return open.add(call);
  }

  /** A call has ended, and its caller had the chance to begin another. */
  void ended() {
    if (open.isEmpty()) {
      alarm.cancel();
      alarmAt = Long.MAX_VALUE;
    }
  }

  /** Makes sure that the timeouts of all calls are checked at that time or earlier. */
  void wakeAt(long time) {
    if (time < alarmAt) {
      alarm.cancel();
      alarmAt = time;
      alarm = schedule(Math.max(0, time - now()), () -> {
        alarmAt = Long.MAX_VALUE;
        long now = now();
        open.toList().forEach(call -> call.wake(now));
      });
    }
  }

  KnownCluster cluster() {
    return cluster;
  }

  /**
   * Asks a server for the members and the leader, which may have changed. Asks one server at a time, and not too often.
   */
  void refresh() {
    if (!closed && due(options.getMaxBackoff(), now())) {
      ask();
    }
  }

  /** Keeps the members up to date without calls too: by the next call, all known servers may have been replaced. */
  private void followIn(long delay) {
    following = Optional.of(schedule(delay, () -> {
      long left = confirmed + options.getRefreshInterval() - now();
      followIn(left > 0 ? left : Math.max(options.getRefreshInterval(), options.getInitialBackoff()));
      if (left <= 0 && unasked.isEmpty()) {
        unasked.addAll(servers.allForStatus(now()));
        askNext();
      }
    }));
  }

  private boolean due(long interval, long now) {
    return servers.discovers() && now - refreshed >= interval;
  }

  private void ask() {
    if (refreshing.isEmpty()) {
      servers.forStatus(now()).ifPresent(server -> ask(server, true));
    }
  }

  private void ask(Server server, boolean forCalls) {
    refreshed = now();
    refreshing = Optional.of(transport.send(server, ClientRequest.status(), () -> { }, reply -> {
      refreshTimer.cancel();
      refreshing = Optional.empty();
      if (reply instanceof Answered answered) {
        learn(server, answered.body(), forCalls);
      }
      askNext();
    }));
    refreshTimer = schedule(attemptTimeout(), () -> {
      stopAsking();
      askNext();
    });
  }

  private void askNext() {
    if (refreshing.isEmpty() && !unasked.isEmpty()) {
      ask(unasked.remove(), false);
    }
  }

  private void stopAsking() {
    refreshTimer.cancel();
    refreshing.ifPresent(Transport.Attempt::cancel);
    refreshing = Optional.empty();
  }

  /** Reads a server's answer to {@code /status}. Returns why the server cannot be used, or nothing if it can. */
  Optional<Failed> learn(Server asked, Buffer answer) {
    return learn(asked, answer, true);
  }

  private Optional<Failed> learn(Server asked, Buffer answer, boolean forCalls) {
    JsonObject status = HttpResponses.parse(answer);
    Optional<Failed> refusal = cluster.readStatus(status, now(), forCalls);
    asked.foreign(refusal.isPresent());
    if (refusal.isEmpty()) {
      servers.learn(asked, status);
      if (ServerList.namesLeader(status)) {
        confirmed = now();
        unasked.clear();
      }
      open.toList().forEach(Call::clusterKnown);
    }
    return refusal;
  }

  /** Closes the client: calls in progress fail, and later ones are rejected. */
  Future<Void> close() {
    if (!closed) {
      closed = true;
      following.ifPresent(Env.Timer::cancel);
      unasked.clear();
      stopAsking();
      open.toList().forEach(Call::close);
    }
    return transport.close();
  }

  ServerList servers() {
    return servers;
  }

  /** The session of the commands for that state machine that have no key. */
  ClientSession session(String machine) {
    ClientSession session = sessions.get(machine);
    if (session == null) {
      session = new ClientSession(id + (sessions.size() + 1));
      sessions.put(machine, session);
    }
    return session;
  }

  Transport transport() {
    return transport;
  }

  long attemptTimeout() {
    return options.getAttemptTimeout();
  }

  long now() {
    return env.now();
  }

  Env.Timer schedule(long delayMillis, Runnable task) {
    return env.schedule(delayMillis, task);
  }

  /** A random wait after that many failures in a row. */
  long jitter(int failures) {
    return backoff.delay(failures, env.random());
  }
}
