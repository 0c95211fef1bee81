package io.rafty.vertx.internal.transport.link;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.transport.exchange.ClientExchange;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVoteResponse;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stream to another server that reconnects when it is lost. A single timer detects dead connections:
 *
 * <ul>
 * <li>An exchange is <em>replaced</em> if it owes an answer and is silent for one tick, if the wrong server answers, or
 * if the server's name has moved. It keeps its open requests, whose answers may still arrive.
 * <li>An exchange is <em>ended</em> if the server does not agree to it, or is silent for as long as {@link PeerLimits}
 * allow.
 * </ul>
 *
 * <p>All state is confined to the link's context.
 */
final class ReconnectingStream implements ClientExchange.Owner {

  /** The callbacks from a stream to its link. The defaults suit a bypass stream, used for overtaking requests. */
  interface Listener {

    /** The current exchange has connected, and waits for the server to accept it. */
    default void asked(ClientExchange exchange) {
    }

    /** The server has accepted an exchange. */
    default void opened() {
    }

    /** An attempt to open an exchange has failed. */
    default void failed(String why) {
    }

    /** The failed attempt had connected, but has timed out without a response. */
    default void unanswered() {
    }

    /** True if the server responds on another stream, so that a large message may explain this stream's silence. */
    default boolean answersElsewhere() {
      return false;
    }
  }

  /** Which server is at the other end of the current exchange. Each constant overrides the earlier ones. */
  private enum Server {
    UNKNOWN,
    /** It has rejected a message as meant for another server. The name may resolve to the right server by now. */
    WRONG,
    /** It is a member of some group. Rejections for other groups must not cost that group its connection. */
    MEMBER,
    /**
     * The server's name now resolves to another address. Responses cannot reveal that, because a member that was
     * reached under another server's name responds like any member.
     */
    MOVED
  }

  /**
   * The maximum number of replaced exchanges that may still be open. The network may fail several times before TCP
   * notices the first failure, but further exchanges would flood a slow server.
   */
  private static final int MAX_FINISHING_EXCHANGES = 3;

  /** The assumed speed for bulk data: 1 Mbit/s. It is lowered if the link proves slower. */
  private static final int SLOW_LINK_BYTES_PER_MILLI = 125;

  private final HttpExchangeFactory exchangeFactory;
  private final PeerLimits limits;
  private final Listener listener;
  /** All exchanges that may still be open: the current and the next one, replaced exchanges, and batches. */
  private final List<ClientExchange> watched = new ArrayList<>();
  private @Nullable ClientExchange current;
  /** Replaces the current exchange once the server has accepted it. */
  private @Nullable ClientExchange next;
  private Server server = Server.UNKNOWN;
  /** The only state that other threads read. */
  private volatile boolean readsCommandBatches;
  private int assumedBytesPerMilli = SLOW_LINK_BYTES_PER_MILLI;
  private String lastFailure = "";
  private boolean refused;
  private boolean connectionRefused;
  /** The milliseconds that are left until the next attempt to connect. */
  private long pause;
  private boolean pauseSkipped;
  private long timer = -1;
  /** The delay for which the timer was set, or 0 if it is not running. These delays are this class's only clock. */
  private long delay;

  ReconnectingStream(HttpExchangeFactory exchangeFactory, Listener listener) {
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

  /** Opens an exchange, unless there is one or the last attempt was too recent, and starts the next backoff. */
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
    noteVersion();
  }

  private void noteVersion() {
    readsCommandBatches = current != null && current.readsCommandBatches();
  }

  /** True if the current exchange can carry batches of commands. May be called from any thread. */
  boolean readsCommandBatches() {
    return readsCommandBatches;
  }

  /**
   * Lets the next request connect at once. Two pauses in a row are never skipped, because the network may work in one
   * direction only.
   */
  void endPause() {
    if (current == null && pause > 0 && !pauseSkipped) {
      pause = 0;
      pauseSkipped = true;
    }
  }

