package io.rafty.vertx.internal.transport.link;

import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.internal.transport.exchange.ClientExchange;
import io.rafty.vertx.internal.util.WakeupBatcher;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.util.Optional;

/**
 * The connection to another server, for one peer or for those of all groups. It chooses the way of each request: the
 * main {@link ReconnectingStream}, a second one, or {@link BufferingProxyFallback} where no stream gets through.
 * {@code HttpPeer} describes its behavior. All state belongs to its context.
 *
 * <p>While bulk data is on its way, heartbeats, votes and other small requests take the second channel, the
 * <em>bypass</em>. Its exchange ends by itself when it is no longer used.
 */
public final class Link implements ReconnectingStream.Listener {

  private record Refusal(Reason reason, String why) {
  }

  private final HttpExchangeFactory dialer;
  private final Context context;
  private final OpenRequests requests;
  private final OutageReporter outage;
  private final ReconnectingStream main;
  private final PendingRequestOrdering backlog = new PendingRequestOrdering();
  private final ReconnectingStream bypass;
  private final PendingRequestOrdering bypassBacklog = new PendingRequestOrdering();
  private final BufferingProxyFallback batches;
  /** Why every request fails: the address is not valid, or the link is closed. */
  private Optional<Refusal> refusal = Optional.empty();

  /**
   * Creates the connection, but does not connect yet. If the address is not valid, every request fails, with a message
   * that says so.
   *
   * @param guarded true if keys or secrets protect the connection: a wrong one is reported at once
   */
  public Link(HttpExchangeFactory dialer, boolean guarded) {
    this.dialer = dialer;
    this.context = dialer.context();
    this.requests = new OpenRequests(dialer.limits().wire());
    this.outage = new OutageReporter(context.owner(), guarded ? 0 : 2 * dialer.limits().connectTimeout());
    this.main = new ReconnectingStream(dialer, this);
    this.bypass = new ReconnectingStream(dialer, new ReconnectingStream.Listener() { });
    this.batches = new BufferingProxyFallback(dialer, main, outage);
    try {
      PeerAddress.parse(dialer.address());
    } catch (IllegalArgumentException e) {
      refusal = Optional.of(new Refusal(Reason.NO_LEADER, e.getMessage()));
    }
  }

  public String address() {
    return dialer.address();
  }

  /** True if the server has agreed to batches of commands on the main stream. May be called from any thread. */
  public boolean readsCommandBatches() {
    return main.readsCommandBatches();
  }

  public <Q, A> Future<A> call(PendingCall<Q, A> pending) {
    if (isOnContext()) {
      route(pending);
    } else {
      WakeupBatcher.pass(context, () -> route(pending));
    }
    return pending.promise().future();
  }

  private void route(PendingCall<?, ?> call) {
    if (refuses(call)) {
      return;
    }
    if (requests.full(call)) {
      call.notSent(Reason.OVERLOADED, requests + " to " + address() + " are still waiting for a response");
    } else if (batches.areInUse()) {
      Optional<PendingCall<?, ?>> awaited = backlog.isCongested() ? backlog.predecessor(call) : Optional.empty();
      begin(call, backlog);
      // batches that share a slow link arrive in any order
      awaited.ifPresentOrElse(first -> first.promise().future().onComplete(over -> send(call)), () -> send(call));
    } else if (bypasses(call)) {
      begin(call, bypassBacklog);
      bypass.send(call);
    } else {
      begin(call, backlog);
      main.send(call);
    }
    if (isCongested()) {
      // at once, since connecting takes some round trips
      bypass.open(dialer.limits().pause());
    }
  }

  private boolean refuses(PendingCall<?, ?> call) {
    if (refusal.isPresent()) {
      call.notSent(refusal.get().reason(), refusal.get().why());
    }
    return refusal.isPresent();
  }

  private void begin(PendingCall<?, ?> call, PendingRequestOrdering way) {
    requests.begin(call);
    way.begin(call);
    call.promise().future().onComplete((answer, failure) -> {
      requests.end(call);
      way.end(call);
    });
  }

  /** Sends a request that was meant for a batch. While it waited, the link may have closed, or a stream passed. */
  private void send(PendingCall<?, ?> call) {
    if (refuses(call)) {
      return;
    }
    if (batches.areInUse()) {
      batches.send(call);
    } else {
      main.send(call);
    }
  }

  /** A bypass that cannot be opened is not used: a late heartbeat is better than none. */
  private boolean bypasses(PendingCall<?, ?> call) {
    if (!isCongested() || !backlog.mayOvertake(call)) {
      return false;
    }
    bypass.open(dialer.limits().pause());
    return bypass.isUsable() && !(PendingRequestOrdering.isCommand(call) && bypassBacklog.isCongested());
  }

  private boolean isCongested() {
    return main.hasExchange() && !batches.areInUse() && refusal.isEmpty()
      && (backlog.isCongested() || main.arriving() > PendingRequestOrdering.BULK_BYTES);
  }

  /** Opens the exchange, unless it is open already or the last attempt was too recent. */
  public void warmUp() {
    onContext(() -> {
      if (refusal.isEmpty()) {
        main.open(batches.pause());
      }
    });
  }

  /** Lets the next request connect at once, because the server has been heard from. */
  public void endPause() {
    onContext(main::endPause);
  }

  /** Registers a listener for the reason why no exchange can be opened, and reports the current reason, if any. */
  public void addListener(Handler<String> listener) {
    onContext(() -> outage.addListener(listener));
  }

  public void removeListener(Handler<String> listener) {
    onContext(() -> outage.removeListener(listener));
  }

  private void onContext(Runnable task) {
    if (isOnContext()) {
      task.run();
    } else {
      context.runOnContext(hop -> task.run());
    }
  }

  private boolean isOnContext() {
    return Vertx.currentContext() == context && Context.isOnEventLoopThread();
  }

  @Override
  public void asked(ClientExchange exchange) {
    batches.streamAsked(exchange);
  }

  @Override
  public void opened() {
    batches.streamPassed();
    outage.ended();
  }

  @Override
  public void failed(String why) {
    if (!batches.areInUse()) {
      outage.failed(why);
    }
  }

  @Override
  public void unanswered() {
    if (refusal.isEmpty()) {
      batches.streamUnanswered();
    }
  }

  @Override
  public boolean answersElsewhere() {
    return bypass.isAnswering();
  }

  public Future<Void> close() {
    return Future.future(done -> onContext(() -> {
      String why = "the connection to " + address() + " is closed";
      refusal = Optional.of(new Refusal(Reason.STOPPED, why));
      outage.close();
      batches.close(why);
      main.close(why);
      bypass.close(why);
      done.complete();
    }));
  }
}
