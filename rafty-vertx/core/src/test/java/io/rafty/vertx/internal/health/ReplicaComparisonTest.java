package io.rafty.vertx.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two servers with the same log can compare their checksums, regardless of where each began and how much each has
 * applied.
 */
class ReplicaComparisonTest {

  /**
   * Returns the fingerprint of a server that has applied the entries after {@code from}. Every seventh run of 100
   * entries has no outcomes, and the result at index {@code wrong} is wrong.
   */
  private static StateFingerprint server(long from, long to, long wrong) {
    CommandOutcomeChecksum checksum = new CommandOutcomeChecksum();
    checksum.unknown(from);
    for (long index = from + 1; index <= to; index++) {
      if (index / 100 % 7 != 3 || index == wrong) {
        checksum.result(index, Buffer.buffer().appendLong(index == wrong ? 0 : index % 5 + 1).getBytes());
      }
    }
    return StateFingerprint.read(new JsonObject(checksum.fingerprint(to, Map.of()).toJson().toBuffer())).orElseThrow();
  }

  @Test
  void equalOutcomesNeverDiffer() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 300; round++) {
      long first = random.nextLong(2_000);
      long second = random.nextLong(2_000);
      assertEquals(OptionalLong.empty(), server(first, first + random.nextLong(1 << random.nextInt(14)), 0)
        .differsAt(server(second, second + random.nextLong(1 << random.nextInt(14)), 0)));
    }
  }

  @Test
  @Tag("full")
  void oneWrongResultShowsLongAfterwardsAndNeverBeforeItsEntry() {
    SplittableRandom random = new SplittableRandom(2);
    for (int round = 0; round < 100; round++) {
      long wrong = 1 + random.nextLong(5_000);
      long found = server(0, wrong + 5_000 + random.nextLong(5_000), 0)
        .differsAt(server(0, wrong + 5_000 + random.nextLong(5_000), wrong)).orElseThrow();
      assertTrue(found >= wrong, found + " is before " + wrong);
    }
  }

  @Test
  void aRecentDifferenceIsFoundAtItsEntryThoughTheServersBeganApart() {
    assertEquals(OptionalLong.of(990), server(17, 1_000, 0).differsAt(server(555, 1_010, 990)));
  }

  @Test
  void whatIsNoFingerprintIsIgnored() {
    assertEquals(Optional.empty(), StateFingerprint.read(new JsonObject()));
    assertEquals(Optional.empty(), StateFingerprint.read(server(0, 5, 0).toJson().put("sums", "AAAA")));
  }
}
