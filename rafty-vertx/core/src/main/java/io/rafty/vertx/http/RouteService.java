package io.rafty.vertx.http;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.admission.QueuedAnswer;
import io.rafty.vertx.internal.transport.exchange.ConnectionLoad;
import io.rafty.vertx.internal.transport.exchange.Dispatcher;
import io.rafty.vertx.internal.transport.exchange.MemoryLimit;
import io.rafty.vertx.internal.transport.exchange.RouteExchange;
import io.rafty.vertx.internal.transport.exchange.ServerExchange;
import io.rafty.vertx.internal.transport.wire.CommandNumber;
import io.rafty.vertx.internal.transport.wire.RouteAnswer;
import io.rafty.vertx.internal.transport.wire.RouteRequest;
import io.rafty.vertx.internal.transport.wire.WireLimits;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.spi.RaftEndpoint;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Answers the requests of one {@link RouteExchange}. A frame cannot name a route, a group or a state machine: it gets
 * what the handlers in front of the route have allowed to the POST. They see only that POST, so the exchange expires
 * after some seconds, and as soon as the secrets change. All state belongs to the context of the POST.
 */
final class RouteService implements ServerExchange.Service {

  /** Of one connection: what a client has open by default, and as many that it has given up. */
  static final int MOST_QUERIES = 2048;

  private static final long LIFETIME = 10_000;

  private final RaftNode node;
  private final BooleanSupplier sameSecrets;
  private final long lifetime;
  private final Function<RouteRequest, Future<Buffer>> route;
  private final MemoryLimit.Share bodies;
  /** Empty for commands, which end by themselves. A query may wait for ever, in a place that other clients need. */
  private final Optional<AtomicInteger> queries;
  private long maxAnswer;
  private long timer;
  private boolean expired;

  private RouteService(RoutingContext post, RaftNode node, Security security, Optional<AtomicInteger> queries,
                       Function<RouteRequest, Future<Buffer>> route) {
    this.node = node;
    this.sameSecrets = SecretGate.unchanged(post, security);
    long idleTimeout = security.options().getIdleTimeout();
    this.lifetime = idleTimeout == 0 ? LIFETIME : Math.min(LIFETIME, idleTimeout);
    this.route = route;
    this.queries = queries;
    this.bodies = MemoryLimit.SHARED.open(post.vertx().getOrCreateContext(), false, () -> { });
    bodies.whole();
  }

  /** The service for commands. Their session is all that the header {@value CommandNumber#HEADER} contains. */
  static RouteService commands(RoutingContext post, RaftNode node, Security security) {
    String machine = SecretGate.permit(post, MachineName.of(post, node), true).name();
    String session = Objects.requireNonNullElse(post.request().getHeader(CommandNumber.HEADER), "");
    RaftEndpoint endpoint = node.endpoint();
    return new RouteService(post, node, security, Optional.empty(),
      asked -> IdempotencyKey.request(post, endpoint, machine, command(session, asked)));
  }

  private static ClientCommand command(String session, RouteRequest asked) {
    try {
      return new ClientCommand(asked.number() == 0 ? asked.key() : session, asked.number(), asked.lowest(),
        asked.since(), asked.body());
    } catch (IllegalArgumentException e) {
      throw new MalformedMessageException(e.getMessage());
    }
  }

  /** The service for queries, with the consistency in the parameters of the POST. */
  static RouteService queries(RoutingContext post, RaftNode node, Security security) {
    Function<Buffer, Future<Buffer>> read =
      ReadLevel.of(post.request(), SecretGate.permit(post, MachineName.of(post, node), false));
    return new RouteService(post, node, security, Optional.of(ConnectionLoad.of(post.request()).queries()),
      asked -> read.apply(asked.body()));
  }

