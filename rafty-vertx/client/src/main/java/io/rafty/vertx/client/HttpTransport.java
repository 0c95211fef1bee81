package io.rafty.vertx.client;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.client.AttemptResult.Failed;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.http.NameResolver;
import io.rafty.vertx.internal.transport.exchange.RouteExchange;
import io.rafty.vertx.internal.transport.security.KeyCheck;
import io.rafty.vertx.internal.transport.wire.RouteAnswer;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.net.ClientSSLOptions;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Sends each attempt in a {@link Lane}, or as an HTTP request of its own. */
final class HttpTransport implements Transport {

  private final Vertx vertx;
  private final HttpClientAgent agent;
  private final HttpClient client;
  private final RaftClientOptions options;
  /** Empty until a server has offered exchanges. */
  private Optional<Lanes> lanes = Optional.empty();
  private String bearerToken;
  private Optional<ClientSSLOptions> renewed = Optional.empty();

  HttpTransport(Vertx vertx, RaftClientOptions options) {
    this.vertx = vertx;
    this.options = options;
    this.bearerToken = options.getBearerToken();
    this.agent = vertx.httpClientBuilder()
      .with(new HttpClientOptions(options.getHttp()).setTcpNoDelay(true))
      .with(new PoolOptions().setHttp1MaxSize(options.getConnectionsPerServer()))
      .withConnectHandler(connection -> connection.exceptionHandler(HttpTransport::broken))
      .build();
    this.client = NameResolver.create(vertx).following(agent, options.getHttp());
  }

  /** Does nothing: the attempts on the connection fail anyway, and without a handler Vert.x logs an error. */
  private static void broken(Throwable lost) {
  }

  @Override
  public Attempt send(Server server, ClientRequest message, Runnable sending, Consumer<AttemptResult> then) {
    OneAttempt attempt = new OneAttempt(server, message, sending, then);
    attempt.dispatch();
    return attempt;
  }

  private void connect(Server server, OneAttempt attempt) {
    ClientRequest message = attempt.message;
    Future<HttpClientRequest> connected;
    try {
      connected = client.request(server.address().request(message.method(), message.path(),
        options.getAttemptTimeout()));
    } catch (IllegalStateException e) {
      vertx.runOnContext(later -> attempt.end(closed(e)));
      return;
    }
    connected.onComplete((request, failure) -> {
      if (failure == null) {
        attempt.send(request);
      } else if (failure instanceof IllegalStateException e) {
        attempt.end(closed(e));
      } else if (failure instanceof TimeoutException && !attempt.over) {
        // no connection was free in time: the call decides how long it waits, so this joins the queue again
        connect(server, attempt);
      } else {
        attempt.end(HttpResponses.refused("could not be reached: " + text(failure), 0));
      }
    });
  }

  /** Vert.x itself is being closed. */
  private static Failed closed(IllegalStateException why) {
    return HttpResponses.permanent(new RejectedException(Reason.STOPPED, "was not contacted: " + why.getMessage()));
  }

  @Override
  public void updateBearerToken(String token) {
    bearerToken = token;
  }

  @Override
  public Future<Void> updateSSLOptions(ClientSSLOptions tls) {
    HttpClientOptions http = options.getHttp();
    if (!http.isSsl()) {
      return Future.failedFuture(new IllegalStateException("there are no keys to replace, since option 'http' has"
        + " no TLS: create the client with 'ssl' set to true"));
    }
    // Vert.x takes ALPN and host name verification from HttpClientOptions only when it creates a client
    ClientSSLOptions complete = tls.copy().setUseAlpn(http.isUseAlpn());
    if (http.isVerifyHost()) {
      complete.setHostnameVerificationAlgorithm("HTTPS");
    }
    return KeyCheck.check(vertx, complete).compose(good -> agent.updateSSLOptions(complete, true)).recover(bad ->
      renewed.map(before -> agent.updateSSLOptions(before, true)).orElse(Future.succeededFuture())
        .transform(restored -> Future.failedFuture(bad))).map(used -> {
          renewed = Optional.of(complete);
          return null;
        });
  }

