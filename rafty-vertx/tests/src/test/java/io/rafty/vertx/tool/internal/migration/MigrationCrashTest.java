package io.rafty.vertx.tool.internal.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.release.Fixtures;
import io.rafty.vertx.tool.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The files are copied after every step of a migration, and at every read while it converts, to capture what a kill
 * would leave. From each copy, a second run must produce the same bytes as a run that was never killed.
 */
@Simulated
@Tag("full")
class MigrationCrashTest {

  @TempDir
  private Path temporary;

  private final List<Path> killed = new ArrayList<>();

  /** Copies the folder after each action of the migration that has changed the folder's content. */
  private final class Killer extends MigrationFileOperations implements MigrationProgress {

    private final Path folder;
    private Map<String, String> last = Map.of();

    private Killer(Path folder) {
      this.folder = folder;
    }

    private void kill(boolean always) {
      try {
        Map<String, String> now = FileTree.contents(folder);
        if (always || !now.equals(last)) {
          killed.add(FileTree.copy(folder, temporary.resolve("killed-" + killed.size())));
        }
        last = now;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    void changed(Path path) {
      kill(true);
    }

    @Override
    public void begin(String step, long bytes) {
      kill(false);
    }

    @Override
    public void read(long bytes) {
      kill(false);
    }

    @Override
    public void done(Path place, Optional<Path> original) {
      kill(false);
    }
  }

  /** Checks that the data is either valid, or rejected with the advice to run {@code rafty migrate}. */
  private static void assertRefusedOrWhole(Path place) {
    Program verified = Program.run("verify", place);
    assertTrue(verified.code() == 0 || verified.err().contains("rafty migrate"), () -> place + ": " + verified);
  }

  private void killAtEveryStep(Path folder, String place, String verified, int atLeast) throws IOException {
    Killer killer = new Killer(folder);
    LegacyDataMigration migration = new LegacyDataMigration(killer, killer);
    if (place.isEmpty()) {
      migration.folder(folder, Optional.empty());
    } else {
      migration.backup(folder.resolve(place));
    }
    Map<String, String> whole = FileTree.contents(folder);
    assertTrue(killed.size() >= atLeast, () -> "killed only " + killed.size() + " times");
    for (Path left : killed) {
      assertRefusedOrWhole(left.resolve(verified));
      Program again = Program.run("migrate", left.resolve(place));
      assertEquals(0, again.code(), again::toString);
      assertEquals(whole, FileTree.contents(left), left::toString);
    }
  }

  @Test
  void aFolderWithManySegmentsAndTwoSnapshots() throws IOException {
    Fixtures.unpack("af37554", "shared", temporary);
    Path folder = temporary.resolve("shared/1");
    new OldFolder(folder, 0).snapshot(3, 1, OldFolder.members("c", "a:1"), 1);
    killAtEveryStep(folder, "", "", 30);
  }

  @Test
  void aServerWithGroups() throws IOException {
    Fixtures.unpack("af37554", "groups", temporary);
    killAtEveryStep(temporary.resolve("groups/1"), "", "groups/orders", 50);
  }

  @Test
  void theMigrationOfABackupSurvivesAKill() throws IOException {
    Path folder = Files.createDirectory(temporary.resolve("backups"));
    Fixtures.unpack("af37554", "backup", folder);
    killAtEveryStep(folder, "kv.backup", "kv.backup", 5);
  }
}
