package io.rafty.vertx.http.link;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.http.exchange.ClientExchange;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVoteResponse;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stream to another server, which is opened again when it is lost. It decides when a connection is dead, at the ticks
 * of its one timer:
 *
 * <ul>
 * <li>An exchange is <em>replaced</em> if it owes an answer and is silent for one tick, if the wrong server answers, or
 * if the server's name has moved. It keeps its open requests, whose answers may still arrive.
 * <li>An exchange is <em>ended</em> if the server does not agree to it, or is silent for as long as {@link PeerLimits}
 * allow.
 * </ul>
 *
 * <p>All state belongs to the link's context.
 */
final class ReconnectingStream implements ClientExchange.Owner {

  /** What a channel tells its link, and asks of it. The defaults are those of a bypass. */
  interface Listener {

    /** The server has agreed to an exchange. */
    default void opened() {
    }

    /** An attempt to open an exchange has failed. */
    default void failed(String why) {
    }

    /** The failed attempt had a connection and the whole timeout, but no answer. */
    default void unanswered() {
    }

    /** True if the server answers on another channel, so that a large message may explain the silence of this one. */
    default boolean answersElsewhere() {
      return false;
    }
  }

  /** Who answers on the exchange in use. Each constant overrules those before it. */
  private enum Server {
    UNKNOWN,
    /** It has refused a message as meant for another. The name may lead to the right server by now. */
    WRONG,
    /** A member of some group. The groups that it refuses must not cost the others their connection. */
    MEMBER,
    /** Its name leads elsewhere by now. A member that was met under the name of another answers as itself. */
    MOVED
  }

  /** The network may fail this many times before TCP has noticed the first failure. More would flood a slow server. */
  private static final int MAX_FINISHING_EXCHANGES = 3;

  /** Bulk data is given the time that it takes at 1 Mbit/s, in bytes per millisecond, until that proves too short. */
  private static final int SLOW_LINK_BYTES_PER_MILLI = 125;

  private final ExchangeFactory exchangeFactory;
  private final PeerLimits limits;
  private final Listener listener;
  /** All exchanges that are not known to be over: the two below, those that were replaced, and batches. */
  private final List<ClientExchange> watched = new ArrayList<>();
  private @Nullable ClientExchange current;
  /** Takes the place of the current exchange when the server agrees to it. */
  private @Nullable ClientExchange next;
  private Server server = Server.UNKNOWN;
  private int slowest = SLOW_LINK_BYTES_PER_MILLI;
  private String lastFailure = "";
  private boolean refused;
  private boolean connectionRefused;
  /** The milliseconds that are left until the next attempt to connect. */
  private long pause;
  private boolean pauseCut;
  private long timer = -1;
  /** The milliseconds for which the timer was set, or 0 if it does not run. They are the channel's only clock. */
  private long delay;

  ReconnectingStream(ExchangeFactory exchangeFactory, Listener listener) {
    this.exchangeFactory = exchangeFactory;
    this.limits = exchangeFactory.limits();
    this.listener = listener;
  }

  /** Sends a request. Between two attempts to connect, it fails at once. */
  void send(PendingCall<?, ?> call) {
    if (current != null) {
      current.send(call);
      tickSoon();
    } else if (pause > 0 && connectionRefused) {
      call.connectionRefused(lastFailure);
    } else if (pause > 0) {
      call.notSent(Reason.NO_LEADER, lastFailure);
    } else {
      // add the call first, because connect may fail before it returns
      ClientExchange opening = create(limits.pause());
      opening.send(call);
      opening.connect(exchangeFactory.client());
    }
  }

  /** Opens an exchange, unless there is one or the last attempt was too recent, and begins the next pause. */
  void open(long nextPause) {
    if (current == null && pause == 0) {
      create(nextPause).connect(exchangeFactory.client());
    }
  }

  private ClientExchange create(long nextPause) {
    ClientExchange created = exchangeFactory.stream(this);
    watched.add(created);
    use(created);
    pause = nextPause;
    setTimer(Math.min(pause, limits.connectTimeout()));
    return created;
  }

  private void use(@Nullable ClientExchange exchange) {
    current = exchange;
    next = null;
    server = Server.UNKNOWN;
  }

  /** Lets the next request connect at once. Never twice in a row: the network may work in one direction only. */
  void endPause() {
    if (current == null && pause > 0 && !pauseCut) {
      pause = 0;
      pauseCut = true;
    }
  }

  /** Ends a batch if its server falls silent, or this channel is closed. */
  void watch(ClientExchange batch) {
    watched.removeIf(ClientExchange::isOver);
    watched.add(batch);
    tickSoon();
  }

  /** True if there is an exchange, though the server may not have agreed to it yet. */
  boolean hasExchange() {
    return current != null;
  }

  /** True if there is an exchange, and no reason to think that the server will refuse it. */
  boolean isUsable() {
    return current != null && !refused;
  }

  /** True if the server has agreed to the exchange, and is not late with an answer. */
  boolean isAnswering() {
    return current != null && current.hasAgreed() && !isLate(current);
  }

  /** About how many bytes of an incomplete answer have arrived. */
  int arriving() {
    return current == null ? 0 : current.arriving();
  }

  private void tickSoon() {
    if (delay == 0 || delay > limits.connectTimeout()) {
      setTimer(limits.connectTimeout());
    }
  }

  /** The time since the last tick is not counted, so an exchange may be judged late, but never early. */
  private void setTimer(long millis) {
    exchangeFactory.context().owner().cancelTimer(timer);
    delay = millis;
    timer = exchangeFactory.context().owner().setTimer(millis, over -> tick());
  }

