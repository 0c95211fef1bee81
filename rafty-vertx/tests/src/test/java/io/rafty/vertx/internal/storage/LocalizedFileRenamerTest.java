package io.rafty.vertx.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.storage.segments.HardStateFile;
import io.rafty.vertx.internal.storage.segments.SegmentHeader;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.tool.Folders;
import io.rafty.vertx.tool.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The names of files do not depend on the locale, and files that were named in local digits open. */
@Tag("full")
class LocalizedFileRenamerTest {

  /** The digits in UTF-8, for a URI: that names a file by its bytes, whatever the locale of this test is. */
  private static final String ARABIC = "%D9%A$0";
  private static final String PERSIAN = "%DB%B$0";

  @TempDir
  private Path folder;

  private void writeLogAndSnapshot() {
    Folders.write(FolderDisk.of(folder), "1", 50);
    Folders.snapshot(FolderDisk.of(folder.resolve("snapshots")), 20, 100);
    Folders.compact(FolderDisk.of(folder), 20);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static void rename(List<Path> files, String digit) throws IOException {
    for (Path file : files) {
      String name = file.getFileName().toString().replaceAll("[0-9]", digit);
      Files.move(file, Path.of(URI.create(file.getParent().toUri() + name)));
    }
  }

  private long lastIndexOfAStart() {
    SnapshotStore store = FileSnapshots.create(FolderDisk.of(folder.resolve("snapshots")));
    assertEquals(20, store.open().await().orElseThrow().lastIncludedIndex());
    store.close();
    return lastIndexOfTheLog();
  }

  private long lastIndexOfTheLog() {
    Log log = FileLog.create(FolderDisk.of(folder), Folders.SEGMENT_BYTES);
    long lastIndex = log.open().await().lastIndex();
    log.close();
    return lastIndex;
  }

  @Test
  void aServerWithAnArabicLocaleWritesAsciiDigits() throws IOException {
    Locale before = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG-u-nu-arab"));
    try {
      writeLogAndSnapshot();
      assertEquals(50, lastIndexOfAStart());
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, before);
    }
    for (Path file : files()) {
      assertTrue(file.getFileName().toString().matches("[0-9a-z.-]+"), file::toString);
    }
  }

  @Test
  void verifyReadsLocalDigitsAndAServerRenamesThem() throws IOException {
    writeLogAndSnapshot();
    List<Path> inAscii = files();
    rename(inAscii, ARABIC);
    List<Path> inArabic = files();

    Program verified = Program.run("verify", folder);
    assertTrue(verified.code() == 0 && verified.out().contains("entries 21 to 50"), verified::toString);
    assertEquals(inArabic, files());

    assertEquals(50, lastIndexOfAStart());
    assertEquals(inAscii, files());
  }

  @Test
  void aFolderOpensWhoseLocaleHasChangedBetweenSegments() throws IOException {
    writeLogAndSnapshot();
    List<Path> inAscii = files();
    rename(inAscii.subList(0, 1), PERSIAN);
    rename(inAscii.subList(1, 2), ARABIC);
    assertEquals(50, lastIndexOfAStart());
  }

  @Test
  void filesThatAServerHasBegunAgainWithoutAreSetAside() throws IOException {
    Folders.write(FolderDisk.of(folder), "1", 50);
    Files.delete(folder.resolve(HardStateFile.NAME));
    Files.delete(folder.resolve(HardStateFile.COPY));
    long segments = files().size() - 1;
    rename(files(), ARABIC);
    Path again = Files.createDirectory(folder.resolve("again"));
    Folders.write(FolderDisk.of(again), "1", 3);
    for (String name : List.of(HardStateFile.NAME, HardStateFile.COPY, SegmentHeader.name(1))) {
      Files.move(again.resolve(name), folder.resolve(name));
    }

    assertEquals(3, lastIndexOfTheLog());
    assertEquals(segments, files().stream().filter(file -> file.toString().endsWith(".superseded")).count());
  }
}
