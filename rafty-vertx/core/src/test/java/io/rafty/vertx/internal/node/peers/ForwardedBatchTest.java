package io.rafty.vertx.internal.node.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandResponse;
import io.vertx.core.Completable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each command of a batch gets one outcome, whatever the leader sends. */
class ForwardedBatchTest {

  private static final RejectedException REJECTION = new RejectedException(RejectedException.Reason.OVERLOADED, "");
  private static final CommandResponse RESULT = CommandResponse.result(Answer.EMPTY.toBuffer());

  private final List<String> outcomes = new ArrayList<>();
  private int ended;
  private final ForwardedBatch batch =
    new ForwardedBatch(IntStream.range(0, 3).mapToObj(this::handler).toList(), failure -> ended++);

  private Completable<Answer> handler(int position) {
    return (answer, failure) ->
      outcomes.add(position + " " + (failure == null ? answer.kind() : failure.getClass().getSimpleName()));
  }

  @Test
  void aCommandWhoseResponseWasDroppedIsUnknownAlthoughTheLastCommandIsRejected() {
    batch.received(new CommandBatchResponse(1, List.of(RESULT), false));
    batch.received(new CommandBatchResponse(2, List.of(CommandResponse.failure(REJECTION)), true));

    assertEquals(List.of("1 RESULT", "2 RejectedException", "0 UnknownOutcomeException"), outcomes);
    assertEquals(3, ended);
  }

  @Test
  void onlyTheFirstOutcomeOfACommandCounts() {
    batch.received(new CommandBatchResponse(0, List.of(RESULT), false));
    batch.received(new CommandBatchResponse(0, List.of(CommandResponse.failure(REJECTION), RESULT), false));
    batch.failRest(new IllegalStateException("the connection is lost"));
    batch.received(new CommandBatchResponse(2, List.of(RESULT), true));

    assertEquals(List.of("0 RESULT", "1 RESULT", "2 IllegalStateException"), outcomes);
    assertEquals(3, ended);
  }
}
