package io.rafty.vertx.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.spi.DiskUsage;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The repairs of several groups share a disk of 1,000 bytes, of which 400 are free. */
class RepairSpaceReservationsTest {

  private final Map<String, Long> copied = new HashMap<>();
  private long now;
  private final RepairSpaceReservations space = RepairSpaceReservations.shared(() -> now);

  private RepairSpaceReservations.Demand demand(String group, String volume) {
    return new RepairSpaceReservations.Demand(group, volume, 100,
      () -> Future.succeededFuture(Optional.of(new DiskUsage(100,
      400 - copied.values().stream().mapToLong(Long::longValue).sum(), 1_000))),
      () -> Future.succeededFuture(copied.getOrDefault(group, 0L)));
  }

  private boolean begins(String group) {
    return space.reserve(demand(group, "disk")).onFailure(refused -> space.release(group)).succeeded();
  }

  @Test
  void repairsBeginOnlyWhileAllOfThemAndTheOtherGroupsFit() {
    assertEquals(List.of("a", "b", "c"), Stream.of("a", "b", "c", "d", "e").filter(this::begins).toList());
    assertInstanceOf(LogUnavailableException.class, space.check(demand("d", "disk")).cause());
    assertTrue(space.check(demand("d", "other disk")).succeeded());
    assertTrue(RepairSpaceReservations.UNSHARED.reserve(demand("d", "disk")).succeeded());
  }

  @Test
  void whatIsCopiedAlreadyIsNotCountedTwice() {
    assertTrue(begins("a") && begins("b"));
    copied.putAll(Map.of("a", 100L, "b", 60L));
    assertTrue(begins("c"));
    assertFalse(begins("d"));
  }

  @Test
  void aReservationExpires() {
    assertTrue(begins("a") && begins("b") && begins("c"));
    space.extend("a");
    now += Duration.ofMinutes(2).toMillis();
    assertEquals(List.of("a"), Stream.of("a", "b", "c").filter(space::isReserved).toList());
    now += Duration.ofHours(1).toMillis();
    assertTrue(begins("d") && begins("e") && begins("f"));
  }
}
