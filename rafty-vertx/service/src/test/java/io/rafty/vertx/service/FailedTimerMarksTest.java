package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Golden;
import io.rafty.vertx.service.internal.dump.ServiceDump;
import io.rafty.vertx.service.internal.dump.StatePath;
import io.rafty.vertx.service.internal.loop.TimerStatus;
import io.rafty.vertx.service.internal.state.StatementLimitError;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests failed timers without a node, and their marks in entries and snapshots. */
class FailedTimerMarksTest {

  record Shop(Map<String, Integer> prices) {
  }

  record Plan(String key, long millis) implements Command<Boolean> {
  }

  record Ring(String key) implements Command<Void> {
  }

  private static final String LARGE = "x".repeat(1_000);
  private static final Service<Shop, Void> SHOP = Service.create("shop", Shop.class)
    .command(Plan.class, (shop, plan, step) -> {
      shop.prices.put(plan.key, 1);
      return step.schedule(plan.key, Duration.ofMillis(plan.millis), new Ring(plan.key));
    })
    .command(Ring.class, (shop, ring, step) -> switch (ring.key) {
      case "slow" -> throw new StatementLimitError("it took too long", true);
      case "asks" -> throw new CommandFailedException(CommandFailedException.HANDLER_FAILED, "a query has failed");
      default -> step.version() > 0 ? null : throwBug();
    });

  private static Void throwBug() {
    throw new IllegalStateException("a bug");
  }

  private static Replica<Shop> planned(Service<Shop, Void> service, String... keys) {
    Replica<Shop> replica = new Replica<>(service);
    List.of(keys).forEach(key -> replica.request(new Plan(key, key.equals("later") ? 1_000 : 5)));
    replica.pass(5);
    return replica;
  }

  private static Replica<Shop> failed(Service<Shop, Void> service, String... keys) {
    Replica<Shop> replica = planned(service, keys);
    while (replica.machine.hasOwnWork(5, 5)) {
      assertEquals(0, replica.commitTimer().writes().length);
    }
    return replica;
  }

  private static Buffer digest(Replica<Shop> replica) {
    return Buffer.buffer(Long.toHexString(Replica.done(replica.machine.stateDigest()).orElseThrow()));
  }

  private static Optional<TimerStatus.Failed> failedTimers(Replica<Shop> replica) {
    return replica.machine.timerStatus(5).failed();
  }

  @Test
  void theMarksKeepTheirFormat() throws IOException {
    try (Golden golden = Golden.open("service-failed-timer-1.txt")) {
      Replica<Shop> leader = failed(SHOP, "bug", "slow", "later");
      Buffer unmarked = digest(leader);
      assertTrue(leader.snapshot().toString().contains("\"format\":3"));
      Buffer writes = golden.check("writes of the marks", Buffer.buffer(leader.commitBackground(0).writes()));
      Buffer snapshot = golden.check("snapshot with marks", leader.snapshot());
      assertTrue(snapshot.toString().contains("\"format\":5"), snapshot::toString);
      Buffer digest = golden.check("digest with marks", digest(leader));
      assertNotEquals(unmarked, digest);

      Replica<Shop> follower = planned(SHOP, "bug", "slow", "later");
      follower.machine.applyWrites(5, writes.getBytes(), true);
      for (Replica<Shop> replica : List.of(leader, follower, new Replica<>(SHOP).restore(snapshot))) {
        assertEquals(digest, digest(replica));
        assertEquals(Optional.of(new TimerStatus.Failed(2, 1, "bug")), failedTimers(replica));
        assertEquals(1_000, replica.machine.nextAlarm().orElseThrow().clusterMillis());
        List.of("bug", "slow").forEach(key -> replica.request(new Plan(key, 1_000)));
        assertTrue(replica.snapshot().toString().contains("\"format\":3"));
      }
    }
  }

