package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.internal.util.BuiltInMarker;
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
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A connection that keeps the sides of a fork apart, so that neither side overwrites the log of the other. At the first
 * contact, and after a silence, it holds requests back until the two replicas have been compared. A fork takes longer
 * to arise than that silence, since it needs the start of a node and an election.
 */
final class CheckedPeer implements Peer, BuiltInMarker {

  private final Host host;
  private final Timing timing;
  private final Peer peer;
  private final BooleanSupplier running;
  private final Supplier<Future<?>> check;
  private final List<Promise<Void>> held = new ArrayList<>();
  private long trustedUntil = Long.MIN_VALUE;

  /**
   * Wraps a connection.
   *
   * @param running tells whether this node's replica has read its folder, and can be compared
   * @param check succeeds if the other replica may get messages. It need not complete
   */
  CheckedPeer(Self self, Peer peer, BooleanSupplier running, Supplier<Future<?>> check) {
    this.host = self.host();
    this.timing = self.timing();
    this.peer = peer;
    this.running = running;
    this.check = check;
  }

  private <T> Future<T> send(Supplier<Future<T>> request) {
    long now = host.env().now();
    if (now < trustedUntil && held.isEmpty()) {
      // Trust counts from the time of the request, since the response may have been delayed by a partition.
      return request.get().onSuccess(response -> trustedUntil = Math.max(trustedUntil, now + timing.answer()));
    }
    Promise<Void> released = Promise.promise();
    held.add(released);
    Future<T> response = released.future().compose(checked -> request.get());
    if (held.size() == 1) {
      check();
    }
    return response;
  }

  /**
   * Sends a request that a replica may make before it is running. Such a replica cannot be compared yet, so its request
   * skips the check, and the response does not make the peer trusted.
   */
  private <T> Future<T> ask(Supplier<Future<T>> request) {
    return running.getAsBoolean() ? send(request) : request.get();
  }

  /**
   * Compares the replicas, and then sends or fails the held requests. A check that succeeds too late for those requests
   * still counts for later requests. Otherwise a busy node would never receive any request.
   */
  private void check() {
    long begin = host.env().now();
    Future<?> checked = check.get().onSuccess(passed -> {
      long now = host.env().now();
      trustedUntil = now - begin < timing.isolation() ? now + timing.answer() : trustedUntil;
    });
    host.atMost(timing.contact(), checked).onComplete(over -> release(checked.failed() ? checked.cause()
      : new IOException("the node does not respond")));
  }

  private void release(Throwable otherwise) {
    boolean trusted = host.env().now() < trustedUntil;
    List<Promise<Void>> due = List.copyOf(held);
    held.clear();
    due.forEach(trusted ? Promise::complete : request -> request.fail(otherwise));
  }

  @Override
  public Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
    return send(() -> peer.appendEntries(request));
  }

  @Override
  public Future<RequestVoteResponse> requestVote(RequestVote request) {
    return send(() -> peer.requestVote(request));
  }

  @Override
  public Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
    return send(() -> peer.installSnapshot(request));
  }

  @Override
  public Future<JoinResponse> join(JoinRequest request) {
    return ask(() -> peer.join(request));
  }

  /**
   * Checks the peer only for inspections, which may go to any member. Other commands need no check, because they go to
   * a leader from which this replica has just heard.
   */
  @Override
  public Future<CommandResponse> command(CommandRequest request) {
    return request.kind() == CommandRequest.Kind.INSPECT ? ask(() -> peer.command(request)) : peer.command(request);
  }

  @Override
  public void warmUp() {
    peer.warmUp();
  }

  @Override
  public void heardFrom() {
    peer.heardFrom();
  }

  @Override
  public void onFailing(Handler<String> handler) {
    peer.onFailing(handler);
  }

  @Override
  public Future<Void> close() {
    trustedUntil = Long.MIN_VALUE;
    release(new IOException("the connection is closed"));
    return peer.close();
  }
}
