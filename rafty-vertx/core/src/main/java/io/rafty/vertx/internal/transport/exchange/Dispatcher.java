package io.rafty.vertx.internal.transport.exchange;

import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.WakeupBatcher;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.spi.RaftEndpoint;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Passes requests of other servers to the node, except malformed ones. It remembers the stream that the leader uses,
 * to tell the node if that breaks.
 */
public final class Dispatcher implements ServerExchange.Service {

  private record Leader(ServerExchange exchange, String id) {

    boolean sent(AppendEntries append, ServerExchange over) {
      return exchange == over && id.equals(append.leaderId().name());
    }
  }

  private final RaftEndpoint node;
  private volatile Optional<Leader> leader = Optional.empty();

  public Dispatcher(RaftEndpoint node) {
    this.node = node;
  }

  /** Handles a message that was posted on its own, outside an exchange. */
  public <Q, A> Future<A> perform(RaftCall<Q, A> call, Buffer message) {
    return perform(call, call.request().decode(message));
  }

  @Override
  public void take(ServerExchange exchange, long id, Buffer message) {
    take(exchange, id, message.length(), RaftCall.of(message), message);
  }

  /**
   * Handles a message that came over an exchange, in a request of {@code size} bytes, and answers it. May be called
   * from any thread.
   *
   * @throws MalformedMessageException if the message is not this type of request; the node was not called
   */
  public <Q, A> void take(ServerExchange exchange, long id, int size, RaftCall<Q, A> call, Buffer message) {
    if (call == RaftCall.COMMAND_BATCH) {
      takeBatch(exchange, id, size, WireMessageType.COMMAND_BATCH.decode(message));
    } else {
      exchange.answerLater(id, size, call.answer(), perform(call, message, exchange));
    }
  }

  private void takeBatch(ServerExchange exchange, long id, int size, CommandBatchRequest batch) {
    // The last response ends the request, so it takes the same way to the connection's context as the others.
    Promise<CommandBatchResponse> last = Promise.promise();
    exchange.answerLater(id, size, WireMessageType.COMMAND_BATCH_RESPONSE, last.future());
    BiConsumer<CommandBatchResponse, Throwable> send = (response, none) -> {
      if (response.last()) {
        last.tryComplete(response);
      } else if (!last.future().isComplete()) {
        exchange.answerInPart(id, response);
      }
    };
    ExceptionSafeCalls.call(() -> node.commands(batch,
      response -> on(exchange.context(), Future.succeededFuture(response), send))).onFailure(last::tryFail);
  }

  private <Q, A> Future<A> perform(RaftCall<Q, A> call, Buffer message, ServerExchange exchange) {
    Q request = call.request().decode(message);
    Optional<Leader> before = leader;
    Future<A> answer = perform(call, request);
    if (request instanceof AppendEntries append && !exchange.isBatch()
      && before.filter(known -> known.sent(append, exchange)).isEmpty()) {
      answer.onSuccess(response -> {
        // A former leader gets an answer, too, but with a later term than its own. A late answer does not count either:
        // the leader may have changed to another exchange meanwhile.
        if (response instanceof AppendEntriesResponse appended && appended.term() == append.term()
          && (leader == before || leader.isEmpty() && !exchange.isBroken())) {
          leader = Optional.of(new Leader(exchange, append.leaderId().name()));
          if (exchange.isBroken()) {
            broken(exchange);
          }
        }
      });
    }
    return answer;
  }

  @Override
  public void broken(ServerExchange exchange) {
    leader.filter(known -> known.exchange == exchange).ifPresent(known -> {
      leader = Optional.empty();
      node.disconnected(known.id);
    });
  }

  private <Q, A> Future<A> perform(RaftCall<Q, A> call, Q request) {
    return ExceptionSafeCalls.call(() -> call.method().apply(node, request));
  }

  /** Passes the result of a call, which may complete on any thread, to the context of a connection. */
  public static <T> void on(Context context, Future<T> call, BiConsumer<T, Throwable> end) {
    call.onComplete((result, failure) -> {
      if (Vertx.currentContext() == context && Context.isOnEventLoopThread()) {
        end.accept(result, failure);
      } else {
        WakeupBatcher.pass(context, () -> end.accept(result, failure));
      }
    });
  }
}
