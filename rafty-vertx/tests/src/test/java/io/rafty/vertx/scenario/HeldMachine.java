package io.rafty.vertx.scenario;

import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;

/** A state machine that is busy with a command until the test completes it. */
public final class HeldMachine implements StateMachine {

  private final Deque<Promise<Buffer>> work;
  private final Predicate<String> held;

  /** Adds a promise to {@code work} for each command. */
  public HeldMachine(Deque<Promise<Buffer>> work) {
    this(work, command -> true);
  }

  /** Immediately completes commands that are not {@code held}. */
  public HeldMachine(Deque<Promise<Buffer>> work, Predicate<String> held) {
    this.work = work;
    this.held = held;
  }

  /** An empty queue of commands. */
  public static Deque<Promise<Buffer>> noWork() {
    return new ArrayDeque<>();
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    if (!held.test(command.toString())) {
      return Future.succeededFuture(command);
    }
    work.add(Promise.promise());
    return work.peekLast().future();
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return Future.succeededFuture(query);
  }
}
