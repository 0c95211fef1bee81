package io.rafty.vertx.internal.transport.link;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.internal.health.conditions.MissingReportCause;
import io.rafty.vertx.internal.transport.exchange.ClientExchange;
import io.rafty.vertx.internal.transport.exchange.RaftCall;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;

/**
 * A request without an answer yet.
 *
 * @param group  the group that the request is for, or {@link Frames#NO_GROUP} if the server has a single node
 * @param weight the bytes that count for the limits: at least the size of the request
 * @param parts  gets each response to a {@link CommandBatchRequest}; the last one also completes the promise
 */
public record PendingCall<Q, A>(String group, RaftCall<Q, A> call, Q request, int weight, Promise<A> promise,
                                Handler<CommandBatchResponse> parts) implements ClientExchange.Request {

  public PendingCall(String group, RaftCall<Q, A> call, Q request) {
    this(group, call, request, part -> { });
  }

  public PendingCall(String group, RaftCall<Q, A> call, Q request, Handler<CommandBatchResponse> parts) {
    this(group, call, request, call.weight().applyAsInt(request), Promise.promise(), parts);
  }

  /** The number of requests that this call counts as. */
  int count() {
    return request instanceof CommandBatchRequest batch ? batch.commands().size() : 1;
  }

  /** True for the requests that a server passes on for its callers, as opposed to the messages of the protocol. */
  boolean isForwarded() {
    return call == RaftCall.COMMAND || call == RaftCall.COMMAND_BATCH;
  }

  @Override
  public int appendTo(Buffer out, int version, long id) {
    if (call == RaftCall.COMMAND_BATCH && version < WireVersion.BATCHES) {
      throw new RejectedException(RejectedException.Reason.NO_LEADER,
        "the connection to the leader has changed: retry a little later");
    }
    return Frames.append(out, version, id, group, call.request(), request);
  }

  /** A single node has one message for a peer in a turn, but may forward any number of commands. */
  @Override
  public boolean travelsAlone() {
    return group.equals(Frames.NO_GROUP) && !isForwarded();
  }

  @Override
  public void answered(Buffer message) {
    Future<A> answer = call.answer().decodeAnswer(message);
    if (answer.result() instanceof CommandBatchResponse part) {
      if (part.first() > count() - part.outcomes().size()) {
        throw new MalformedMessageException("received " + part.outcomes().size() + " outcomes from position "
          + part.first() + " on, for a batch of " + count() + " commands");
      }
      parts.handle(part);
      if (!part.last()) {
        return;
      }
    }
    answer.onComplete(promise);
  }

  @Override
  public boolean awaitsMore() {
    return !promise.future().isComplete();
  }

  @Override
  public void unwritable(RuntimeException why) {
    promise.fail(why);
  }

  @Override
  public void connectionRefused(String why) {
    if (isForwarded()) {
      promise.tryFail(new RejectedException(RejectedException.Reason.NO_LEADER, why)
        .initCause(new MissingReportCause(MissingReportCause.Cause.DOWN)));
    } else {
      lost(why);
    }
  }

  @Override
  public void lost(String why) {
    promise.tryFail(new UnknownOutcomeException(why));
  }

  /**
   * Fails a request that was certainly not sent. A command is rejected, so that it can be sent again. For all other
   * requests the protocol treats connection failures as unknown outcomes, and would mistake a rejection for an answer.
   */
  @Override
  public void notSent(RejectedException.Reason reason, String why) {
    if (isForwarded()) {
      promise.tryFail(new RejectedException(reason, why));
    } else {
      lost(why);
    }
  }
}
