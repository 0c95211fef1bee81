package io.rafty.vertx.http;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.transport.exchange.RaftCall;
import io.rafty.vertx.internal.transport.wire.WireFailure;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.internal.util.PendingPeerResponses;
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
import io.rafty.vertx.spi.RaftRequests;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/** Both ends of a transport that carries only bytes: see {@link WireCodec#peer} and {@link WireCodec#handler}. */
final class ByteTransportAdapter implements Peer {

  private static final String SEND = "the function given to WireCodec.peer()";

  private final Function<Buffer, Future<Buffer>> send;
  private final Supplier<Future<Void>> release;
  private final PendingPeerResponses pending = new PendingPeerResponses();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Promise<Void> released = Promise.promise();

  ByteTransportAdapter(Function<Buffer, Future<Buffer>> send, Supplier<Future<Void>> release) {
    this.send = send;
    this.release = release;
  }

  /** Passes an encoded request to a node, and encodes its response or its failure. */
  static Future<Buffer> handle(RaftRequests node, Buffer request) {
    return ExceptionSafeCalls.call(() -> perform(node, RaftCall.of(request), request)).otherwise(failure ->
      WireMessageType.FAILURE.encode(WireFailure.of(failure instanceof MalformedMessageException
        ? new RejectedException(RejectedException.Reason.MALFORMED, Failures.message(failure)) : failure)));
  }

  private static <Q, A> Future<Buffer> perform(RaftRequests node, RaftCall<Q, A> call, Buffer request) {
    // the node keeps slices of the request, and a transport may reuse its buffer
    return call.method().apply(node, call.request().decode(request.copy())).map(call.answer()::encode);
  }

  private <Q, A> Future<A> call(RaftCall<Q, A> call, Q request) {
    return pending.send(() -> ExceptionSafeCalls.callForResult(SEND, () -> send.apply(call.request().encode(request)))
      .compose(response -> call.answer().decodeAnswer(response.copy())));
  }

  @Override
  public Future<AppendEntriesResponse> appendEntries(AppendEntries request) {
    return call(RaftCall.APPEND_ENTRIES, request);
  }

  @Override
  public Future<RequestVoteResponse> requestVote(RequestVote request) {
    return call(RaftCall.REQUEST_VOTE, request);
  }

  @Override
  public Future<InstallSnapshotResponse> installSnapshot(InstallSnapshot request) {
    return call(RaftCall.INSTALL_SNAPSHOT, request);
  }

  @Override
  public Future<CommandResponse> command(CommandRequest request) {
    return call(RaftCall.COMMAND, request);
  }

  @Override
  public Future<JoinResponse> join(JoinRequest request) {
    return call(RaftCall.JOIN, request);
  }

  @Override
  public Future<Void> close() {
    if (closed.compareAndSet(false, true)) {
      pending.close(new UnknownOutcomeException("the peer is closed"));
      ExceptionSafeCalls.call(release).onComplete(released);
    }
    return released.future();
  }
}
