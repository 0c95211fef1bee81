package io.rafty.vertx.release;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A service with every type of field, timers, events and a version. Released data contains the names of these types and
 * fields, so do not rename them. A trial also compiles it against a release, so it uses no other class of the tests.
 */
final class Lending {

  enum Cover { SOFT, HARD, @Since(1) NONE }

  sealed interface Origin { }

  record Bought(BigDecimal price, LocalDate on) implements Origin { }

  record Given(Optional<String> by) implements Origin { }

  record Book(String title, int pages, double weight, boolean rare, Cover cover, UUID tag, Instant seen,
              Duration period, Origin origin, List<String> authors, Set<Integer> years,
              @Since(1) Optional<String> remark) { }

  record Shelves(Cell<Long> loansEver, Map<String, Book> books, Map<Long, String> loans, Map<Cover, Integer> covers,
                 Deque<String> added) { }

  sealed interface Event { }

  record Added(String title) implements Event { }

  record Lent(long loan, String title) implements Event { }

  record Returned(long loan, boolean expired) implements Event { }

  record Add(Book book) implements Command<Integer> { }

  record Lend(String title, Duration period) implements Command<Long> { }

  record End(long loan, boolean expired) implements Command<Void> { }

  record All() implements Query<Shelves> { }

  static final Service<Shelves, Event> SERVICE = Service.create("lending", Shelves.class, Event.class)
    .command(Add.class, (shelves, add, step) -> {
      shelves.books.put(add.book().title(), add.book());
      shelves.covers.merge(add.book().cover(), 1, Integer::sum);
      shelves.added.addFirst(add.book().title());
      step.emit(new Added(add.book().title()));
      return shelves.books.size();
    })
    .command(Lend.class, (shelves, lend, step) -> {
      long loan = step.newId();
      shelves.loansEver.update(count -> count + 1);
      shelves.loans.put(loan, lend.title());
      step.schedule("loan " + loan, lend.period(), new End(loan, true));
      step.emit(new Lent(loan, lend.title()));
      if (!shelves.books.containsKey(lend.title())) {
        throw new CommandFailedException("NO_BOOK", "there is no book '" + lend.title() + "'");
      }
      return loan;
    })
    .command(End.class, (shelves, end, step) -> {
      shelves.loans.remove(end.loan());
      step.cancel("loan " + end.loan());
      step.emit(new Returned(end.loan(), end.expired()));
      return null;
    })
    .query(All.class, (shelves, all, now) -> shelves);

  private Lending() {
  }
}
