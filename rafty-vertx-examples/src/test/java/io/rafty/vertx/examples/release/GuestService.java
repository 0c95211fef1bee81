package io.rafty.vertx.examples.release;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import java.util.Set;

/** A small service that uses each HTTP handler of {@link ServiceNode}. */
final class GuestService {

  record Book(Set<String> guests) { }

  record Count(int guests) { }

  record Sign(String name) implements Command<Count> { }

  record HowMany() implements Query<Count> { }

  private static final Service<Book, String> SERVICE = Service.create("guests", Book.class, String.class)
    .command(Sign.class, (book, sign, step) -> {
      if (!book.guests().add(sign.name())) {
        throw new CommandFailedException("SIGNED", sign.name() + " has already signed");
      }
      step.emit(sign.name());
      return new Count(book.guests().size());
    })
    .query(HowMany.class, (book, query, now) -> new Count(book.guests().size()));

  private GuestService() {
  }

  static RaftVerticle server(RaftOptions options) {
    return RaftVerticle.create(options, SERVICE.newMachine()).routes((router, node) -> {
      ServiceNode<String> guests = SERVICE.on(node);
      router.post("/guests").handler(context -> guests.serveBody(context, Sign.class));
      router.get("/guests").handler(context -> guests.serve(context, new HowMany()));
      router.get("/changes").handler(guests::serveChanges);
    });
  }
}
