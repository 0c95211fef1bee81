package io.rafty.vertx.internal.node.peers;

import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandResponse;
import io.vertx.core.Completable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commands of a batch that this server has sent to the leader. Gives each of them exactly one outcome. */
final class ForwardedBatch {

  /** By position in the batch; null once the command has its outcome. */
  private final List<@Nullable Completable<Answer>> handlers;
  private final Consumer<@Nullable Throwable> ended;

  /** {@code ended} is called before the handler of each command, with its failure if it has one. */
  ForwardedBatch(List<Completable<Answer>> handlers, Consumer<@Nullable Throwable> ended) {
    this.handlers = new ArrayList<>(handlers);
    this.ended = ended;
  }

  /** Delivers the outcomes in a response. Its positions must be within the batch, which the transport has checked. */
  void received(CommandBatchResponse response) {
    int position = response.first();
    for (CommandResponse outcome : response.outcomes()) {
      if (outcome.outcome() == CommandResponse.Outcome.RESULT) {
        end(position++, Answer.read(outcome.result()), null);
      } else {
        end(position++, null, outcome.toFuture().cause());
      }
    }
    if (response.last() && handlers.stream().anyMatch(handler -> handler != null)) {
      failRest(new UnknownOutcomeException("the leader has dropped the response, because unread responses had reached"
        + " their memory limit; the command may have taken effect"));
    }
  }

  /** Fails the commands that have no outcome yet. */
  void failRest(Throwable failure) {
    for (int position = 0; position < handlers.size(); position++) {
      end(position, null, failure);
    }
  }

  private void end(int position, @Nullable Answer answer, @Nullable Throwable failure) {
    Completable<Answer> handler = handlers.set(position, null);
    if (handler != null) {
      ended.accept(failure);
      handler.complete(answer, failure);
    }
  }
}