  /**
   * Agrees to the exchange.
   *
   * @param arrived the bytes of the body that have arrived so far
   * @throws MalformedMessageException if the POST cannot be one
   */
  void begin(RoutingContext post, WireLimits limits, Buffer arrived) {
    if (Bodies.wasBuffered(post)) {
      throw new MalformedMessageException("another handler has already read the body of this streaming request: mount"
        + " the routes before any BodyHandler");
    }
    ServerExchange exchange = new ServerExchange(post, ServerExchange.Kind.CLIENT_STREAM, this,
      limits.ofClient(RouteExchange.MAX_BODY + RouteRequest.OVERHEAD));
    timer = post.vertx().setTimer(lifetime, over -> {
      expired = true;
      exchange.endWhenAnswered();
    });
    exchange.begin(arrived);
  }

  @Override
  public void broken(ServerExchange exchange) {
    exchange.context().owner().cancelTimer(timer);
  }

  @Override
  public void take(ServerExchange exchange, long id, Buffer message) {
    int size = message.length();
    if (maxAnswer == 0) {
      maxAnswer = Math.max(1, WireMessageType.GREETING.decode(message));
      exchange.answer(id, size, WireMessageType.GREETING, lifetime, null);
      return;
    }
    RouteRequest request = WireMessageType.ROUTE_REQUEST.decode(message);
    if (expired || !sameSecrets.getAsBoolean() || queries.filter(open -> open.get() >= MOST_QUERIES).isPresent()) {
      exchange.answer(id, size, WireMessageType.ROUTE_ANSWER, RouteAnswer.NOT_TAKEN, null);
    } else if (bodies.add(size)) {
      queries.ifPresent(AtomicInteger::incrementAndGet);
      Dispatcher.on(exchange.context(), ExceptionSafeCalls.call(() -> route.apply(request)), (result, failure) -> {
        bodies.remove(size);
        queries.ifPresent(AtomicInteger::decrementAndGet);
        send(exchange, id, size, failure == null ? answer(200, result) : failed(failure));
      });
    } else {
      exchange.answer(id, size, WireMessageType.ROUTE_ANSWER, failed(new RejectedException(Reason.OVERLOADED,
        "incoming requests have reached their memory limit")), null);
    }
  }

  /** The answer is copied into its frame, so the heap must have room for a large answer twice. */
  private void send(ServerExchange exchange, long id, int size, RouteAnswer answer) {
    int bytes = answer.body().length();
    if (queries.isEmpty() || bytes <= HeapUsage.PROCESS.largeAnswerBytes()) {
      exchange.answer(id, size, WireMessageType.ROUTE_ANSWER, answer, null);
      return;
    }
    if (2L * bytes > HeapUsage.PROCESS.answerRoom()) {
      exchange.answer(id, size, WireMessageType.ROUTE_ANSWER, failed(new CommandFailedException(
        CommandFailedException.ANSWER_TOO_LARGE, "the answer has " + bytes + " bytes, but the limit for a stream is "
          + HeapUsage.PROCESS.answerRoom() / 2 + ": use paging, and return one page at a time")), null);
      return;
    }
    try (HeapUsage.Answer copies = HeapUsage.PROCESS.newAnswer()) {
      exchange.answer(id, size, WireMessageType.ROUTE_ANSWER,
        copies.resize(2L * bytes) ? answer : failed(QueuedAnswer.noRoomFor(bytes)), null);
    }
  }

  private RouteAnswer failed(Throwable failure) {
    // the path may lead to a new node of the group by now
    expired |= failure instanceof RejectedException rejected && rejected.reason() == Reason.STOPPED;
    // released clients take 500 for an unknown outcome, and would repeat a command whose handler has failed
    return answer(failure instanceof CommandFailedException ? 422 : Statuses.of(failure),
      Statuses.body(failure, Optional.of(node.state())));
  }

  private RouteAnswer answer(int status, Buffer body) {
    long applied = node.state().lastApplied();
    return body.length() > maxAnswer ? new RouteAnswer(RouteAnswer.TOO_LARGE, applied, Buffer.buffer())
      : new RouteAnswer(status, applied, body);
  }
}
