package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.spi.AppliedMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file with the last applied entry. */
class AppliedMarkTest {

  private static final AppliedMark MARK = new AppliedMark("cluster", 7, 3);
  private static final String FORMAT_1 = "9fe6b0d4" + "01" + "0000000000000007" + "0000000000000003" + "636c7573746572";

  @TempDir
  private Path folder;

  private Optional<AppliedMark> readAfterRestart(AppliedMark... written) {
    FileLog log = FileLog.create(FolderDisk.of(folder), FileLog.MIN_SEGMENT_BYTES);
    log.open().await();
    Stream.of(written).forEach(mark -> log.writeAppliedMark(mark).await());
    return log.readAppliedMark().eventually(log::close).await();
  }

  @Test
  void theLastMarkIsStoredInFormat1() throws IOException {
    assertEquals(Optional.empty(), readAfterRestart());
    readAfterRestart(new AppliedMark("a longer id of a cluster", 1, 1), MARK);
    assertEquals(Optional.of(MARK), readAfterRestart());
    assertEquals(FORMAT_1, HexFormat.of().formatHex(Files.readAllBytes(folder.resolve("rafty-applied"))));
  }

  @Test
  void aTornOrDamagedFileIsNoMark() throws IOException {
    byte[] intact = HexFormat.of().parseHex(FORMAT_1);
    for (int position = 0; position < intact.length; position++) {
      byte[] damaged = intact.clone();
      damaged[position] ^= 1;
      for (byte[] content : List.of(damaged, Arrays.copyOf(intact, position))) {
        Files.write(folder.resolve("rafty-applied"), content);
        assertEquals(Optional.empty(), readAfterRestart());
      }
    }
  }
}
