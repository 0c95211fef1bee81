package io.rafty.vertx.shared.internal.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.shared.JobStatus;
import io.rafty.vertx.shared.JobStatus.Outcome;
import io.rafty.vertx.shared.JobStatus.Result;
import io.rafty.vertx.shared.JobStatus.Run;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The stored form of a job's record, which every later release must be able to read. */
class JobRecordFormatTest {

  private static final JobRecord RECORD = new JobRecord(new JobStatus(true, false,
    Optional.of(new Run("b", 2, Instant.ofEpochMilli(3), time(4))),
    Optional.of(new Result(new Run("a", 1, Instant.ofEpochMilli(5), Optional.empty()), Outcome.FAILED, time(6),
      Optional.of("E"))), time(7)), 8, 9, 12, List.of(11L, 10L));

  private static final String STORED = "01" + "01" + "00"
    + "01" + "0000000162" + "0000000000000002" + "0000000000000003" + "010000000000000004"
    + "01" + "0000000161" + "0000000000000001" + "0000000000000005" + "00"
    + "000000064641494c4544" + "010000000000000006" + "010000000145"
    + "010000000000000007" + "0000000000000008" + "0000000000000009" + "000000000000000c"
    + "00000002" + "000000000000000b" + "000000000000000a";

  private static Optional<Instant> time(long millis) {
    return Optional.of(Instant.ofEpochMilli(millis));
  }

  private static JobRecord decode(String hex) {
    return JobRecordFormat.decode(Buffer.buffer(HexFormat.of().parseHex(hex)));
  }

  @Test
  void theFormatIsUnchanged() {
    assertEquals(STORED, HexFormat.of().formatHex(JobRecordFormat.encode(RECORD).getBytes()));
    assertEquals(RECORD, decode(STORED));
    assertEquals(JobRecord.EMPTY, JobRecordFormat.decode(JobRecordFormat.encode(JobRecord.EMPTY)));
  }

  @Test
  void appendedFieldsAreIgnoredButAnotherFormatIsRejected() {
    assertEquals(RECORD, decode(STORED + "ff"));
    assertTrue(assertThrows(IllegalStateException.class, () -> decode("02" + STORED.substring(2))).getMessage()
      .contains("upgrade this server"));
  }
}
