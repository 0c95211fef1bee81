package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVoteResponse;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The connection to another server, for one peer or for those of all groups: one exchange, which is opened again when
 * it is lost, or {@link Batches} where no exchange gets through. {@link HttpPeer} describes its behavior. All state
 * belongs to its context.
 *
 * <p>While bulk data is on its way, heartbeats, votes and other small requests take a <em>bypass</em>: a second link to
 * the same server. Its exchange ends by itself when it is no longer used.
 */
final class Link implements ClientExchange.Owner {

  private static final long NO_TIMER = -1;

  /** The network may fail this many times before TCP has noticed the first failure. */
  private static final int MOST_RETIRED = 3;

  /** While batches are in use, an exchange is tried again after so many timeouts for connecting. */
  private static final int RETRY_STREAMS = 10;

  /** Bulk data is given the time that it takes at 1 Mbit/s, in bytes per millisecond, until that proves too short. */
  static final int SLOW = 125;

  private final Vertx vertx;
  private final Context context;
  private final HttpClient client;
  private final String address;
  private final Optional<PeerAddress> target;
  private final PeerLimits limits;
  private final Security security;
  private final OpenRequests requests;
  private final Outage outage;
  private final Batches batches;
  private final Backlog backlog = new Backlog();
  private Link bypass;
  /** True if the server has not agreed to the last exchange. */
  private boolean refused;
  private int slowest = SLOW;
  private ClientExchange exchange;
  /** A second exchange while the first one is silent: the one that answers first stays in use. */
  private ClientExchange rival;
  /** Exchanges that were replaced, and still wait for answers. */
  private final List<ClientExchange> retired = new ArrayList<>();
  private final Map<ClientExchange, Destination> destinations = new HashMap<>();
  private long silenceTimer = NO_TIMER;
  private String lastFailure = "";
  /** True if a batch was answered after an exchange was not. That may be chance, if the server had only paused. */
  private boolean batchAnswered;
  /** True if the next exchange was not answered either, until one is. */
  private boolean heldBack;
  private long pauseTimer = NO_TIMER;
  private long renewalTimer = NO_TIMER;
  private boolean pauseCut;
  private boolean proven;
  private boolean closed;

  /**
   * Creates the connection, but does not connect yet.
   *
   * @param address {@code host:port}, followed by the path of the router if that is not the root. If the address is not
   *                valid, every request fails, with a message that says so
   */
  Link(Vertx vertx, Context context, HttpClient client, String address, PeerLimits limits, Security security) {
    this.vertx = vertx;
    this.context = context;
    this.client = client;
    this.address = address;
    this.limits = limits;
    this.security = security;
    this.requests = new OpenRequests(limits.wire());
    this.target = target();
    // a wrong key or secret is reported at once
    this.outage = new Outage(vertx, security.options().guardsConnections() ? 0 : 2 * limits.connectTimeout());
    this.batches = new Batches(context, client, () -> post(target.orElseThrow(), Batch.ROUTE), limits, outage,
      () -> heldBack);
  }

  private Optional<PeerAddress> target() {
    try {
      return Optional.of(PeerAddress.parse(address));
    } catch (IllegalArgumentException e) {
      lastFailure = e.getMessage();
      return Optional.empty();
    }
  }

  String address() {
    return address;
  }

  <Q, A> Future<A> call(PendingCall<Q, A> pending) {
    if (isOnContext()) {
      route(pending);
    } else {
      context.runOnContext(hop -> route(pending));
    }
    return pending.promise().future();
  }

  private void route(PendingCall<?, ?> pending) {
    (bypasses(pending) ? bypass : this).submit(pending);
    if (isCongested()) {
      // at once, since connecting takes some round trips
      openBypass();
    }
  }

  /** A bypass that cannot be opened is not used: a late heartbeat is better than none. */
  private boolean bypasses(PendingCall<?, ?> call) {
    return isCongested() && backlog.mayOvertake(call) && openBypass()
      && !(Backlog.isCommand(call) && bypass.backlog.isCongested());
  }

  private boolean isCongested() {
    return exchange != null && !heldBack && !closed
      && (backlog.isCongested() || exchange.arriving() > Backlog.BULK);
  }

  private boolean openBypass() {
    if (bypass == null) {
      bypass = new Link(vertx, context, client, address, limits, security);
    }
    bypass.warmUp();
    return bypass.exchange != null && !bypass.refused;
  }

  /** Opens the exchange, unless it is open already or the last attempt was too recent. */
  void warmUp() {
    onContext(() -> {
      if (!closed && target.isPresent() && exchange == null && pauseTimer == NO_TIMER) {
        connect(open(target.get()));
      }
    });
  }

  /** Lets the next request connect at once. Never twice in a row: the network may work in one direction only. */
  void endPause() {
    onContext(() -> {
      if (exchange == null && pauseTimer != NO_TIMER && !pauseCut) {
        vertx.cancelTimer(pauseTimer);
        pauseTimer = NO_TIMER;
        pauseCut = true;
      }
    });
  }

