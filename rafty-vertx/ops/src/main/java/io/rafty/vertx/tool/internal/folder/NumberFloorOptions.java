package io.rafty.vertx.tool.internal.folder;

import io.rafty.vertx.internal.session.NumberFloor;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Chooses the numbers with which a restored or recovered cluster continues. */
public final class NumberFloorOptions {

  /** A paragraph for the help of a command. */
  public static final String HELP = "So that no number is repeated, new ids, fencing tokens, revisions, ETags and"
    + " positions of events are derived from this machine's clock, and have 16 digits.";

  /** The date of this build: {@code project.build.outputTimestamp}. */
  static final Instant BUILT = Instant.parse("2027-01-10T00:00:00Z");

  /** More numbers than a cluster can hand out in a millisecond, so that no counter overtakes the clock. */
  private static final long NUMBERS_PER_MILLI = 1000;
  /** JavaScript numbers are exact up to 2^53, so this floor leaves room for another 2^52 exact numbers. */
  private static final long MAX_FLOOR = 1L << 52;

  @Option(names = "--next-id", paramLabel = "NUMBER", description = "the next id of each service, instead of one with"
    + " 16 digits; it must be above all ids that were ever handed out")
  private Optional<Long> nextId = Optional.empty();

  /** Reads the clock, and refuses a time that cannot be right. */
  public NumberFloor choose(Clock clock) {
    if (nextId.filter(id -> id < 1 || id > MAX_FLOOR).isPresent()) {
      throw new ToolException(ExitCode.USAGE, "--next-id must be from 1 to " + MAX_FLOOR + ", not " + nextId.get());
    }
    Instant now = clock.instant();
    if (now.isBefore(BUILT) || now.toEpochMilli() > MAX_FLOOR / NUMBERS_PER_MILLI) {
      throw new ToolException(ExitCode.REFUSED, "the clock of this machine shows " + now + ", but this program was"
        + " built at " + BUILT + ". New ids and tokens are derived from the time, so set the clock, and repeat the"
        + " command. Nothing was changed");
    }
    long floor = now.toEpochMilli() * NUMBERS_PER_MILLI;
    return new NumberFloor(floor, nextId.map(id -> id - 1).orElse(floor));
  }

  /** The floors for the audit log and for the output. The next id is included only if the operator has given it. */
  public static JsonObject toJson(NumberFloor numbers) {
    JsonObject json = JsonObject.of("floor", numbers.floor());
    return numbers.idFloor() == numbers.floor() ? json : json.put("nextId", numbers.idFloor() + 1);
  }

  /** Tells the operator what the floors mean. */
  public static void explain(NumberFloor numbers, PrintWriter out) {
    out.println("New fencing tokens, revisions, ETags and positions of events have 16 digits, so that none repeats.");
    out.println(numbers.idFloor() != numbers.floor() ? "New ids of services are above " + numbers.idFloor() + "."
      : "New ids of services have 16 digits too, and do not fit an int. For smaller ids, use --next-id.");
  }
}
