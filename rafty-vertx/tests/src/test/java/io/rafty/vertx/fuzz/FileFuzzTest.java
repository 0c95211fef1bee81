package io.rafty.vertx.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.Depth;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.storage.snapshots.SnapshotScan;
import io.rafty.vertx.internal.storage.verify.Verifier;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.tool.Folders;
import io.rafty.vertx.tool.Program;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Data folders and backups that are changed at several places, truncated, extended, or exchanged. They are read
 * correctly, or refused with an error that names the folder.
 */
@Simulated
@Tag("full")
class FileFuzzTest {

  private static final int CHANGES = 100;

  /**
   * The most memory to read files of a few kilobytes. A header may allocate room for the members of a cluster before it
   * is checked.
   */
  private static final long MOST_BYTES = 64 << 20;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  @TempDir
  private Path temp;

  /** The files of a server, and what is in its log. */
  private record Written(MemoryDisk log, MemoryDisk snapshots, Content content) {

    static Written draw(SplittableRandom random) {
      MemoryDisk log = new MemoryDisk();
      MemoryDisk snapshots = new MemoryDisk();
      int entries = random.nextInt(2, 120);
      Folders.write(log, Integer.toString(random.nextInt(1, 6)), entries);
      if (random.nextBoolean()) {
        Folders.snapshot(snapshots, random.nextInt(entries / 2, entries) + 1, random.nextInt(200_000));
        Folders.compact(log, entries / 2 + 1);
      }
      return new Written(log, snapshots, Content.of(log.copy()));
    }
  }

  private record Content(HardState state, long baseIndex, List<LogEntry> entries) {

    static Content of(MemoryDisk disk) {
      Log log = FileLog.create(disk, Folders.SEGMENT_BYTES);
      RecoveredLog found = Folders.now(log.open());
      List<LogEntry> entries = found.lastIndex() == found.baseIndex() ? List.of()
        : Folders.now(log.read(found.baseIndex() + 1, Integer.MAX_VALUE, Long.MAX_VALUE));
      Folders.now(log.close());
      return new Content(found.hardState(), found.baseIndex(), entries);
    }
  }

  @Test
  void aDamagedFolderIsReadCorrectlyOrRefused() {
    Rounds.play("FileFuzzTest#aDamagedFolderIsReadCorrectlyOrRefused", Depth.of(20, 60), seed -> {
      SplittableRandom random = new SplittableRandom(seed);
      Written written = Written.draw(random);
      Written other = Written.draw(random);
      for (int i = 0; i < CHANGES; i++) {
        MemoryDisk log = written.log().copy();
        MemoryDisk snapshots = written.snapshots().copy();
        Damages damages = new Damages(random);
        boolean exchanged = damages.damage(log.files(), other.log().files());
        damages.damage(snapshots.files(), other.snapshots().files());
        String what = "change " + i + ": " + damages;
        readOrRefused(what, () -> Verifier.verify(log, Optional.of(snapshots), "snapshots/"));
        Optional<Content> found = readOrRefused(what, () -> Content.of(log));
        if (!exchanged && !maySeemTorn(log, written.log())) {
          found.ifPresent(content -> assertEquals(written.content(), content, what));
        }
        readOrRefused(what, () -> state(snapshots));
      }
      return CHANGES;
    });
  }

  /** The same record damaged in both copies is what a torn write leaves. */
  private static boolean maySeemTorn(MemoryDisk changed, MemoryDisk whole) {
    return Stream.of("hard-state", "hard-state-copy").allMatch(name -> {
      byte[] before = whole.files().get(name);
      byte[] now = changed.files().getOrDefault(name, new byte[0]);
      return now.length >= before.length && !Arrays.equals(now, before);
    });
  }

  private static Buffer state(MemoryDisk disk) {
    SnapshotStore store = FileSnapshots.create(disk);
    Optional<?> newest = Folders.now(store.open());
    Buffer state = Buffer.buffer();
    if (newest.isPresent()) {
      SnapshotStore.Reader reader = Folders.now(store.newest()).orElseThrow();
      while (state.length() < reader.size()) {
        state.appendBuffer(Folders.now(reader.read(state.length(), 1 << 20)));
      }
    }
    Folders.now(store.close());
    return state;
  }

  /** The work succeeds, or fails with an error that names the folder. It takes no more memory than allowed. */
  private static <T> Optional<T> readOrRefused(String what, Callable<T> work) throws Exception {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    try {
      return Optional.of(work.call());
    } catch (CorruptLogException | LogUnavailableException refused) {
      assertTrue(refused.getMessage().contains("memory"), () -> what + ": " + refused);
      return Optional.empty();
    } catch (RuntimeException | Error e) {
      throw new AssertionError(what + ": " + e, e);
    } finally {
      long taken = THREADS.getCurrentThreadAllocatedBytes() - before;
      assertTrue(taken < MOST_BYTES, () -> what + " takes " + taken + " bytes of memory");
    }
  }

  @Test
  void aDamagedBackupIsReadOrRefused() {
    Rounds.play("FileFuzzTest#aDamagedBackupIsReadOrRefused", Depth.of(100, 300), seed -> {
      SplittableRandom random = new SplittableRandom(seed);
      MemoryDisk disk = new MemoryDisk();
      Folders.snapshot(disk, random.nextInt(1, 100), random.nextInt(200_000));
      String name = disk.list().get(0);
      for (int i = 0; i < CHANGES; i++) {
        MemoryDisk changed = disk.copy();
        Damages damages = new Damages(random);
        changed.files().put(name, damages.damagedBackup(changed.files().get(name)));
        readOrRefused("change " + i + ": " + damages, () -> SnapshotScan.of(changed, name, block -> { }));
      }
      return CHANGES;
    });
  }

  /** The same with the command-line program, and files on a disk. */
  @Test
  void theProgramHandlesDamagedFiles() {
    Rounds.play("FileFuzzTest#theProgramHandlesDamagedFiles", Depth.of(33, 100), seed -> {
      SplittableRandom random = new SplittableRandom(seed);
      Written written = Written.draw(random);
      Written other = Written.draw(random);
      Damages damages = new Damages(random);
      damages.damage(written.log().files(), other.log().files());
      damages.damage(written.snapshots().files(), other.snapshots().files());
      Path folder = temp.resolve("data");
      store(written.log(), folder);
      store(written.snapshots(), folder.resolve("snapshots"));
      List<Program> ended = new ArrayList<>(List.of(Program.run("verify", folder), Program.run("verify", folder,
        "--json")));
      for (Map.Entry<String, byte[]> backup : written.snapshots().files().entrySet()) {
        Path file = Files.write(temp.resolve("backup"), damages.damagedBackup(backup.getValue()));
        ended.add(Program.run("verify", file));
        ended.add(Program.run("restore", file, temp.resolve("restored"), "--id", "9", "--address", "h:1"));
      }
      ended.forEach(program -> assertFalse(program.failedUnexpectedly(), () -> damages + ": " + program));
      remove(folder);
      remove(temp.resolve("restored"));
      return ended.size();
    });
  }

  private static void store(MemoryDisk disk, Path folder) throws IOException {
    Files.createDirectories(folder);
    for (Map.Entry<String, byte[]> file : disk.files().entrySet()) {
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
  }

  private static void remove(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        files.sorted(Comparator.reverseOrder()).forEach(file -> {
          try {
            Files.delete(file);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
      }
    }
  }
}
