package io.rafty.vertx.log;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.storage.segments.SegmentHeader;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** "Too many open files" is a temporary overload, and so is a lack of memory. */
class OutOfFilesTest {

  @TempDir
  private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"files", "memory"})
  @Tag("full")
  void aLogWaitsUntilTheMissingResourceIsAvailable(String what) throws Exception {
    assertEquals("nothing left\nwritten\n", runWithLowLimits(Hoarder.class, what));
    Vertx vertx = Vertx.vertx();
    FileLog log = FileLog.create(vertx, folder.toString(), 4096);
    assertEquals(40, await(log.open()).lastIndex());
    await(log.close());
    await(vertx.close());
  }

  @Test
  void aFolderWorksWhileOnlyTheReservedDescriptorsAreAvailable() throws Exception {
    assertEquals("done\n", runWithLowLimits(DescriptorShortage.class, "files"));
  }

  private String runWithLowLimits(Class<?> program, String what) throws Exception {
    Process process = new ProcessBuilder("sh", "-c", "ulimit -n 200 && exec \"$@\"", "sh",
      Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1",
      "-XX:MaxDirectMemorySize=1m", "-cp",
      System.getProperty("java.class.path"), program.getName(), folder.toString(), what).redirectErrorStream(true)
      .start();
    String printed = new String(process.getInputStream().readAllBytes());
    process.waitFor();
    return printed;
  }

  private static List<LogEntry> entries(long from, long to) {
    return LongStream.rangeClosed(from, to)
      .mapToObj(index -> new LogEntry(index, 1, EntryType.COMMAND, Buffer.buffer("entry " + index))).toList();
  }

  @Test
  void aLongLogHasFourOpenFilesAtMost() throws IOException {
    CountingDisk disk = new CountingDisk(FolderDisk.of(folder));
    FileLog log = FileLog.create(disk, 4096);
    await(log.open());
    for (int from = 1; from < 3000; from += 100) {
      await(log.append(HardState.EMPTY, entries(from, from + 99)));
      assertEquals(3, disk.opened - disk.closed, "two for the hard state, and the file that grows");
    }
    await(log.close());
    disk = new CountingDisk(FolderDisk.of(folder));
    log = FileLog.create(disk, 4096);
    assertEquals(3000, await(log.open()).lastIndex());
    await(log.append(HardState.EMPTY, entries(3001, 3001)));
    int before = disk.opened;
    for (int from = 1; from < 3000; from += 10) {
      assertEquals(entries(from, from + 9), await(log.read(from, 10, 1 << 20)));
      assertTrue(disk.opened - disk.closed <= 4, "the file that is read is the fourth");
    }
    assertEquals(SegmentHeader.names(disk).size() - 1, disk.opened - before,
      "a reader that goes on piece by piece opens each file once");
    await(log.close());
  }
}