  private void tick() {
    long elapsed = delay;
    delay = 0;
    if (pause > 0) {
      pause = Math.max(0, pause - elapsed);
      pauseCut &= pause > 0;
    }
    for (ClientExchange exchange : List.copyOf(watched)) {
      endIfDead(exchange, elapsed);
    }
    watched.removeIf(ClientExchange::isOver);
    boolean misled = server == Server.WRONG || server == Server.MOVED;
    if (current != null && elapsed >= limits.connectTimeout() && (misled || isStalled(current))) {
      replace();
    }
    if (delay == 0 && (pause > 0 || !watched.isEmpty())) {
      setTimer(untilNextTick());
    }
  }

  /** An unused exchange needs no tick before its end. */
  private long untilNextTick() {
    if (current != null && watched.size() == 1 && pause == 0 && current.isUnused() && current.silence() > 0) {
      return limits.unusedTimeout() - current.silence();
    }
    return limits.connectTimeout();
  }

  private void endIfDead(ClientExchange exchange, long elapsed) {
    exchange.count(elapsed);
    if (exchange.awaitsAgreement() && exchange.silence() >= limits.connectTimeout()) {
      // a proxy may wait for the end of a request before it forwards it, but a stream does not end
      boolean inUse = exchange == current;
      exchange.endAsSilent(limits.connectTimeout());
      if (inUse) {
        listener.unanswered();
      }
    } else if (exchange.silence() >= (exchange.isUnused() ? limits.unusedTimeout()
      : limits.answerTimeout() + travelTime(exchange))) {
      exchange.endAsSilent(limits.answerTimeout());
    }
  }

  private boolean isLate(ClientExchange exchange) {
    return exchange.hasAgreed() && !exchange.isUnused() && exchange.silence() >= limits.connectTimeout();
  }

  /**
   * After a network failure, TCP repeats lost data at growing intervals, up to seconds after the network has recovered,
   * while a new connection works at once. But a large message is silent too while it travels. If its time is over, the
   * link may be slower than was assumed.
   */
  private boolean isStalled(ClientExchange exchange) {
    if (!isLate(exchange)) {
      return false;
    }
    long travel = travelTime(exchange);
    if (travel > 0 && listener.answersElsewhere()) {
      if (exchange.silence() < limits.connectTimeout() + travel) {
        return false;
      }
      slowest = Math.max(SLOW_LINK_BYTES_PER_MILLI / 16, slowest / 2);
    }
    return true;
  }

  /** The milliseconds that the open requests may need before the server can answer one, beyond the usual timeouts. */
  private long travelTime(ClientExchange exchange) {
    long bytes = exchange.silence() == 0 ? 0 : exchange.bulk();
    return bytes > RequestBacklog.BULK_BYTES / 4 ? bytes / slowest : 0;
  }

  /** Opens the next exchange. Each tick begins a new attempt, since TCP also repeats these at growing intervals. */
  private void replace() {
    if (next != null) {
      next.end("replaced");
    }
    if (watched.stream().filter(each -> each != current && !each.isOver()).count() < MAX_FINISHING_EXCHANGES) {
      next = exchangeFactory.stream(this);
      watched.add(next);
      next.connect(exchangeFactory.client());
    }
  }

  @Override
  public void agreed(ClientExchange exchange) {
    refused = false;
    ClientExchange replaced = current;
    if (exchange == next && replaced != null) {
      use(exchange);
      endIfAnswered(replaced);
    }
    listener.opened();
  }

  private void endIfAnswered(ClientExchange replaced) {
    if (replaced.isUnused()) {
      replaced.end("replaced");
    }
  }

  @Override
  public void answered(ClientExchange exchange, ClientExchange.Request request) {
    if (exchange != current) {
      endIfAnswered(exchange);
      return;
    }
    Future<?> answer = ((PendingCall<?, ?>) request).promise().future();
    boolean astray = isAstray(answer);
    if (astray) {
      learn(Server.WRONG);
    } else if (isOfAMember(answer.result())) {
      learn(Server.MEMBER);
    }
    // any server answers an introduction, so only its name can show that it is the wrong one
    if (astray || answer.result() instanceof JoinResponse) {
      exchangeFactory.hasMoved(exchange)
        .onSuccess(moved -> learn(moved && exchange == current ? Server.MOVED : Server.UNKNOWN));
    }
  }

  private void learn(Server seen) {
    server = seen.compareTo(server) > 0 ? seen : server;
  }

  /** Only the intended server gives these answers. */
  private static boolean isOfAMember(Object answer) {
    return answer instanceof AppendEntriesResponse || answer instanceof RequestVoteResponse
      || answer instanceof InstallSnapshotResponse;
  }

  /** True if another server than the intended one has answered; a command may have been forwarded in a circle. */
  private static boolean isAstray(Future<?> answer) {
    return (answer.result() instanceof CommandResponse response && response.reason() == Reason.TOO_MANY_HOPS)
      || (answer.cause() instanceof RejectedException rejected
      && (rejected.reason() == Reason.WRONG_SERVER || rejected.reason() == Reason.FOREIGN_CLUSTER));
  }

  @Override
  public void ended(ClientExchange exchange, String why) {
    if (exchange == next) {
      next = null;
    } else if (exchange == current) {
      use(next);
      lastFailure = exchangeFactory.address() + ": " + why;
      refused = !exchange.hasAgreed();
      connectionRefused = exchange.wasConnectionRefused();
      if (refused) {
        listener.failed(why);
      }
    }
  }

  /** Ends all exchanges. The link must send nothing more. */
  void close(String why) {
    exchangeFactory.context().owner().cancelTimer(timer);
    pause = 0;
    List.copyOf(watched).forEach(exchange -> exchange.end(why));
    watched.clear();
  }
}
