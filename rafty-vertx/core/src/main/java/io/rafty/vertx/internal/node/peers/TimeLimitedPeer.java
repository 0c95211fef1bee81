package io.rafty.vertx.internal.node.peers;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the peer of an application, which need not have timeouts. If a method gets no response for
 * {@link NodeContext#callTimeout()}, the peer is closed, and the next call creates a new peer. A null result counts as
 * a failure. Calls with entries or snapshot data are tracked separately from calls without data, because a transport
 * may lose only large messages. Used on the node's thread.
 */
final class TimeLimitedPeer implements Peer {

  private static final String CONNECT = "PeersProvider.connect()";
  private static final String CLOSE = "Peer.close()";
  private static final String COMMAND = "Peer.command()";

  /** An extended timeout for data is reset once no call with data has timed out for this many times that timeout. */
  private static final int TIMEOUTS_UNTIL_RESET = 30;

  /** The calls of one method that have begun since its last response, and have not ended. */
  private static final class Unanswered {

    private final long since;
    private final boolean withData;
    private int count;

    private Unanswered(long since, boolean withData) {
      this.since = since;
      this.withData = withData;
    }
  }

  private final NodeContext context;
  private final Supplier<Peer> connect;
  private final PeerFailureReporter failures;
  private final Map<String, Unanswered> unanswered = new TreeMap<>();
  private Optional<Peer> peer;
  /** Counts the peers that were closed. Their late results say nothing about the current peer. */
  private int generation;
  /**
   * The factor for the timeout of calls with data. It doubles whenever such a call times out, so that even the largest
   * message eventually arrives on a slow link.
   */
  private long dataTimeoutFactor = 1;
  private long dataGivenUpAt;
  private volatile boolean closeHasFailed;

  /** Creates the wrapper; {@code first} is empty if {@code connect} has failed. */
  TimeLimitedPeer(NodeContext context, Optional<Peer> first, Supplier<Peer> connect, PeerFailureReporter failures) {
    this.context = context;
    this.peer = first;
    this.connect = connect;
    this.failures = failures;
  }

  @Override
  public Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
    boolean withData = !request.entries().isEmpty();
    return call(withData ? "Peer.appendEntries() with entries" : "Peer.appendEntries()", withData,
      open -> open.appendEntries(request));
  }

  @Override
  public Future<RequestVoteResponse> requestVote(RequestVote request) {
    return call("Peer.requestVote()", false, open -> open.requestVote(request));
  }

  @Override
  public Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
    boolean withData = request.data().length() > 0;
    return call(withData ? "Peer.installSnapshot() with data" : "Peer.installSnapshot()", withData,
      open -> open.installSnapshot(request));
  }

  @Override
  public Future<CommandResponse> command(CommandRequest request) {
    return call(COMMAND, false, open -> open.command(request));
  }

  @Override
  public Future<JoinResponse> join(JoinRequest request) {
    return call("Peer.join()", false, open -> open.join(request));
  }

  private <T> Future<T> call(String method, boolean withData, Function<Peer, Future<T>> request) {
    Optional<Throwable> unconnected = ensureConnected();
    if (unconnected.isPresent()) {
      return Future.failedFuture(unconnected.get());
    }
    long began = context.now();
    int calledGeneration = generation;
    Unanswered calls = unanswered.computeIfAbsent(method, first -> new Unanswered(began, withData));
    calls.count++;
    Future<T> response = ExceptionSafeCalls.callForResult(method, () -> {
      try {
        return request.apply(peer.orElseThrow());
      } catch (Throwable thrown) {
        failures.threw(method, thrown);
        throw thrown;
      }
    });
    context.back(response, (result, failure) -> {
      if (calledGeneration == generation) {
        ended(method, began, calls, failure);
      }
    });
    return response;
  }

  private Optional<Throwable> ensureConnected() {
    if (peer.isPresent()) {
      return Optional.empty();
    }
    Optional<Throwable> thrown = ExceptionSafeCalls.run(() -> peer = Optional.of(connect.get()));
    thrown.ifPresentOrElse(cause -> failures.threw(CONNECT, cause), () -> failures.ended(CONNECT));
    return thrown;
  }

  /**
   * Records the end of a call. A rejection counts as a response, unless it says that the request was malformed. Any
   * other failure leaves the remaining calls of that method unanswered.
   */
  private void ended(String method, long began, Unanswered calls, @Nullable Throwable failure) {
    if (failure == null
      || (failure instanceof RejectedException rejected && rejected.reason() != RejectedException.Reason.MALFORMED)) {
      unanswered.remove(method);
      failures.ended(method);
      return;
    }
    if (--calls.count == 0) {
      unanswered.remove(method, calls);
    }
    failures.failed(method, began, failure);
  }

  /** Closes the peer if one of its methods has had no response for too long. */
  void tick(long now) {
    long timeout = context.callTimeout();
    boolean sendsData = unanswered.values().stream().anyMatch(calls -> calls.withData);
    if (!sendsData && now - dataGivenUpAt > TIMEOUTS_UNTIL_RESET * timeout * dataTimeoutFactor) {
      dataTimeoutFactor = 1;
    }
    failures.forgetBefore(now - timeout, unanswered::containsKey);
    // While data is being sent, all calls get its longer timeout, because they may wait behind the data. A command gets
    // extra time, because the leader may need the whole request timeout for it.
    long limit = sendsData ? timeout * dataTimeoutFactor : timeout;
    unanswered.entrySet().stream().filter(each -> now - each.getValue().since
      > limit + (each.getKey().equals(COMMAND) ? context.options().getRequestTimeout() : 0)).findFirst()
      .ifPresent(silent -> {
        failures.failed(silent.getKey(), silent.getValue().since, new UnknownOutcomeException("no response for more"
          + " than " + limit + " ms, so the node closes this Peer and creates a new Peer"));
        if (sendsData) {
          dataTimeoutFactor *= 2;
          dataGivenUpAt = now;
        }
        closePeer();
      });
  }

  @Override
  public void warmUp() {
    ensureConnected();
    peer.ifPresent(Peer::warmUp);
  }

  @Override
  public void heardFrom() {
    peer.ifPresent(Peer::heardFrom);
  }

  @Override
  public Future<Void> close() {
    failures.forgetBefore(Long.MAX_VALUE, method -> false);
    return closePeer();
  }

  private Future<Void> closePeer() {
    Optional<Peer> closing = peer;
    peer = Optional.empty();
    generation++;
    unanswered.clear();
    return closing.map(open -> ExceptionSafeCalls.call(CLOSE, open::close)).orElseGet(Future::succeededFuture)
      .onFailure(cause -> {
        if (!closeHasFailed) {
          closeHasFailed = true;
          context.lines().trouble(CLOSE + " has failed", cause);
        }
      });
  }
}
