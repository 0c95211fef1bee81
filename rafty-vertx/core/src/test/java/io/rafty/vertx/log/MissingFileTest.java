package io.rafty.vertx.log;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.internal.storage.segments.SegmentHeader;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log opens its older files again when they are read. */
class MissingFileTest {

  @TempDir
  private Path folder;

  @Test
  void aMissingFileIsNotCreatedByReadingIt() throws Exception {
    FileLog log = FileLog.create(FolderDisk.of(folder), 4096);
    await(log.open());
    for (long index = 1; index <= 5; index++) {
      await(log.append(HardState.EMPTY,
        List.of(new LogEntry(index, 1, EntryType.COMMAND, Buffer.buffer(new byte[3000])))));
    }
    Path first = folder.resolve(SegmentHeader.name(1));
    Files.delete(first);
    log.read(1, 1, 10_000).otherwiseEmpty();
    boolean again = Files.exists(first);
    log.close();
    assertFalse(again, "an empty file hides that the log's file is gone");
  }
}