  @Override
  public Future<Void> close() {
    return client.close();
  }

  private static String text(Throwable failure) {
    return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
  }

  private final class OneAttempt implements Attempt, Lane.Passenger {

    private final Server server;
    private final ClientRequest message;
    private final Runnable sending;
    private final Consumer<AttemptResult> then;
    private Attempt underWay = () -> { };
    private boolean over;

    OneAttempt(Server server, ClientRequest message, Runnable sending, Consumer<AttemptResult> then) {
      this.server = server;
      this.message = message;
      this.sending = sending;
      this.then = then;
    }

    @Override
    public void cancel() {
      over = true;
      underWay.cancel();
    }

    @Override
    public ClientRequest message() {
      return message;
    }

    @Override
    public boolean isOver() {
      return over;
    }

    @Override
    public void dispatch() {
      if (lanes.isPresent()) {
        lanes.get().send(server, bearerToken, this);
      } else {
        sendAlone();
      }
    }

    @Override
    public void sendAlone() {
      connect(server, this);
    }

    @Override
    public void seated(Attempt seat) {
      underWay = seat;
      sending.run();
    }

    @Override
    public void answered(RouteAnswer answer) {
      end(answer.status() == RouteAnswer.TOO_LARGE ? tooLarge() : HttpResponses.of(message, answer));
    }

    @Override
    public void lost(String why) {
      end(HttpResponses.unclear("did not respond: " + why));
    }

    private void end(AttemptResult reply) {
      if (!over) {
        over = true;
        then.accept(reply);
      }
    }

    private void lost(Throwable why) {
      lost(text(why));
    }

    private void send(HttpClientRequest connected) {
      connected.exceptionHandler(this::lost);
      if (over) {
        connected.reset();
        return;
      }
      underWay = connected::reset;
      sending.run();
      message.headers().forEach(connected::putHeader);
      if (!bearerToken.isEmpty()) {
        connected.putHeader(HttpHeaderNames.AUTHORIZATION, "Bearer " + bearerToken);
      }
      connected.send(message.body()).onComplete((response, failure) -> {
        if (failure != null) {
          lost(failure);
        } else {
          receive(response);
        }
      });
    }

    private void receive(HttpClientResponse response) {
      // a pipelined request would wait for the end of the exchange before it
      if (lanes.isEmpty() && header(response, RouteExchange.OFFER_HEADER).equals(RouteExchange.CONTENT_TYPE)
        && !options.getHttp().isPipelining()) {
        lanes = Optional.of(new Lanes(vertx, client, options));
      }
      Buffer body = Buffer.buffer();
      response.exceptionHandler(this::lost);
      response.handler(piece -> {
        if (body.length() + piece.length() <= options.getMaxAnswerBytes()) {
          body.appendBuffer(piece);
          progressed();
        } else if (!over) {
          end(tooLarge());
          underWay.cancel();
        }
      });
      response.endHandler(end -> end(HttpResponses.of(message, new HttpResponses.Head(response.statusCode(),
        header(response, HttpHeaderNames.CONTENT_TYPE), header(response, HttpHeaderNames.RETRY_AFTER),
        header(response, IdempotencyKey.APPLIED_HEADER)), body)));
    }

    private void progressed() {
      if (!over) {
        sending.run();
      }
    }

    private Failed tooLarge() {
      String what = "responded with more than the " + options.getMaxAnswerBytes()
        + " bytes that option 'maxAnswerBytes' allows";
      return new Failed(message.isCommand() ? new UnknownOutcomeException(what)
        : new RejectedException(Reason.TOO_LARGE, what), !message.isCommand(), true, Optional.empty(), 0);
    }
  }

  private static String header(HttpClientResponse response, CharSequence name) {
    return Objects.requireNonNullElse(response.getHeader(name), "");
  }
}
