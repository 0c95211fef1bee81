package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class InMemoryLogTest extends LogConformance {

  private static final int MIB = 1 << 20;

  @Override
  protected Log create() {
    return InMemoryLog.create();
  }

  @Override
  protected Log again(Log closed) {
    return closed;
  }

  @Test
  @Tag("full")
  void aCompactedLogFreesItsMemory() {
    List<Log> logs = IntStream.range(0, 40).mapToObj(i -> create()).toList();
    long before = used();
    logs.forEach(log -> {
      log.open();
      log.append(HardState.EMPTY, List.of(new LogEntry(1, 1, EntryType.COMMAND, Buffer.buffer(new byte[8 * MIB]))));
      log.compact(1, 1);
    });
    long more = (used() - before) / MIB;
    assertTrue(more < 160, () -> "the logs hold " + more + " of 320 MiB");
  }

  private static long used() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
