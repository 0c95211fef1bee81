package io.rafty.vertx.client;

import io.rafty.vertx.Codec;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.CallsInOrder;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.service.Service;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.ClientSSLOptions;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Sends commands and queries to a cluster from outside, over HTTP: to the routes {@code /command}, {@code /query} and
 * {@code /status} of {@link io.rafty.vertx.http.RaftRouter}. The client finds the leader. When a server fails, the
 * client tries another one, after a random delay whose upper bound doubles with each failure. Requests that
 * follow each other closely share one HTTP request, and those of one turn of the event loop share one write.
 *
 * <p><b>A command is applied at most once</b>, even if the leader changes: all attempts carry the same number, so the
 * cluster recognizes a repeated command. <b>A command ends in exactly one of four ways</b>: with its result; with
 * {@link io.rafty.vertx.CommandFailedException}, if the state machine refused it; with {@link RejectedException}, if it
 * was certainly not applied; with {@link io.rafty.vertx.UnknownOutcomeException}, if it may have been applied or may
 * still be.
 *
 * <p><b>A client uses one cluster only</b>: that of the first server that answers, or {@link
 * RaftClientOptions#getClusterId()}. It sends no commands or queries to servers of another cluster.
 *
 * <p><b>Threading.</b> A client runs on the Vert.x context on which it was created. If that is in a request, it runs on
 * the context of that request's verticle, and keeps nothing of the request. Create one client, and keep it for as long
 * as the application runs. Its methods may be called from any thread. Futures complete on the caller's context
 * if there is one, otherwise on the client's. Requests are never queued: beyond {@link
 * RaftClientOptions#getMaxConcurrentRequests()} they are rejected at once, as {@link Reason#OVERLOADED}.
 *
 * <p><b>Retries.</b> After a failed connection, an {@code attemptTimeout} or a temporary failure, the client avoids
 * that server for a backoff period. If a response with status 503 names the leader, the client sends this request and
 * later requests there, but it follows only members and the servers in its options. If the response has a {@code
 * Retry-After} header, the client uses the other servers for that period. A request above 64 KiB, or a long response,
 * may take longer than {@code attemptTimeout} as long as the server keeps responding. Stale and local reads never go to
 * a witness. A request fails immediately if it is too large, malformed or unauthorized, if it reuses another command's
 * key, or if the state has reached its quota.
 *
 * <p><b>Streams.</b> A stream is one long {@code POST} to {@code /command} or {@code /query}, whose responses may
 * arrive in any order. It is replaced every 5 s, so that the server checks the credentials again. The client sends one
 * HTTP request per call instead in these cases:
 *
 * <ul>
 * <li>A proxy buffers or delays the stream, or a handler rejects it. The first requests then wait for up to 500 ms, and
 * the client keeps trying to open a stream in the background.
 * <li>The request is larger than 64 KiB, the stream has 2 MiB of pending requests, or the connection has 2,048 pending
 * queries.
 * <li>Within the last second, a stream broke or delivered a response of more than 64 KiB.
 * <li>{@code connectionsPerServer} is 1, or the option {@code http} enables pipelining.
 * </ul>
 */
public final class RaftClient {

  /** What a client shares with the copies that {@link #within} and {@link #machine} make of it. */
  private record Shared(Env env, CallsInOrder calls, Env.Timer closeHook, ClientCore core, int limit,
                        AtomicInteger open) {
  }

  private final Shared shared;
  private final long timeout;
  private final String machine;
  /** The URL-encoded name of the service of a {@link ServiceClient}; otherwise empty. */
  private final String serviceName;

  private RaftClient(Shared shared, long timeout, String machine, String serviceName) {
    this.shared = shared;
    this.timeout = timeout;
    this.machine = machine;
    this.serviceName = serviceName;
  }

  /**
   * A client on the current context, or on a new one of {@code vertx}. Nothing is connected before the first call.
   *
   * @throws IllegalArgumentException if an option is out of range; the message names it
   */
  public static RaftClient create(Vertx vertx, RaftClientOptions options) {
    RaftClientOptions checked = new RaftClientOptions(options).validate();
    return Env.outsideRequest(() -> create(Env.of(vertx), checked, new HttpTransport(vertx, checked)));
  }

  static RaftClient create(Env env, RaftClientOptions options, Transport transport) {
    ClientCore core = new ClientCore(options, env, new SecureRandom(), transport);
    return new RaftClient(new Shared(env, new CallsInOrder(env), env.whenOver(core::close), core,
      options.getMaxConcurrentRequests(), new AtomicInteger()), options.getRequestTimeout(), StateMachines.UNNAMED, "");
  }

  /**
   * This client with another request timeout. Connections and limits are shared.
   *
   * @param millis the timeout, instead of {@link RaftClientOptions#getRequestTimeout()}
   */
  public RaftClient within(long millis) {
    if (millis < 1) {
      throw new IllegalArgumentException("a request timeout must be at least 1 ms, not " + millis);
    }
    return new RaftClient(shared, millis, machine, serviceName);
  }

  /**
   * This client for another state machine of the cluster, see {@link StateMachines}.
   *
   * @return a client whose requests fail with {@link Reason#NO_SUCH_MACHINE} if no server that answers in time has that
   *     state machine; during an upgrade, some servers may have it before others
   * @throws IllegalArgumentException if the name is not valid
   */
  public RaftClient machine(String name) {
    return new RaftClient(shared, timeout, StateMachines.checkName(name), serviceName);
  }

  /**
   * Applies a command once, and never after a command that this client or one of its copies gets later for the same
   * state machine. It may fail while a later one succeeds. Commands with a key, urgent commands and reads have no such
   * order.
   *
   * <p>Later commands wait for the retry of an earlier one, unless that one was rejected with a cause other than {@code
   * load}, such as {@code upgrade}. Such a command is retried only until a later command has gone ahead, and then fails
   * with its cause. Give independent commands a key if each must be retried until its timeout.
   *
   * <p>If the cluster forgets this client's session between two attempts, the outcome is unknown. With the default
   * {@code requestTimeout}, that can happen when more than 10,000 commands per second have an idempotency key, so
   * shorten {@code requestTimeout} at such rates.
   *
   * @return the answer of the state machine, or one of the three failures above when the request timeout is over at
   *     the latest
   */
  public Future<Buffer> request(Buffer command) {
    // a copy: the caller may change its buffer before a later attempt
    return call(ClientRequest.command(command.copy()));
  }

  /**
   * Applies a command only once for all requests with this key, whichever client sends them to whichever server. All of
   * them get the answer of the first. The servers forget a key that was not used for {@link
   * io.rafty.vertx.RaftOptions#getSessionTimeout()}, and would then apply the command again: an application that may
   * crash, and sends the command again after any time, uses {@link #request(String, long, Buffer)} instead.
   *
   * @param key 1 to 255 printable ASCII characters, without spaces; must not be used for another command
   * @return as {@link #request(Buffer)}. Fails with {@link Reason#KEY_REUSED} if the key was used for another command,
   *     and with {@link IllegalArgumentException} if the key is not valid
   */
  public Future<Buffer> request(String key, Buffer command) {
    return ifValid(() -> call(ClientRequest.command(key, command.copy())));
  }

  /**
   * As {@link #request(String, Buffer)}, for an application that may crash before the answer comes. Store the key, the
   * command and {@link #lastApplied()} before the first call. After a restart, repeat the call with all three: if the
   * servers may have forgotten the key by then, they reject the command, so that it is not applied twice.
   *
   * @param since the result of {@link #lastApplied()} before the key was first used
   * @return as {@link #request(String, Buffer)}. Fails with {@link Reason#KEY_EXPIRED} if the servers may have
   *     forgotten the key: this request has changed nothing, but an earlier one may have
   */
  public Future<Buffer> request(String key, long since, Buffer command) {
    return ifValid(() -> call(ClientRequest.command(key, command.copy()).since(since)));
  }

  /**
   * An index that the cluster has applied, to be stored with a new key for {@link #request(String, long, Buffer)}. Asks
   * a server only if none has answered for {@link RaftClientOptions#getRefreshInterval()}.
   *
   * @return fails with {@link RejectedException} if no server answers in time
   */
  public Future<Long> lastApplied() {
    return call(ClientRequest.status()).map(index -> index.getLong(0));
  }

  /**
   * Answers a query from a state that contains every command acknowledged before the call, as {@link
   * io.rafty.vertx.RaftNode#read} does. The leader is asked first.
   *
   * @return the answer of the state machine. Fails with {@link QueryFailedException} if the state machine fails to
   *     answer, with {@link UnsupportedOperationException} if it does not support queries, or with {@link
   *     RejectedException}
   */
  public Future<Buffer> read(Buffer query) {
    return call(ClientRequest.read(query.copy()));
  }

  /**
   * Answers a query from a state that contains every command acknowledged {@code maxAgeMillis} before or earlier, as
   * {@link io.rafty.vertx.RaftNode#readStale} does. The followers are asked in turn, the leader only if no follower is
   * available.
   *
   * @param maxAgeMillis how old the answer may be, by the clock of the server that answers
   * @return as {@link #read}
   */
  public Future<Buffer> readStale(Buffer query, long maxAgeMillis) {
    return call(ClientRequest.readStale(query.copy(), Math.max(0, maxAgeMillis)));
  }

  /**
   * Answers a query from the state of any server, however old it is, as {@link io.rafty.vertx.RaftNode#readLocal} does.
   * The servers are chosen as by {@link #readStale}, so an answer may be older than the one before.
   *
   * @return as {@link #read}
   */
  public Future<Buffer> readLocal(Buffer query) {
    return call(ClientRequest.readLocal(query.copy()));
  }

  /** This client with codecs for commands and results. */
  public <C, R> TypedClient<C, R> typed(Codec<C> commands, Codec<R> results) {
    return new TypedClient<>(this, commands, results);
  }

  /**
   * This client for the commands and queries of a service. The server that gets a request chooses the state machine by
   * the service's name, as {@link Service#on} does. If it finds none, or several, the request fails at once with {@link
   * Reason#MALFORMED}, and the message names the candidates. A server with a custom handler in {@code authenticate}
   * also demands that you select a named state machine, because that handler may grant rights by the name.
   *
   * <p>For the {@linkplain #request(Buffer) order of commands}, only the name that was passed to {@link #machine}
   * counts. So select a state machine in the same way for all commands whose order matters.
   */
  public ServiceClient service(Service<?, ?> service) {
    String name = URLEncoder.encode(Objects.requireNonNull(service, "service").name(), StandardCharsets.UTF_8);
    return new ServiceClient(new RaftClient(shared, timeout, machine, name), service);
  }

  /**
   * Replaces the keys, certificates and trust of {@link RaftClientOptions#getHttp()}, for new connections; open
   * connections stay as they are. Host name verification and HTTP versions stay as set in those options.
   *
   * @return fails if the new ones cannot be used, because key and certificate do not match for example, or if the
   *     client was created without TLS; the client then keeps the old ones
   */
  public Future<Void> updateSSLOptions(ClientSSLOptions tls) {
    return shared.env.call(() -> shared.core.transport().updateSSLOptions(tls.copy()));
  }

  /**
   * Replaces the token of {@link RaftClientOptions#getBearerToken()}, for every attempt from now on, including those of
   * requests in progress.
   *
   * @return fails with {@link IllegalArgumentException} if the token is not valid
   */
  public Future<Void> updateBearerToken(String token) {
    return ifValid(() -> {
      RaftClientOptions.checkToken(token);
      return shared.env.call(() -> {
        shared.core.transport().updateBearerToken(token);
        return Future.succeededFuture();
      });
    });
  }

  /**
   * Closes the client, the copies that {@link #within} and {@link #machine} made of it, and all connections. Requests
   * in progress fail, with an unknown outcome if they may have reached a server; later ones are rejected as {@link
   * Reason#STOPPED}. A client that was created in a verticle is closed when the verticle is undeployed.
   */
  public Future<Void> close() {
    return shared.env.call(() -> {
      shared.closeHook.cancel();
      return shared.core.close();
    });
  }

  /** Reports a wrong argument through the Future, as every other failure. */
  private static <T> Future<T> ifValid(Supplier<Future<T>> call) {
    try {
      return call.get();
    } catch (IllegalArgumentException e) {
      return Future.failedFuture(e);
    }
  }

  private Future<Buffer> call(ClientRequest message) {
    if (shared.open.incrementAndGet() > shared.limit) {
      shared.open.decrementAndGet();
      return Future.failedFuture(new RejectedException(Reason.OVERLOADED, shared.limit + " requests are in"
        + " progress, the maximum that option 'maxConcurrentRequests' allows: retry when some have completed"));
    }
    ClientRequest selected = machine.isEmpty() ? message : message.machine(machine);
    ClientRequest addressed = serviceName.isEmpty() ? selected : selected.service(serviceName);
    // called twice: the caller's context may be closed by the time of the answer, and the client's before the call
    AtomicBoolean open = new AtomicBoolean(true);
    Runnable ended = () -> {
      if (open.getAndSet(false)) {
        shared.open.decrementAndGet();
      }
    };
    return shared.calls.call(() -> {
      Promise<Buffer> promise = shared.env.promise();
      shared.core.begin(addressed, timeout, answer -> {
        ended.run();
        promise.handle(answer);
      });
      return promise.future();
    }).onComplete(over -> ended.run());
  }
}
