package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The schedules that the library provides. */
class JobScheduleTest {

  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  private static List<String> nextThree(String time, ZoneId zone, String after) {
    JobSchedule schedule = JobSchedule.daily(LocalTime.parse(time), zone);
    List<Instant> instants = Stream.iterate(Instant.parse(after), last -> schedule.next(last).orElseThrow()).skip(1)
      .limit(3).toList();
    // a server that asks at any time in between must get the same instants
    for (Instant asked = instants.get(0); asked.isBefore(instants.get(2)); asked = asked.plusSeconds(600)) {
      assertEquals(instants.stream().filter(asked::isBefore).findFirst(), schedule.next(asked));
    }
    return instants.stream().map(instant -> instant.atZone(zone).toOffsetDateTime().toString()).toList();
  }

  @Test
  void aTimeThatDaylightSavingTimeSkipsIsLaterOnThatDay() {
    assertEquals(List.of("2024-03-30T02:30+01:00", "2024-03-31T03:30+02:00", "2024-04-01T02:30+02:00"),
      nextThree("02:30", BERLIN, "2024-03-29T12:00:00Z"));
  }

  @Test
  void aTimeThatOccursTwiceCountsOnce() {
    assertEquals(List.of("2024-10-26T02:30+02:00", "2024-10-27T02:30+02:00", "2024-10-28T02:30+01:00"),
      nextThree("02:30", BERLIN, "2024-10-25T12:00:00Z"));
  }

  @Test
  void aGapBeforeMidnightMovesTheInstantIntoTheNextDay() {
    assertEquals(List.of("2024-03-29T23:30-02:00", "2024-03-31T00:30-01:00", "2024-03-31T23:30-01:00"),
      nextThree("23:30", ZoneId.of("America/Nuuk"), "2024-03-29T12:00:00Z"));
  }

  @Test
  void aFunctionGetsTheTimeInItsZoneAndMayEnd() {
    Instant noon = Instant.parse("2024-01-01T12:00:00Z");

    assertEquals(Optional.of(Instant.parse("2024-01-01T19:00:00Z")),
      JobSchedule.of(BERLIN, time -> time.withHour(20)).next(noon));
    assertEquals(Optional.empty(), JobSchedule.of(BERLIN, time -> null).next(noon));
  }
}
