package io.rafty.vertx.internal.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rafty.vertx.log.Journal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Removing the folder of a group, when one subfolder of the data folder is on another volume. */
class GroupFoldersTest {

  private static final Path OTHER_VOLUME = Path.of("/dev/shm");
  private static final String PARKED = "orders.1f.00000000000000a1.parked";

  private final List<Path> elsewhere = new ArrayList<>();

  @TempDir
  private Path data;

  @AfterEach
  void clean() throws IOException {
    for (Path folder : elsewhere) {
      GroupFolders.erase(folder);
    }
  }

  private GroupFolders withOtherVolumeFor(String subfolder) throws IOException {
    assumeTrue(Files.isWritable(OTHER_VOLUME), "needs a second file system");
    assumeFalse(Files.getFileStore(OTHER_VOLUME).equals(Files.getFileStore(data)), "needs a second file system");
    elsewhere.add(Files.createTempDirectory(OTHER_VOLUME, "rafty-test"));
    Files.createSymbolicLink(data.resolve(subfolder), elsewhere.get(0));
    Files.writeString(Files.createDirectories(data.resolve("groups/orders")).resolve("hard-state"), "votes");
    Files.writeString(Files.createDirectories(data.resolve(Journal.FOLDER)).resolve(PARKED), "entries");
    return new GroupFolders(data);
  }

  @ParameterizedTest
  @ValueSource(strings = {"groups", Journal.FOLDER, GroupFolders.DELETED})
  void aQuarantinedGroupKeepsItsFilesAndItsJournalEntries(String subfolder) throws IOException {
    GroupFolders folders = withOtherVolumeFor(subfolder);

    Path kept = folders.remove("orders", false).orElseThrow();

    assertEquals("votes", Files.readString(kept.resolve("hard-state")));
    assertEquals("entries", Files.readString(kept.resolve(PARKED)));
    assertFalse(Files.exists(data.resolve(Journal.FOLDER).resolve(PARKED)));
    assertEquals(List.of(), folders.names());
  }

  @ParameterizedTest
  @ValueSource(strings = {"groups", Journal.FOLDER, GroupFolders.DELETED})
  void anErasedGroupLeavesNoFile(String subfolder) throws IOException {
    GroupFolders folders = withOtherVolumeFor(subfolder);

    assertEquals(Optional.empty(), folders.remove("orders", true));

    for (Path volume : List.of(data, elsewhere.get(0))) {
      try (Stream<Path> files = Files.walk(volume)) {
        assertEquals(List.of(), files.filter(Files::isRegularFile).toList());
      }
    }
    assertEquals(List.of(), folders.names());
  }

  @Test
  void anInterruptedErasureIsFoundOnEitherVolume() throws IOException {
    List<Path> left = List.of(Files.createDirectories(data.resolve("deleted/a.1.erasing")),
      Files.createDirectories(data.resolve("groups/.deleted/b.1.erasing")));
    Files.createDirectories(data.resolve("groups/.deleted/kept.1"));

    assertEquals(left, new GroupFolders(data).halfErased());
  }
}
