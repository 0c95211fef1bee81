package io.rafty.vertx.internal.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.session.Answer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

/** A request ends when its log index is decided. After a change of leaders, several may wait for the same index. */
class ProposalsTest {

  private static final Answer RESULT = Answer.read(Buffer.buffer("done"));

  private final Proposals proposals = new Proposals(Integer.MAX_VALUE);

  private Future<Answer> add(long index, long term) {
    Promise<Answer> asked = Promise.promise();
    proposals.add(index, term, 1_000, asked);
    return asked.future();
  }

  /** This server led term 2, lost the end of its log to the leader of term 3, and leads again. */
  @Test
  void aRequestOfAnEarlierTermDoesNotDelayOthers() {
    Future<Answer> replaced = add(10, 2);
    Future<Answer> beyond = add(12, 2);
    Future<Answer> anew = add(11, 4);
    proposals.applied(10, 3, Answer.EMPTY);
    assertInstanceOf(RejectedException.class, replaced.cause());
    proposals.applied(11, 4, RESULT);
    assertEquals(RESULT, anew.result(), "answered as soon as it is applied");
    assertFalse(beyond.isComplete(), "the entry at its index is not known yet");
    proposals.applied(12, 4, Answer.EMPTY);
    assertInstanceOf(RejectedException.class, beyond.cause());
    assertEquals(0, proposals.size());
  }

  @Test
  void theRequestWithTheEarliestDeadlineExpiresFirst() {
    Promise<Answer> displaced = Promise.promise();
    proposals.add(10, 2, 1_000, displaced);
    proposals.add(10, 4, 3_000, Promise.promise());
    assertEquals(1_000, proposals.deadline());
    proposals.expire(1_000);
    assertInstanceOf(UnknownOutcomeException.class, displaced.future().cause());
    assertEquals(3_000, proposals.deadline());
  }

  @Test
  void aRequestThatASnapshotMayContainHasAnUnknownOutcome() {
    Future<Answer> covered = add(10, 2);
    Future<Answer> after = add(12, 2);
    proposals.skippedTo(11);
    assertInstanceOf(UnknownOutcomeException.class, covered.cause());
    assertFalse(after.isComplete());
  }

  @Test
  void eachDisplacedRequestWaitsUntilItsOwnDeadline() {
    add(10, 2);
    Promise<Answer> later = Promise.promise();
    proposals.add(11, 2, 2_000, later);
    proposals.add(10, 4, 3_000, Promise.promise());
    proposals.expire(1_000);
    assertEquals(2, proposals.size());
    assertFalse(later.future().isComplete());
    proposals.abandon("the server stops");
    assertInstanceOf(UnknownOutcomeException.class, later.future().cause());
    assertEquals(0, proposals.size());
  }
}
