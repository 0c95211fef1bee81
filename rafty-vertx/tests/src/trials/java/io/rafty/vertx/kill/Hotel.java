package io.rafty.vertx.kill;

import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Since;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The Java types of a service that has been changed in ways that only c534df7c and earlier releases accept. Its states
 * and handlers are in {@code HotelServices.kt}. It is compiled against a release, so it uses no other class of the
 * tests.
 */
public final class Hotel {

  /** Enough rooms for the paced backfill to outlast the time limit of the trial. */
  public static final int ROOMS = 10_000;

  /** The editions of the application's code, the oldest first. */
  public enum Edition {
    /** Version 0, with prices in euros. */
    FIRST,
    /** Version 1 adds a field whose default is random, and a migration that converts the prices to cents. */
    MIGRATED,
    /** Version 3 adds a backfill of the rooms, and {@link Payment#paidAt} without {@code @Since}. */
    CURRENT,
    /** Adds a migration with the number 2, as the merge of an old branch would. */
    LATE_MIGRATION
  }

  /** A payment before {@link Edition#CURRENT}. */
  public record FirstPayment(long euros) { }

  /** A payment. An {@code Instant} has no empty value, so {@code paidAt} is null in older records. */
  public record Payment(long euros, Instant paidAt) { }

  /** A room before {@link Edition#CURRENT}. */
  public record FirstRoom(int number) { }

  /** A room. The backfill counts its visits, so that a skipped or repeated entry shows. */
  public record Room(int number, @Since(3) int visits) { }

  /** The event of the backfill. */
  public record Visited(int room) { }

  /** Adds all rooms. */
  public record Open(int rooms) implements Command<Void> { }

  /** Adds a guest, a payment and, from version 1, a card. Returns their stored fields as one line. */
  public record Book(String name, long euros) implements Command<String> { }

  /** Stops the events of the backfill, so that it no longer waits for the consumer. */
  public record Hurry() implements Command<Void> { }

  /** Reads the whole state. */
  public record All() implements Query<Contents> { }

  /**
   * The whole state.
   *
   * @param bookings the line of each booking, by its name
   * @param visits the visits of each room, in the order of the backfill
   */
  public record Contents(Map<String, String> bookings, List<Integer> visits, boolean backfilled) { }

  private Hotel() {
  }
}
