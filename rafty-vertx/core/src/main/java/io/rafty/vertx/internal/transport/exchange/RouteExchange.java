package io.rafty.vertx.internal.transport.exchange;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.RouteAnswer;
import io.rafty.vertx.internal.transport.wire.RouteRequest;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.RequestOptions;

/**
 * A client's exchange with {@code /command} or {@code /query}: one POST that stands for many with the same path and
 * headers. So the handlers in front of a route guard its exchanges, too. {@code RouteService} is the server's end.
 *
 * <p>It begins with a greeting in each direction, because a proxy may pass on the heads but hold back the bodies. All
 * state belongs to the context on which it was created.
 */
public final class RouteExchange {

  /** The content type of both streams of frames. A server that accepts it says so in {@value #OFFER_HEADER}. */
  public static final String CONTENT_TYPE = Frames.OF_CLIENTS;

  /** A header of the answer to {@code /status}. */
  public static final String OFFER_HEADER = "X-Raft-Exchange";

  /** The size of the largest command or query. A larger one would delay those behind it. */
  public static final int MAX_BODY = 64 << 10;

  /** Learns how a request ends, by exactly one call. */
  public interface Caller {

    /** The server has answered. */
    void answered(RouteAnswer answer);

    /** The request certainly had no effect, and later ones will have none either. */
    void notTaken();

    /** The request may have been carried out. */
    void lost(String why);
  }

  private final Vertx vertx;
  private final ClientExchange exchange;
  private final long maxAnswer;
  private final long connectTimeout;
  private final long silence;
  private final Promise<Void> agreed = Promise.promise();
  private long timer = -1;

  /**
   * Creates the exchange on the current context, but does not connect yet.
   *
   * @param post      the route, the headers of all requests, and the timeout for connecting
   * @param maxAnswer the size of the largest answer that the client accepts
   * @param silence   the milliseconds without any answer after which the exchange ends
   */
  public RouteExchange(Vertx vertx, RequestOptions post, int maxAnswer, long silence) {
    this.vertx = vertx;
    this.maxAnswer = maxAnswer;
    this.connectTimeout = post.getConnectTimeout();
    this.silence = silence;
    this.exchange = ClientExchange.stream(vertx.getOrCreateContext(),
      post.putHeader(HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE), MAX_BODY + RouteRequest.OVERHEAD,
      maxAnswer + RouteRequest.OVERHEAD, new ClientExchange.Owner() {
        @Override
        public void agreed(ClientExchange own) {
          agreed.complete();
        }

        @Override
        public void ended(ClientExchange own, String why) {
          vertx.cancelTimer(timer);
        }
      });
  }

  /** Succeeds when the head of the server's answer has arrived, which is when the greeting leaves. */
  public Future<Void> agreed() {
    return agreed.future();
  }

  /**
   * Connects and greets the server.
   *
   * @return for how many milliseconds the server takes requests
   */
  public Future<Long> open(HttpClient client) {
    Promise<Long> lifetime = Promise.promise();
    exchange.send(new Greeting(maxAnswer, lifetime));
    // until the server agrees, the timeout for connecting applies
    long tick = Math.max(1, Math.min(connectTimeout, silence) / 2);
    timer = vertx.setPeriodic(tick, over -> {
      exchange.count(tick);
      long limit = exchange.awaitsAgreement() ? connectTimeout : silence;
      if (exchange.silence() >= limit) {
        exchange.endAsSilent(limit);
      }
    });
    exchange.connect(client);
    return lifetime.future();
  }

  /** Sends a request, in one write with all others of this turn of the event loop. The exchange must not be over. */
  public void send(RouteRequest request, Caller caller) {
    exchange.send(new Asked(request, caller));
  }

  /** A counter that grows with all data that arrives. */
  public long heard() {
    return exchange.heard();
  }

  /** True if the exchange has ended, and uses no connection any more. */
  public boolean isOver() {
    return exchange.isOver();
  }

  /** Ends the exchange. Its connection can be used again, unless answers are still missing. */
  public void close() {
    exchange.finish();
  }

  private record Greeting(long maxAnswer, Promise<Long> lifetime) implements ClientExchange.Request {

    @Override
    public int weight() {
      return RouteRequest.OVERHEAD;
    }

    @Override
    public int appendTo(Buffer out, int version, long id) {
      return Frames.append(out, version, id, WireMessageType.GREETING, maxAnswer);
    }

    @Override
    public void answered(Buffer message) {
      lifetime.complete(WireMessageType.GREETING.decode(message));
    }

    @Override
    public void lost(String why) {
      lifetime.tryFail(why);
    }

    @Override
    public void notSent(Reason reason, String why) {
      lost(why);
    }
  }

  private record Asked(RouteRequest request, Caller caller) implements ClientExchange.Request {

    @Override
    public int weight() {
      return RouteRequest.OVERHEAD + request.body().length();
    }

    @Override
    public int appendTo(Buffer out, int version, long id) {
      return Frames.append(out, version, id, WireMessageType.ROUTE_REQUEST, request);
    }

    @Override
    public void answered(Buffer message) {
      RouteAnswer answer = WireMessageType.ROUTE_ANSWER.decode(message);
      if (answer.status() == RouteAnswer.NOT_TAKEN.status()) {
        caller.notTaken();
      } else {
        caller.answered(answer);
      }
    }

    @Override
    public void lost(String why) {
      caller.lost(why);
    }

    @Override
    public void notSent(Reason reason, String why) {
      caller.notTaken();
    }
  }
}
