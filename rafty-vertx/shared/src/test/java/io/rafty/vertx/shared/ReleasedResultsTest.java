package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.shared.internal.format.Capacity;
import io.rafty.vertx.shared.internal.format.ClaimId;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Servers of release 2da5714d may apply the same log beside this version. The checksums are of the answers and the
 * snapshots that its state machine gives for these logs: never replace them with those of another version.
 */
class ReleasedResultsTest {

  private static final List<String> OF_2DA5714D = List.of("8d05564", "13e26ed2", "cf6838ad", "3c802007");

  private final SplittableRandom random = new SplittableRandom(7);
  private final CRC32 all = new CRC32();
  private final Shared shared = new Shared();
  private final long[] leases = new long[6];
  private long tickets;

  private SharedReply apply(Command command) {
    SharedReply reply = shared.apply(command);
    all.update(reply.encode().getBytes());
    return reply;
  }

  private String checksum() {
    all.update(shared.snapshot().getBytes());
    return Long.toHexString(all.getValue());
  }

  private Command anyCommand(long lease) {
    String name = "n" + random.nextInt(4);
    String key = "k" + random.nextInt(30);
    Buffer value = Buffer.buffer("v".repeat(random.nextInt(3)));
    Condition condition = List.of(Condition.ANY, Condition.ANY, Condition.ABSENT, Condition.PRESENT,
      Condition.value(value)).get(random.nextInt(5));
    ClaimId earlier = new ClaimId(lease, tickets - random.nextInt(12), name);
    int permits = name.equals("n0") ? 3 : 1 + random.nextInt(20) / 19;
    return switch (random.nextInt(16)) {
      case 0 -> random.nextInt(9) == 0 ? new Command.End(lease) : new Command.Keep(lease);
      case 1, 2, 3 -> new Command.Acquire(new ClaimId(lease, ++tickets, name), permits, value);
      case 4 -> new Command.Acquire(earlier, permits, value);
      case 5, 6, 7, 8 -> new Command.Release(earlier);
      case 9, 10, 11 -> new Command.Put(name, key, condition, random.nextInt(3) * 90L,
        random.nextInt(3) > 0 ? 0 : lease, value);
      case 12 -> new Command.Remove(name, key, condition);
      case 13 -> new Command.Add(name, random.nextInt(3) - 1);
      case 14 -> new Command.Swap(name, random.nextInt(2), random.nextInt(3));
      default -> random.nextInt(9) == 0 ? new Command.Clear(name) : new Command.Tick();
    };
  }

  private void mixedCommands(Capacity capacity) {
    for (int i = 0; i < 20_000; i++) {
      shared.at(shared.time + (random.nextInt(500) == 0 ? 400 : random.nextInt(3)));
      int holder = random.nextInt(leases.length);
      if (apply(capacity.attachTo(anyCommand(leases[holder]))).status() == SharedReply.Status.GONE) {
        leases[holder] = apply(capacity.attachTo(new Command.Open(100 + random.nextInt(900)))).number();
      }
      if (i % 500 == 0) {
        checksum();
      }
    }
  }

  private void fill(String map, long ttl, long lease) {
    for (int i = 0; i < Limits.CHANGES + 500; i++) {
      apply(new Command.Put(map, "k" + random.nextInt(), Condition.ANY, ttl + i % 2 * ttl, lease, Buffer.buffer("v")));
    }
  }

  @Test
  void mixedCommandsHaveTheSameResults() {
    mixedCommands(Capacity.IMPLIED);
    assertEquals(OF_2DA5714D.get(0), checksum());
  }

  @Test
  @Tag("full")
  void theSameCommandsAreRefusedForLackOfRoom() {
    mixedCommands(new Capacity(40, 1L << 20, 5));
    mixedCommands(new Capacity(1_000, 2_500, 1_000));
    assertEquals(OF_2DA5714D.get(1), checksum());
  }

  @Test
  @Tag("full")
  void manyEntriesGoInTheSameOrder() {
    fill("cleared", 0, 0);
    fill("fleeting", 100, 0);
    fill("leased", 0, shared.open(500));
    apply(new Command.Clear("cleared"));
    checksum();
    shared.at(shared.time + 1_000);
    apply(new Command.Clear("fleeting"));
    assertEquals(OF_2DA5714D.get(2), checksum());
  }

  @Test
  void manyPermitsPassOnInTheSameOrder() {
    List<Long> holders = List.of(shared.open(300), shared.open(200), shared.open(1_000));
    for (int i = 0; i < 1_500; i++) {
      apply(new Command.Acquire(new ClaimId(holders.get(random.nextInt(3)), ++tickets, "s" + i % 2), 200,
        Buffer.buffer()));
    }
    shared.at(shared.time + 500);
    apply(new Command.Tick());
    assertEquals(OF_2DA5714D.get(3), checksum());
  }
}