  @Test
  void aMarkOfALaterFormatIsRejected() {
    Buffer writes = Buffer.buffer(failed(SHOP, "bug").commitBackground(0).writes());
    byte[] later = Buffer.buffer(writes.toString().replace("\"bug\",1,", "\"bug\",2,")).getBytes();
    String message = assertThrows(IllegalArgumentException.class,
      () -> planned(SHOP, "bug").machine.applyWrites(5, later, true)).getMessage();
    assertTrue(message.contains("has format 2"), message);
  }

  @Test
  void aSnapshotWithMarksCanBeDumped() throws IOException {
    Replica<Shop> replica = failed(SHOP, "bug");
    replica.commitBackground(0);
    StringWriter out = new StringWriter();
    ServiceDump.open(new ByteArrayInputStream(replica.snapshot().getBytes())).print(StatePath.parse(""), out);
    assertTrue(out.toString().contains("prices"), out::toString);
  }

  @Test
  void aSnapshotHasTheMarksOfItsBeginning() {
    Replica<Shop> replica = failed(SHOP, "bug");
    assertEquals(Optional.empty(),
      failedTimers(new Replica<>(SHOP).restore(replica.snapshotDuring(() -> replica.commitBackground(0)))));
    Buffer marked = replica.snapshotDuring(() -> replica.request(new Plan("bug", 1_000)));
    assertEquals(1, failedTimers(new Replica<>(SHOP).restore(marked)).orElseThrow().count());
  }

  @Test
  void marksWithLongKeysAreSplitIntoEntriesThatFit() {
    Replica<Shop> replica = failed(SHOP, "\n".repeat(100_000), "\1".repeat(45_000), "\2".repeat(45_000),
      "\3".repeat(45_000), "\4".repeat(45_000));
    while (replica.work().needsEntry()) {
      assertTrue(replica.commitBackground(0).writes().length < Replica.MAX_BYTES);
    }
    assertEquals(5, failedTimers(replica.restored()).orElseThrow().count());
  }

  @Test
  void theFailureOfAQueryThatTheHandlerCallsKeepsTheTimer() {
    assertEquals(1, failedTimers(failed(SHOP, "asks")).orElseThrow().count());
  }

  @Test
  void aFailedTimerThatNeedsRoomBlocksNoCommand() {
    ScriptedService<Shop, Void> service = ScriptedService.of(Shop.class);
    TestLimits limits = TestLimits.of(service.leader);
    service.run((shop, step) -> step.schedule("bug", Duration.ZERO, new ScriptedService.Run()));
    service.script((shop, step) -> throwBug());
    service.leader.commitTimer();
    limits.term++;
    limits.headroom = 0;
    limits.headroomWithReserve = 0;
    service.script((shop, step) -> shop.prices.put(LARGE, 1));
    assertTrue(service.leader.machine.hasOwnWork(0, 0));
    assertEquals(Optional.empty(), service.leader.commitTimer().bug());
    service.run(shop -> assertEquals(Map.of(), shop.prices));

    limits.headroomWithReserve = Long.MAX_VALUE;
    service.script((shop, step) -> shop.prices.put(LARGE, 1));
    long alarm = service.leader.machine.nextAlarm().orElseThrow().clusterMillis();
    service.leader.pass(alarm);
    assertTrue(service.leader.machine.hasOwnWork(alarm, alarm));
    service.leader.commitTimer();
    assertEquals(Map.of(LARGE, 1), service.leader.state().prices);
    assertEquals(Optional.empty(), failedTimers(service.leader));
  }

  @Test
  void aFixThatNeedsItsVersionRunsWhenThatIsReached() {
    Replica<Shop> replica = failed(SHOP.version(1), "bug");
    replica.machine.versionReached(1);
    replica.commitBackground(0);
    assertTrue(replica.machine.hasOwnWork(5, 5));
    assertFalse(replica.commitTimer().bug().isPresent());
    assertEquals(Optional.empty(), failedTimers(replica));
  }
}
