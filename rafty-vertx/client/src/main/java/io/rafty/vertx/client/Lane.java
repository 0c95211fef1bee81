package io.rafty.vertx.client;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.transport.exchange.RouteExchange;
import io.rafty.vertx.internal.transport.wire.RouteAnswer;
import io.vertx.core.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Carries the requests to one server that differ only in their frames. While they follow each other closely, they share
 * an exchange, which is replaced before it expires. Whenever there is none, whatever the reason, each is sent alone:
 * that works through any proxy, and if a handler has refused the exchange, the response tells the caller why.
 */
final class Lane {

  /** An attempt that can be sent in either way. */
  interface Passenger {

    ClientRequest message();

    /** True if the attempt was cancelled. */
    boolean isOver();

    /** Chooses the way again: the lane could not decide before. */
    void dispatch();

    /** Sends the attempt as an HTTP request of its own. */
    void sendAlone();

    /** The attempt is about to be sent in an exchange. Cancelling it must cancel {@code seat}. */
    void seated(Transport.Attempt seat);

    void answered(RouteAnswer answer);

    void lost(String why);
  }

  /** Requests that are further apart, in milliseconds, are not worth the two round trips that open an exchange. */
  private static final long CLOSE = 1000;

  /** The longest that requests wait for an exchange: a proxy may never pass it on. */
  private static final long PATIENCE = 500;

  /** How many cancelled requests may stay in an exchange, which keeps each until it is answered. */
  private static final int MOST_CANCELLED = 1024;

  /** The most bytes of requests in an exchange. A burst of more waits for connections, and not in the server. */
  private static final int MOST_BYTES = 2 << 20;

  /**
   * HAProxy's defaults let the kernel keep each piece of a body for 200 ms, and the head of an answer as well. So a
   * greeting takes at least so many milliseconds, and clearly longer than the heads did.
   */
  private static final long DELAYED = 350;
  private static final long LONGER_THAN_HEADS = 100;

  private static final Backoff PAUSE = new Backoff(1000, 10_000);

  private final Env env;
  private final HttpClient client;
  private final RaftClientOptions options;
  private final Supplier<Optional<RouteExchange>> exchanges;
  private final List<Passenger> waiting = new ArrayList<>();
  private Optional<Open> current = Optional.empty();
  private boolean opening;
  private boolean patient;
  private int failures;
  private long agreedAt;
  /** True once a greeting has been quick: a slow one is then due to a busy server. */
  private boolean direct;
  private long lastUsed = Long.MIN_VALUE / 2;
  private long aloneUntil = Long.MIN_VALUE;

  /**
   * Creates a lane without an exchange.
   *
   * @param exchanges creates an exchange, if the server has a connection to spare
   */
  Lane(Env env, HttpClient client, RaftClientOptions options, Supplier<Optional<RouteExchange>> exchanges) {
    this.env = env;
    this.client = client;
    this.options = options;
    this.exchanges = exchanges;
  }

  /** True if the lane has not been used for so long that it knows nothing worth keeping. */
  boolean isIdle() {
    return env.now() - lastUsed > PAUSE.max();
  }

  void send(Passenger passenger) {
    long now = env.now();
    boolean busy = now - lastUsed < CLOSE;
    lastUsed = now;
    if (now < aloneUntil) {
      passenger.sendAlone();
      return;
    }
    if (current.isPresent() && current.get().exchange.isOver()) {
      current.get().retire();
    }
    if (busy && !opening && (current.isEmpty() || now >= current.get().renewAt)) {
      exchanges.get().ifPresent(this::open);
    }
    if (current.isPresent()) {
      current.get().send(passenger);
    } else if (patient) {
      waiting.add(passenger);
    } else {
      passenger.sendAlone();
    }
  }

  private void open(RouteExchange exchange) {
    opening = true;
    patient = failures == 0;
    long shortest = Math.min(options.getAttemptTimeout(), options.getRequestTimeout());
    Env.Timer patience = env.schedule(Math.min(PATIENCE, shortest / 4), this::stopWaiting);
    Env.Timer limit = env.schedule(options.getAttemptTimeout(), exchange::close);
    long began = env.now();
    exchange.agreed().onSuccess(heads -> agreedAt = env.now());
    exchange.open(client).onComplete((lifetime, failure) -> {
      patience.cancel();
      limit.cancel();
      opening = false;
      long greeting = env.now() - agreedAt;
      if (failure == null && (direct || greeting < Math.max(DELAYED, agreedAt - began + LONGER_THAN_HEADS))) {
        direct = true;
        failures = 0;
        current.ifPresent(Open::retire);
        current = Optional.of(new Open(exchange, lifetime));
      } else {
        env.execute(exchange::close);
        failures++;
        pause();
      }
      stopWaiting();
    });
  }

  private void stopWaiting() {
    patient = false;
    List<Passenger> waited = List.copyOf(waiting);
    waiting.clear();
    for (Passenger passenger : waited) {
      if (!passenger.isOver()) {
        passenger.dispatch();
      }
    }
  }

  private void pause() {
    aloneUntil = env.now() + PAUSE.bound(failures);
  }

  /** An exchange whose greeting was answered. */
  private final class Open {

    private final RouteExchange exchange;
    private final long renewAt;
    private final Env.Timer expiry;
    private int awaited;
    private int cancelled;
    private int bytes;
    private boolean retired;

    Open(RouteExchange exchange, long lifetime) {
      this.exchange = exchange;
      this.renewAt = env.now() + lifetime / 2;
      this.expiry = env.schedule(lifetime / 4 * 3, this::retire);
    }

    void send(Passenger passenger) {
      if (bytes >= MOST_BYTES) {
        passenger.sendAlone();
        return;
      }
      Seat seat = new Seat(passenger);
      bytes += passenger.message().body().length();
      awaited++;
      passenger.seated(seat);
      exchange.send(passenger.message().frame(), seat);
    }

    /** Sends no more requests, and closes the exchange when no caller waits for it. */
    void retire() {
      if (!retired) {
        retired = true;
        current = Optional.empty();
        expiry.cancel();
        closeIfDone();
      }
    }

    private void closeIfDone() {
      if (retired && awaited == 0 && !exchange.isOver()) {
        // later, because the exchange may be in the middle of its last answer
        env.execute(exchange::close);
      }
    }

    /** One request in the exchange. */
    private final class Seat implements RouteExchange.Caller, Transport.Attempt {

      private final Passenger passenger;
      private final long heard = exchange.heard();
      private boolean left;

      Seat(Passenger passenger) {
        this.passenger = passenger;
      }

      /** Returns false if the passenger had left already. */
      private boolean leave() {
        if (left) {
          return false;
        }
        left = true;
        awaited--;
        closeIfDone();
        return true;
      }

      @Override
      public void cancel() {
        // a silent connection may be half open, while a new one would work
        if (leave() && (++cancelled >= MOST_CANCELLED || heard == exchange.heard())) {
          retire();
        }
      }

      @Override
      public void answered(RouteAnswer answer) {
        bytes -= passenger.message().body().length();
        if (answer.body().length() > RouteExchange.MAX_BODY) {
          // on connections of their own, large answers delay no others, and the server has few of them in memory
          pause();
        }
        if (leave()) {
          passenger.answered(answer);
        } else {
          cancelled--;
        }
      }

      @Override
      public void notTaken() {
        retire();
        if (leave()) {
          passenger.sendAlone();
        }
      }

      @Override
      public void lost(String why) {
        if (leave()) {
          // whatever has broken this exchange might break the next attempt in the same way
          pause();
          passenger.lost(why);
        }
      }
    }
  }
}
