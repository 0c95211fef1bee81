package io.rafty.vertx.http.link;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.conditions.MissingReportCause;
import io.rafty.vertx.http.exchange.ClientExchange;
import io.rafty.vertx.http.exchange.RaftCall;
import io.rafty.vertx.http.wire.Frames;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;

/**
 * A request without an answer yet.
 *
 * @param group  the group that the request is for, or {@link Frames#NO_GROUP} if the server has a single node
 * @param weight the bytes that count for the limits: at least the size of the request
 */
public record PendingCall<Q, A>(String group, RaftCall<Q, A> call, Q request, int weight, Promise<A> promise)
  implements ClientExchange.Request {

  public PendingCall(String group, RaftCall<Q, A> call, Q request) {
    this(group, call, request, call.weight().applyAsInt(request), Promise.promise());
  }

  @Override
  public int appendTo(Buffer out, int version, long id) {
    return Frames.append(out, version, id, group, call.request(), request);
  }

  /** A single node has one message for a peer in a turn, but may forward any number of commands. */
  @Override
  public boolean travelsAlone() {
    return group.equals(Frames.NO_GROUP) && call != RaftCall.COMMAND;
  }

  @Override
  public void answered(Buffer message) {
    call.answer().decodeAnswer(message).onComplete(promise);
  }

  @Override
  public void unwritable(RuntimeException why) {
    promise.fail(why);
  }

  @Override
  public void connectionRefused(String why) {
    if (call == RaftCall.COMMAND) {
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
    if (call == RaftCall.COMMAND) {
      promise.tryFail(new RejectedException(reason, why));
    } else {
      lost(why);
    }
  }
}