  /** Ends a batch if its server stops responding, or if this stream is closed. */
  void watch(ClientExchange batch) {
    watched.removeIf(ClientExchange::isOver);
    watched.add(batch);
    tickSoon();
  }

  /** True if there is an exchange, though the server may not have accepted it yet. */
  boolean hasExchange() {
    return current != null;
  }

  /** True if there is an exchange, and no reason to expect that the server will reject it. */
  boolean isUsable() {
    return current != null && !refused;
  }

  /** True if the server has accepted the exchange, and no response is overdue. */
  boolean isAnswering() {
    return current != null && current.hasAgreed() && !isLate(current);
  }

  /** Approximately how many bytes of an incomplete response have arrived. */
  int arriving() {
    return current == null ? 0 : current.arriving();
  }

  private void tickSoon() {
    if (delay == 0 || delay > limits.connectTimeout()) {
      setTimer(limits.connectTimeout());
    }
  }

  /** The time since the last tick is not counted, so a timeout may fire late, but never early. */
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
      pauseSkipped &= pause > 0;
    }
    for (ClientExchange exchange : List.copyOf(watched)) {
      endIfDead(exchange, elapsed);
    }
    watched.removeIf(ClientExchange::isOver);
    boolean wrongServer = server == Server.WRONG || server == Server.MOVED;
    if (current != null && elapsed >= limits.connectTimeout() && (wrongServer || isStalled(current))) {
      replace();
    }
    if (delay == 0 && (pause > 0 || !watched.isEmpty())) {
      setTimer(untilNextTick());
    }
  }

  /** Returns the milliseconds until the next tick. An unused exchange needs no tick until it is due to be closed. */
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
   * After a network failure, TCP retransmits with exponential backoff, up to seconds after the network has recovered,
   * while a new connection works at once. But an exchange is also silent while a large message is in transit. If that
   * message takes longer than expected, the link may be slower than assumed.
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
      assumedBytesPerMilli = Math.max(SLOW_LINK_BYTES_PER_MILLI / 16, assumedBytesPerMilli / 2);
    }
    return true;
  }

  /** The transmission time of the pending requests in milliseconds, which is added to the usual timeouts. */
  private long travelTime(ClientExchange exchange) {
    long bytes = exchange.silence() == 0 ? 0 : exchange.bulk();
    return bytes > PendingRequestOrdering.BULK_BYTES / 4 ? bytes / assumedBytesPerMilli : 0;
  }

  /** Opens the next exchange. Each tick starts a new attempt, because TCP also backs off between connect attempts. */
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
  public void asked(ClientExchange exchange) {
    if (exchange == current) {
      listener.asked(exchange);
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
    noteVersion();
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
    boolean misrouted = isMisrouted(answer);
    if (misrouted) {
      learn(Server.WRONG);
    } else if (isOfAMember(answer.result())) {
      learn(Server.MEMBER);
    }
    // any server responds to a join request, so only a new lookup of the name can show that this is the wrong server
    if (misrouted || answer.result() instanceof JoinResponse) {
      exchangeFactory.hasMoved(exchange)
        .onSuccess(moved -> learn(moved && exchange == current ? Server.MOVED : Server.UNKNOWN));
    }
  }

  private void learn(Server seen) {
    server = seen.compareTo(server) > 0 ? seen : server;
  }

  /** Only the intended server sends these responses. */
  private static boolean isOfAMember(Object answer) {
    return answer instanceof AppendEntriesResponse || answer instanceof RequestVoteResponse
      || answer instanceof InstallSnapshotResponse;
  }

  /** True if the response is not from the intended server; a command may have been forwarded in a loop. */
  private static boolean isMisrouted(Future<?> answer) {
    Object result = answer.result() instanceof CommandBatchResponse last ? last.outcomes().getLast() : answer.result();
    return (result instanceof CommandResponse response && response.reason() == Reason.TOO_MANY_HOPS)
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