  /** Registers a listener for the reason why no exchange can be opened, and reports the current reason, if any. */
  void addListener(Handler<String> listener) {
    onContext(() -> outage.addListener(listener));
  }

  void removeListener(Handler<String> listener) {
    onContext(() -> outage.removeListener(listener));
  }

  private void onContext(Runnable task) {
    if (isOnContext()) {
      task.run();
    } else {
      context.runOnContext(hop -> task.run());
    }
  }

  private boolean isOnContext() {
    return Vertx.currentContext() == context && Context.isOnEventLoopThread();
  }

  private void submit(PendingCall<?, ?> call) {
    if (closed) {
      call.notSent(Reason.STOPPED, "the connection to " + address + " is closed");
    } else if (requests.full(call)) {
      call.notSent(Reason.OVERLOADED, requests + " to " + address + " are still unanswered");
    } else {
      Optional<PendingCall<?, ?>> awaited = heldBack && backlog.isCongested() ? backlog.predecessor(call)
        : Optional.empty();
      requests.begin(call);
      backlog.begin(call);
      call.promise().future().onComplete((answer, failure) -> {
        requests.end(call);
        backlog.end(call);
        proven |= isOfAMember(answer);
        if (!proven && renewalTimer == NO_TIMER && astray(answer, failure)) {
          renew();
        } else if (answer instanceof JoinResponse || astray(answer, failure)) {
          followName();
        }
      });
      if (awaited.isPresent()) {
        // batches that share a slow link arrive in any order
        awaited.get().promise().future().onComplete(over -> send(call));
      } else {
        send(call);
      }
    }
  }

  /** Only the intended server answers these requests, for any group; the address is then right for all groups. */
  private static boolean isOfAMember(Object answer) {
    return answer instanceof AppendEntriesResponse || answer instanceof RequestVoteResponse
      || answer instanceof InstallSnapshotResponse;
  }

  /** True if another server than the intended one has answered; a command may have been forwarded in a circle. */
  private static boolean astray(Object answer, Throwable failure) {
    return answer instanceof CommandResponse response && response.reason() == Reason.TOO_MANY_HOPS
      || failure instanceof RejectedException rejected
      && (rejected.reason() == Reason.WRONG_SERVER || rejected.reason() == Reason.FOREIGN_CLUSTER);
  }

  /**
   * Replaces an exchange with the wrong server. The host name may have led to another server when the exchange was
   * opened, and to the right one by now. Since the other server is healthy, the exchange would never end by itself.
   * Open requests are still answered, because they may be from other groups.
   */
  private void renew() {
    if (exchange != null && !heldBack) {
      endRival();
      ClientExchange astray = exchange;
      exchange = null;
      retire(astray);
    }
  }

  /**
   * Replaces an exchange if its name leads elsewhere by now. Answers do not show that: any server answers an
   * introduction, and a member that was met under the name of another is sent its own messages there.
   */
  private void followName() {
    ClientExchange asked = exchange;
    if (asked != null && asked.hasAgreed()) {
      destinations.get(asked).isOutdated().onSuccess(outdated -> {
        if (outdated && asked == exchange) {
          renew();
        }
      });
    }
  }

  private void connect(ClientExchange opening) {
    Destination destination = new Destination(client);
    destinations.keySet().removeIf(ClientExchange::isOver);
    destinations.put(opening, destination);
    opening.connect(destination);
  }

  private void send(PendingCall<?, ?> call) {
    if (closed) {
      call.notSent(Reason.STOPPED, "the connection to " + address + " is closed");
    } else if (heldBack) {
      batches.send(call);
      warmUp();
    } else if (exchange != null) {
      exchange.send(call);
      listen(0);
    } else if (target.isEmpty() || pauseTimer != NO_TIMER) {
      call.notSent(Reason.NO_LEADER, lastFailure);
    } else {
      // add the call first, because connect may fail before it returns
      ClientExchange opening = open(target.get());
      opening.send(call);
      connect(opening);
    }
  }

  /** Opens an exchange, and begins the pause before the next attempt. Requests during the pause fail at once. */
  private ClientExchange open(PeerAddress to) {
    pauseTimer = vertx.setTimer(heldBack ? RETRY_STREAMS * limits.connectTimeout() : limits.pause(), over -> {
      pauseTimer = NO_TIMER;
      pauseCut = false;
    });
    proven = false;
    vertx.cancelTimer(renewalTimer);
    renewalTimer = vertx.setTimer(limits.connectTimeout(), over -> renewalTimer = NO_TIMER);
    exchange = create(to);
    return exchange;
  }

