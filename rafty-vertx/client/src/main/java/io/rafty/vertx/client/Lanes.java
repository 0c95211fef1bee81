package io.rafty.vertx.client;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.transport.exchange.RouteExchange;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.RequestOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The lanes to all servers. Their exchanges use at most half of the connections to each. */
final class Lanes {

  /** The most lanes of one kind to one server: each stale read may allow another age. */
  private static final int MOST = 16;

  /** Longer than an unused exchange lasts. */
  private static final long SILENCE = 10_000;

  private record Known(Server server, String token, ClientRequest sample, Lane lane) {
  }

  private record Connection(Server server, RouteExchange exchange) {

    /** Servers behind one proxy may differ in their paths only. */
    boolean isInPoolOf(Server other) {
      return server.address().port() == other.address().port()
        && server.address().host().equals(other.address().host());
    }
  }

  private final Vertx vertx;
  private final Env env;
  private final HttpClient client;
  private final RaftClientOptions options;
  private final List<Known> lanes = new ArrayList<>();
  private final List<Connection> connections = new ArrayList<>();

  /** Must be called on the client's context. */
  Lanes(Vertx vertx, HttpClient client, RaftClientOptions options) {
    this.vertx = vertx;
    this.env = Env.of(vertx);
    this.client = client;
    this.options = options;
  }

  /** Sends an attempt with that bearer token, in an exchange if it can. */
  void send(Server server, String token, Lane.Passenger passenger) {
    ClientRequest message = passenger.message();
    if (message.isStatus() || message.body().length() > RouteExchange.MAX_BODY) {
      passenger.sendAlone();
      return;
    }
    for (Known known : lanes) {
      if (known.server == server && known.sample.goesWith(message) && known.token.equals(token)) {
        known.lane.send(passenger);
        return;
      }
    }
    lanes.removeIf(known -> known.lane.isIdle() || !known.token.equals(token));
    if (lanes.stream().filter(each -> each.server == server && each.sample.kind() == message.kind()).count() < MOST) {
      Lane lane = new Lane(env, client, options, () -> exchange(server, token, message));
      lanes.add(new Known(server, token, message, lane));
      lane.send(passenger);
    } else {
      passenger.sendAlone();
    }
  }

  private Optional<RouteExchange> exchange(Server server, String token, ClientRequest sample) {
    connections.removeIf(each -> each.exchange.isOver());
    if (connections.stream().filter(each -> each.isInPoolOf(server)).count() >= options.getConnectionsPerServer() / 2) {
      return Optional.empty();
    }
    RequestOptions post = server.address().request(sample.method(), sample.path(), options.getAttemptTimeout());
    sample.sharedHeaders().forEach(post::putHeader);
    if (!token.isEmpty()) {
      post.putHeader(HttpHeaderNames.AUTHORIZATION, "Bearer " + token);
    }
    RouteExchange exchange =
      new RouteExchange(vertx, post, options.getMaxAnswerBytes(), SILENCE + options.getAttemptTimeout());
    connections.add(new Connection(server, exchange));
    return Optional.of(exchange);
  }
}
