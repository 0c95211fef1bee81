package io.rafty.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.ConnectException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Makes requests between running nodes fail with a {@link PeerError}. By default, a cut link is merely silent. */
final class LinkErrors {

  private record Link(String from, String to) {
  }

  private final Fleet fleet;
  private final Set<Link> withoutRaft = new HashSet<>();
  /** The links on which a connection attempt has failed, each with the time of its repair. */
  private final Map<Link, Long> unconnectedUntil = new HashMap<>();
  private Optional<PeerError> error = Optional.empty();
  private long delayMillis;

  LinkErrors(Fleet fleet) {
    this.fleet = fleet;
  }

  /** From now on, each request to a running node over a cut link fails with this error. */
  void failCutLinksWith(PeerError failure) {
    failCutLinksWith(failure, failure.delayMillis());
  }

  /** The same, but the caller waits for the error for this time. */
  void failCutLinksWith(PeerError failure, long millis) {
    delayMillis = millis;
    fleet.happens("cut links fail with " + failure, "network");
    error = Optional.of(failure);
    fleet.respondsToEveryPoll = true;
  }

  /** Fails the Raft messages between these nodes and all others, while their roll calls succeed. */
  void failRaftMessages(List<SimNode> side) {
    fleet.happens("Raft messages fail", side);
    fleet.nodes().stream().filter(other -> !side.contains(other)).forEach(other -> side.forEach(node -> {
      withoutRaft.add(new Link(node.address, other.address));
      withoutRaft.add(new Link(other.address, node.address));
    }));
  }

  /** Sends a request of the cluster manager itself. It times out as a real request does, which ends a long poll. */
  <A> Future<A> sendRollCall(SimNode from, String to, Supplier<Future<A>> request) {
    if (error.isEmpty()) {
      return request.get();
    }
    Promise<A> response = Promise.promise();
    Future<A> sent = isCut(from, to) ? fail(from, to) : request.get();
    from.host.atMost(PeerError.RESPONSE_TIMEOUT.delayMillis(), sent).onComplete(over ->
      response.handle(sent.isComplete() ? sent : Future.failedFuture(PeerError.RESPONSE_TIMEOUT.exception())));
    return response.future();
  }

  <A> Future<A> sendRaftMessage(SimNode from, String to, Supplier<Future<A>> request) {
    boolean fails = error.isPresent() && (isCut(from, to) || withoutRaft.contains(new Link(from.address, to)));
    return fails ? fail(from, to) : request.get();
  }

  private boolean isCut(SimNode from, String to) {
    return fleet.network.isCut(from.address, to) && fleet.at(to).isPresent();
  }

  private <A> Future<A> fail(SimNode from, String to) {
    PeerError failure = error.orElseThrow();
    Throwable cause = failure.exception();
    if (cause instanceof ConnectException) {
      unconnectedUntil.put(new Link(from.address, to), Long.MAX_VALUE);
    }
    return Future.future(response -> from.host.env().schedule(delayMillis, () -> response.fail(cause)));
  }

  /**
   * True if the event bus may avoid a node, because a recent attempt to connect has failed. A pending attempt must time
   * out first.
   */
  boolean failedToConnectLately(SimNode from, SimNode to) {
    return unconnectedUntil.getOrDefault(new Link(from.address, to.address), Long.MIN_VALUE)
      > fleet.now() - 2 * PeerError.CONNECT_TIMEOUT.delayMillis();
  }

  void heal() {
    withoutRaft.clear();
    unconnectedUntil.replaceAll((link, until) -> Math.min(until, fleet.now()));
  }
}
