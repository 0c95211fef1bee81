package io.rafty.vertx.cluster;

import io.rafty.vertx.node.Env;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Delays questions to the view until the replica has all that was acknowledged before them. Questions that arrive while
 * one confirmation is on its way share the next.
 */
final class Lookups {

  private record Question(Supplier<Boolean> found, Promise<Void> answer) {
  }

  private final Env env;
  private final Supplier<Optional<Replica<Directory>>> replica;
  private List<Question> confirming = new ArrayList<>();
  private List<Question> waiting = new ArrayList<>();

  /** {@code replica} is empty while the node is isolated. */
  Lookups(Self self, Supplier<Optional<Replica<Directory>>> replica) {
    this.env = self.host().env();
    this.replica = replica;
  }

  /**
   * Succeeds when the view may be read; at once if the node is isolated.
   *
   * @param found whether the view has an answer that is better than waiting for an election. "No consumer" is not: it
   *              would lose the message
   */
  Future<Void> current(Supplier<Boolean> found) {
    if (replica.get().isEmpty()) {
      return Future.succeededFuture();
    }
    Question question = new Question(found, Promise.promise());
    waiting.add(question);
    confirm();
    return question.answer.future();
  }

  private void confirm() {
    replica.get().filter(own -> confirming.isEmpty() && !waiting.isEmpty()).ifPresent(own -> {
      List<Question> questions = waiting;
      confirming = questions;
      waiting = new ArrayList<>();
      own.confirm().onComplete(end -> env.execute(() -> {
        if (confirming == questions) {
          confirming = new ArrayList<>();
          if (end.succeeded()) {
            questions.forEach(question -> question.answer.tryComplete());
            confirm();
          } else {
            waiting.addAll(0, questions);
          }
        }
      }));
    });
  }

  void tick() {
    List<Question> open = Stream.concat(confirming.stream(), waiting.stream()).toList();
    if (replica.get().isEmpty()) {
      confirming = new ArrayList<>();
      waiting.clear();
      open.forEach(question -> question.answer.tryComplete());
    } else if (replica.get().get().node().state().leaderId().isEmpty()) {
      open.stream().filter(question -> question.found.get()).forEach(question -> question.answer.tryComplete());
    }
    confirm();
  }
}