  private RequestOptions post(PeerAddress to, String route) {
    RequestOptions post = to.request(HttpMethod.POST, route, limits.connectTimeout())
      .putHeader(HttpHeaderNames.CONTENT_TYPE, WireCodec.CONTENT_TYPE);
    security.secrets().first().ifPresent(secret ->
      post.putHeader(HttpHeaderNames.AUTHORIZATION, Secrets.header(secret)));
    return post;
  }

  private ClientExchange create(PeerAddress to) {
    return new ClientExchange(vertx, context, post(to, "/exchange"), limits.wire().message(), limits.wire().answer(),
      limits.idleTimeout(), this);
  }

  /**
   * Watches for silence. After a network failure, TCP repeats lost data at growing intervals, up to seconds after the
   * network has recovered, while a new connection works at once. The old exchange is kept for its open answers, which
   * may still arrive. A large message is silent while it travels, so it gets more time as long as the bypass works.
   */
  private void listen(long silentFor) {
    if (silenceTimer == NO_TIMER && exchange != null && exchange.isAwaited()) {
      ClientExchange awaited = exchange;
      long heard = awaited.heard();
      long bypassed = bypass == null || bypass.exchange == null ? 0 : bypass.exchange.heard();
      silenceTimer = vertx.setTimer(limits.connectTimeout(), late -> {
        silenceTimer = NO_TIMER;
        boolean silent = awaited == exchange && awaited.heard() == heard && !closed;
        if (silent && !travels(awaited, silentFor, bypassed)) {
          compete(target.orElseThrow());
        } else if (awaited.heard() != heard) {
          endRival();
        }
        listen(silent ? silentFor + limits.connectTimeout() : 0);
      });
    }
  }

  /** True if a large message explains the silence. If its time is over, the link may be slower than was assumed. */
  private boolean travels(ClientExchange silent, long silentFor, long bypassed) {
    ClientExchange other = bypass == null ? null : bypass.exchange;
    long time = travelTime(silent.largest());
    if (time == 0 || other == null || !other.hasAgreed() || (other.isAwaited() && other.heard() == bypassed)) {
      return false;
    }
    if (silentFor >= time) {
      slowest = Math.max(SLOW / 16, slowest / 2);
    }
    return silentFor < time;
  }

  @Override
  public long travelTime(int bytes) {
    return bytes > Backlog.BULK / 4 ? bytes / slowest : 0;
  }

  @Override
  public long idleGrace() {
    return limits.idleGrace();
  }

  /**
   * Tries a second exchange. There is one attempt at a time, and a new one after each timeout, because TCP also repeats
   * attempts to connect at growing intervals. There is none while several earlier exchanges still wait for answers, so
   * that a server that is slow is not flooded.
   */
  private void compete(PeerAddress to) {
    if (retired.stream().filter(each -> !each.isOver()).count() < MOST_RETIRED) {
      endRival();
      rival = create(to);
      connect(rival);
    }
  }

  private void endRival() {
    if (rival != null) {
      rival.retire();
      rival = null;
    }
  }

  private void retire(ClientExchange replaced) {
    retired.removeIf(ClientExchange::isOver);
    retired.add(replaced);
    replaced.retire();
  }

  @Override
  public void agreed(ClientExchange agreed) {
    outage.ended();
    refused = false;
    batchAnswered = false;
    heldBack = false;
    if (agreed == rival) {
      rival = null;
      // the name may lead to another server by now
      proven = false;
      ClientExchange silent = exchange;
      exchange = agreed;
      retire(silent);
    }
  }

  @Override
  public void ended(ClientExchange ended, String why) {
    if (ended == rival) {
      // the first exchange stays in use
      rival = null;
      return;
    }
    exchange = null;
    endRival();
    lastFailure = address + ": " + why;
    refused = !ended.hasAgreed();
    if (!ended.hasAgreed() && !heldBack && !closed) {
      outage.failed(why);
      if (!ended.foundNoConnection() && renewalTimer == NO_TIMER) {
        unanswered();
      }
    }
  }

  /** An exchange has had a connection and the whole timeout, but no answer. */
  private void unanswered() {
    if (batchAnswered) {
      heldBack = true;
      outage.report(Batches.HELD_BACK);
    } else {
      batches.probe().onSuccess(answered -> {
        batchAnswered = answered && (exchange == null || !exchange.hasAgreed());
        if (batchAnswered) {
          warmUp();
        }
      });
    }
  }

  Future<Void> close() {
    return Future.future(done -> onContext(() -> {
      closed = true;
      outage.close();
      vertx.cancelTimer(pauseTimer);
      vertx.cancelTimer(renewalTimer);
      vertx.cancelTimer(silenceTimer);
      endRival();
      String why = "the connection to " + address + " is closed";
      Stream.concat(Stream.ofNullable(exchange), retired.stream()).toList().forEach(each -> each.end(why));
      batches.close(why);
      if (bypass != null) {
        bypass.close();
      }
      done.complete();
    }));
  }
}
