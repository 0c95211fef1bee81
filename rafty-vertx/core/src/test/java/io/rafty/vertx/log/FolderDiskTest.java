package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.storage.FolderLock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Two files are synced at the same time, and other users cannot read them. */
class FolderDiskTest {

  @TempDir
  private Path folder;
  private Disk disk;
  private Disk.DiskFile file;

  /** A file on a broken disk. */
  private final class Failing extends ForwardingDisk.ForwardingFile {

    Failing() {
      super(file);
    }

    @Override
    public void force() throws IOException {
      throw new IOException("Input/output error");
    }
  }

  @BeforeEach
  void open() throws IOException {
    disk = FolderDisk.of(folder);
    file = disk.open("file");
  }

  @Test
  void aFailedSyncOfEitherFileFailsBoth() {
    for (Disk.DiskFile[] files : new Disk.DiskFile[][] {{file, new Failing()}, {new Failing(), file}}) {
      IOException failure = assertThrows(IOException.class, () -> disk.forceBoth(files[0], files[1]));
      assertEquals("Input/output error", failure.getMessage());
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aDeletedFileIsNotReportedDurableButARenamedOneIs() throws IOException {
    disk.rename("file", "other");
    file.force();
    Files.delete(folder.resolve("other"));
    assertTrue(assertThrows(IOException.class, file::force).getMessage().contains("other: the file was deleted"));
  }

  /** An operator needs the reason, and not only the name of the folder. */
  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aFolderThatCannotBeSyncedIsReportedWithTheReason() {
    IOException failure = assertThrows(IOException.class, () -> FolderLock.sync(folder.resolve("missing")));
    assertTrue(failure.toString().contains("NoSuchFile"), failure::toString);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void onlyTheUserOfTheProcessCanReadTheFiles() throws IOException {
    Path data = folder.resolve("data/a");
    Disk own = FolderDisk.of(data);
    own.lock();
    own.open("1.log");
    assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(data)));
    for (String name : own.list()) {
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(data.resolve(name))), name);
    }
    Files.createSymbolicLink(data.resolve("2.log"), folder.resolve("file"));
    assertThrows(IOException.class, () -> own.open("2.log"), "a link may lead to another user's file");
    own.close();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aFailureNamesTheFile() throws IOException {
    Disk.DiskFile full = FolderDisk.of(Path.of("/dev")).open("full");
    IOException failure = assertThrows(IOException.class, () -> full.write(0, ByteBuffer.allocate(1)));
    assertEquals("/dev/full: No space left on device", failure.getMessage());
  }

  @Test
  void aSyncDoesNotWaitForBusyThreads() throws IOException {
    CountDownLatch held = new CountDownLatch(1);
    for (int thread = 0; thread < ForkJoinPool.getCommonPoolParallelism(); thread++) {
      ForkJoinPool.commonPool().execute(() -> {
        try {
          held.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      });
    }
    disk.forceBoth(file, disk.open("other"));
    held.countDown();
  }
}
