package io.rafty.vertx.examples.recipes;

import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * A queue whose tasks return if their worker does not finish them.
 *
 * <p>A worker on any server sends {@code Take}, does the work, and sends {@code Done}. A task that is not done within 5
 * minutes returns to the queue, so the work must be safe to repeat. {@code Take} is a write, so pause after an empty
 * result. If tasks are short and may run one at a time, a consumer is simpler.
 */
final class WorkQueue {

  // tag::queue[]
  record Task(long id, String text) { }

  record Tasks(NavigableMap<Long, Task> ready, Map<Long, Task> taken) { }

  record Add(String text) implements Command<Long> { }

  record Take() implements Command<Optional<Task>> { }

  record Done(long id) implements Command<Boolean> { }

  record Requeue(long id) implements Command<Void> { }

  static final Service<Tasks, Void> QUEUE = Service.create("queue", Tasks.class)
    .command(Add.class, (tasks, add, step) -> {
      long id = step.newId();
      tasks.ready().put(id, new Task(id, add.text()));
      return id;
    })
    .command(Take.class, (tasks, take, step) -> Optional.ofNullable(tasks.ready().pollFirstEntry()).map(first -> {
      tasks.taken().put(first.getKey(), first.getValue());
      step.schedule("task " + first.getKey(), Duration.ofMinutes(5), new Requeue(first.getKey()));
      return first.getValue();
    }))
    .command(Done.class, (tasks, done, step) -> {
      step.cancel("task " + done.id());
      return tasks.taken().remove(done.id()) != null || tasks.ready().remove(done.id()) != null;
    })
    .command(Requeue.class, (tasks, requeue, step) -> {
      Optional.ofNullable(tasks.taken().remove(requeue.id())).ifPresent(task -> tasks.ready().put(task.id(), task));
      return null;
    });
  // end::queue[]

  private WorkQueue() {
  }
}
