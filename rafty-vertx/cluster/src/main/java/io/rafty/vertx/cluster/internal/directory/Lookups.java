package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.cluster.internal.group.Replica;
import io.rafty.vertx.cluster.internal.group.Self;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Delays questions to the view until the replica has all that was acknowledged before them. Questions that arrive while
 * one confirmation is on its way share the next.
 */
public final class Lookups {

  private record Question(long number, long time, Promise<Void> answer) {
  }

  private final Env env;
  private final Supplier<Optional<Replica<Directory>>> replica;
  private List<Question> open = new ArrayList<>();
  private long asked;

  /** {@code replica} is empty while the node is isolated. */
  public Lookups(Self self, Supplier<Optional<Replica<Directory>>> replica) {
    this.env = self.host().env();
    this.replica = replica;
  }

  /** Succeeds when the view may be read; at once if the node is isolated. A stale answer would lose a message. */
  public Future<Void> current() {
    if (replica.get().isEmpty()) {
      return Future.succeededFuture();
    }
    Question question = new Question(++asked, env.now(), Promise.promise());
    open.add(question);
    if (open.size() == 1) {
      confirm();
    }
    return question.answer.future();
  }

  private void confirm() {
    long last = asked;
    replica.get().filter(own -> !open.isEmpty()).ifPresent(own -> own.confirm().onSuccess(current -> env.execute(() -> {
      if (replica.get().equals(Optional.of(own))) {
        answer(question -> question.number <= last);
      }
    })));
  }

  private void answer(Predicate<Question> due) {
    Map<Boolean, List<Question>> questions = open.stream().collect(Collectors.partitioningBy(due));
    open = new ArrayList<>(questions.get(false));
    if (!questions.get(true).isEmpty()) {
      confirm();
      questions.get(true).forEach(question -> question.answer.complete());
    }
  }

  /**
   * Asks again at each tick: Raft would wait a whole node timeout for a lost answer. Any later proof of a majority will
   * do, so that no question waits longer than it takes to become isolated.
   */
  public void tick() {
    if (!open.isEmpty()) {
      answer(question -> replica.get().filter(own -> !own.confirmedAfter(question.time)).isEmpty());
      confirm();
    }
  }
}
