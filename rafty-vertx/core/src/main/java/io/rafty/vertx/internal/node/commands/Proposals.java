package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.session.Answer;
import io.vertx.core.Completable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Requests that are in this server's log and wait to be applied. The outcome of each depends on its index: if the same
 * entry is applied there, the request has its result; if another entry is applied there, the request never will be.
 * Until then its outcome is unknown.
 */
public final class Proposals {

  private record Pending(long index, long term, long deadline, Completable<Answer> handler) {
  }

  /** Stands for the term of an entry that is not known. */
  private static final long HIDDEN = -1;

  private final Deque<Pending> waiting = new ArrayDeque<>();
  private final PriorityQueue<Pending> displaced = new PriorityQueue<>(Comparator.comparingLong(Pending::index));
  private final int largestResult;
  private long displacedDeadline = Long.MAX_VALUE;

  /** A result of more bytes could not be sent to another server, so the callers of this one do not get it either. */
  Proposals(int largestResult) {
    this.largestResult = largestResult;
  }

  public int size() {
    return waiting.size() + displaced.size();
  }

  /** Adds a request that has become the entry at {@code index}. It expires after the requests before it. */
  void add(long index, long term, long deadline, Completable<Answer> handler) {
    // After leadership was lost, the log may have been truncated: older requests can wait for the same indexes.
    while (!waiting.isEmpty() && waiting.peekLast().index() >= index) {
      Pending older = waiting.removeLast();
      displacedDeadline = Math.min(displacedDeadline, older.deadline());
      displaced.add(older);
    }
    waiting.add(new Pending(index, term, deadline, handler));
  }

  /** The entry at {@code index}, of {@code term}, has been applied with this result. */
  public void applied(long index, long term, Answer result) {
    while (!waiting.isEmpty() && waiting.peek().index() <= index) {
      settle(waiting.remove(), index, term, result);
    }
    while (!displaced.isEmpty() && displaced.peek().index() <= index) {
      settle(displaced.remove(), index, term, result);
    }
  }

  /** A snapshot has brought the state after {@code index}: the results of requests up to there will never be known. */
  public void skippedTo(long index) {
    applied(index, HIDDEN, Answer.EMPTY);
  }

  private void settle(Pending pending, long index, long term, Answer result) {
    if (term == HIDDEN) {
      pending.handler().fail(new UnknownOutcomeException("this server fell behind and received a snapshot; entry "
        + pending.index() + " of term " + pending.term() + " may be included in that snapshot"));
    } else if (pending.index() == index && pending.term() == term) {
      pending.handler().succeed(withinLimit(result));
    } else if (pending.index() == index) {
      pending.handler().fail(new RejectedException(RejectedException.Reason.NOT_LEADER,
        "leadership was lost, and another leader's entry has replaced the command"));
    } else {
      pending.handler().fail(new UnknownOutcomeException("this server did not see the result of entry "
        + pending.index()));
    }
  }

  private Answer withinLimit(Answer answer) {
    int bytes = answer.length() - 1;
    return bytes <= largestResult ? answer : Answer.withheld(FixedLimits.RESULT_TOO_LARGE + ": it has " + bytes
      + " bytes, and the leader allows " + largestResult + ". Do not send it again: fetch the data with queries");
  }

  /** Ends requests whose deadline is over. */
  void expire(long now) {
    while (!waiting.isEmpty() && waiting.peek().deadline() <= now) {
      timeOut(waiting.remove());
    }
    if (displacedDeadline <= now) {
      List<Pending> due = displaced.stream().filter(pending -> pending.deadline() <= now).toList();
      displaced.removeIf(pending -> pending.deadline() <= now);
      displacedDeadline = displaced.stream().mapToLong(Pending::deadline).min().orElse(Long.MAX_VALUE);
      due.forEach(Proposals::timeOut);
    }
  }

  private static void timeOut(Pending pending) {
    pending.handler().fail(new UnknownOutcomeException("the command had no result in time; it is entry "
      + pending.index() + " of term " + pending.term() + " and may still be applied"));
  }

  /** When {@link #expire} must be called next. */
  long deadline() {
    return Math.min(displacedDeadline, waiting.isEmpty() ? Long.MAX_VALUE : waiting.peek().deadline());
  }

  /** The node is about to stop. Requests in the log may still be applied by the other servers. */
  public void abandon(String why) {
    List<Pending> all = new ArrayList<>(displaced);
    all.addAll(waiting);
    displaced.clear();
    waiting.clear();
    all.forEach(pending -> pending.handler().fail(new UnknownOutcomeException(why)));
  }
}
