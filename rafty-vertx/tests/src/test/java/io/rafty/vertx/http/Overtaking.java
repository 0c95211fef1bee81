package io.rafty.vertx.http;

import io.rafty.vertx.internal.transport.exchange.RaftCall;
import io.rafty.vertx.internal.transport.link.PendingCall;
import io.rafty.vertx.internal.transport.link.PendingRequestOrdering;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.vertx.core.Future;

/** Lets a simulated peer decide which requests overtake others, by the same rule as a real peer. */
public final class Overtaking {

  private final PendingRequestOrdering backlog = new PendingRequestOrdering();

  /** A request is sent. Returns true if it overtakes those before it. */
  public <Q> boolean sends(WireMessageType<Q> kind, Q request, Future<?> answer) {
    @SuppressWarnings("unchecked") // its kind has just been compared
    RaftCall<Q, ?> type = (RaftCall<Q, ?>) RaftCall.ALL.stream().filter(each -> each.request() == kind)
      .findFirst().orElseThrow();
    PendingCall<Q, ?> call = new PendingCall<>(Frames.NO_GROUP, type, request);
    if (backlog.mayOvertake(call)) {
      return true;
    }
    backlog.begin(call);
    answer.onComplete(over -> backlog.end(call));
    return false;
  }
}
