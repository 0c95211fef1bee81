package bookings;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import jakarta.validation.Validator;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Size;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The replicated state, with its commands and queries. */
final class Bookings {

  record Hotel(Map<Long, Booking> bookings, Set<String> takenRooms) {
  }

  record Booking(long id, String guest, String room, int nights) {
  }

  record Book(String guest, @NotBlank @Size(max = 20) String room, @Min(1) @Max(30) int nights)
    implements Command<Booking> {
  }

  record Find(String guest, long id) implements Query<Optional<Booking>> {
  }

  private static final Service<Hotel, Void> SERVICE = Service.create("bookings", Hotel.class)
    .command(Book.class, (hotel, book, step) -> {
      if (!hotel.takenRooms().add(book.room())) {
        throw new CommandFailedException(409, "TAKEN", "the room is taken");
      }
      Booking booking = new Booking(step.newId(), book.guest(), book.room(), book.nights());
      hotel.bookings().put(booking.id(), booking);
      return booking;
    })
    .query(Find.class, (hotel, find, now) ->
      Optional.ofNullable(hotel.bookings().get(find.id())).filter(booking -> booking.guest().equals(find.guest())));

  private Bookings() {
  }

  static Service<Hotel, Void> service(Validator validator) {
    // the first validation loads many classes, which would stall the node's thread
    validator.validate(new Book("", "", 0));
    // tag::validator[]
    return SERVICE.validator(request -> {
      String violations = validator.validate(request).stream()
        .map(each -> each.getPropertyPath() + " " + each.getMessage()).sorted().collect(Collectors.joining(", "));
      if (!violations.isEmpty()) {
        throw new CommandFailedException(400, "INVALID", violations);
      }
    });
    // end::validator[]
  }
}
