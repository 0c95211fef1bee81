package bookings;

import bookings.Bookings.Book;
import bookings.Bookings.Booking;
import bookings.Bookings.Find;
import io.rafty.vertx.service.ServiceCall;
import io.rafty.vertx.service.ServiceNode;
import java.security.Principal;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestAttribute;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** The HTTP API. A Future completes on the node's thread, so each method leaves that thread before it continues. */
@RestController
class BookingController {

  private static final long CENTS_PER_NIGHT = 9_000;

  /** The body has no guest, because the guest is the authenticated user. */
  record BookingForm(String room, int nights) {
  }

  record Invoice(long booking, long cents) {
  }

  private final ServiceNode<Void> bookings;
  private final Executor executor;

  BookingController(ServiceNode<Void> bookings, @Qualifier("applicationTaskExecutor") Executor executor) {
    this.bookings = bookings;
    this.executor = executor;
  }

  // tag::controller[]
  @PostMapping("/bookings")
  @ResponseStatus(HttpStatus.CREATED)
  Booking book(@RequestBody BookingForm form, Principal user, @RequestAttribute ServiceCall call) {
    return bookings.request(call, new Book(user.getName(), form.room(), form.nights())).await();
  }

  @GetMapping("/bookings/{id}/invoice")
  CompletionStage<Invoice> invoice(@PathVariable long id, Principal user) {
    return bookings.read(new Find(user.getName(), id)).toCompletionStage()
      .thenApplyAsync(booking -> invoiceFor(found(booking)), executor);
  }
  // end::controller[]

  @GetMapping("/bookings/{id}")
  Booking find(@PathVariable long id, Principal user) {
    return found(bookings.read(new Find(user.getName(), id)).await());
  }

  /** This method may block, for example to ask another system for the price. */
  private static Invoice invoiceFor(Booking booking) {
    return new Invoice(booking.id(), booking.nights() * CENTS_PER_NIGHT);
  }

  private static Booking found(Optional<Booking> booking) {
    return booking.orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND, "not found"));
  }
}
