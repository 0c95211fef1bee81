package io.rafty.vertx.examples.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Released fixtures and golden files never change. This module is built after the tests of the library, so when a
 * release is recorded, this test adds the checksums of the files that those tests have written.
 */
class ReleasedFilesTest {

  @Test
  void noReleasedFileHasChanged() throws IOException {
    if (Listing.recordedRelease().isPresent()) {
      Checksums.OF_PROJECT.addNewFiles();
    }
    assertEquals(List.of(), Checksums.OF_PROJECT.faults(), "Users have data and programs that match these files."
      + " Restore them, and give a changed format a new number and a new golden file");
  }

  @Test
  void recordingAgainHidesNeitherAChangeNorALoss(@TempDir Path resources) throws IOException {
    Files.createFile(resources.resolve("released.sha256"));
    Path golden = Files.writeString(Files.createDirectories(resources.resolve("formats")).resolve("log-1.txt"), "01");
    Path data = Files.writeString(Files.createDirectories(resources.resolve("releases/1.0")).resolve("kv.json"), "{}");
    Checksums checksums = new Checksums(resources);
    assertEquals(List.of("releases/1.0/kv.json has no checksum in released.sha256"), checksums.faults());
    checksums.addNewFiles();
    assertEquals(List.of(), checksums.faults());

    Files.writeString(golden, "02");
    Files.delete(data);
    checksums.addNewFiles();
    assertEquals(List.of("formats/log-1.txt has changed", "releases/1.0/kv.json is gone"), checksums.faults());
  }
}
