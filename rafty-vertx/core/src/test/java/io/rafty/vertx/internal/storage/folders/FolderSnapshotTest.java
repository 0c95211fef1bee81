package io.rafty.vertx.internal.storage.folders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.FolderSnapshotException;
import io.rafty.vertx.Golden;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how a folder is written as chunks, and how chunks replace a folder. In the maps of files, a name that ends with
 * "/" is a folder.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs links, permissions and sparse files")
class FolderSnapshotTest {

  private static final Vertx VERTX = Vertx.vertx();
  private static final Map<String, String> OLD = Map.of("a", "old a", "gone/", "", "gone/b", "old b");
  private static final Map<String, String> NEW = Map.of("a", "new a", "empty", "", "hollow/", "", "sub/", "",
    "sub/deep/", "", "sub/deep/c d", "new c");

  @TempDir
  Path temporary;
  private Path source;
  private Path server;
  private Path db;

  @BeforeEach
  void anOldAndANewFolder() throws IOException {
    temporary = temporary.toRealPath();
    source = fill(temporary.resolve("source"), NEW);
    server = temporary.resolve("server");
    db = fill(server.resolve("db"), OLD);
  }

  @AfterAll
  static void close() {
    VERTX.close().await();
  }

  @Test
  void theFormatStaysAsItIs() throws IOException {
    try (Golden golden = Golden.open("folder-chunks-1.txt")) {
      ChunkSource.of(golden.check("files and subfolders", bytes(source))).toFolder(VERTX, db).await();
      assertEquals(NEW, content(db));
      Path empty = fill(temporary.resolve("nothing"), Map.of());
      ChunkSource.of(golden.check("an empty folder", bytes(empty))).toFolder(VERTX, db).await();
      assertEquals(Map.of(), content(db));
    }
  }

  @Test
  void chunksMayBeDividedAnywhere() throws IOException {
    for (int size : List.of(1, 2, 7, 11, 12, 1000)) {
      Path target = server.resolve("missing/parent/" + size);
      divided(bytes(source), size).toFolder(VERTX, target).await();
      assertEquals(NEW, content(target));
    }
  }

  @Test
  void filesMaySpanChunks() throws IOException {
    fill(source, Map.of("b", "0123456789".repeat(100_000), "c", "abcdefg".repeat(50_000)));
    ChunkSource.ofFolder(VERTX, source).toFolder(VERTX, db).await();
    assertEquals(content(source), content(db));
    ChunkSource.of(bytes(source)).toFolder(VERTX, server.resolve("at once")).await();
    assertEquals(content(source), content(server.resolve("at once")));
  }

  /** Reads only the first chunk of a file of 5 GB. {@code LargeFolderTrial} copies a whole file of such a size. */
  @Test
  void theSizeOfAFileNeedNotFitAnInt() throws IOException {
    Path folder = fill(temporary.resolve("large"), Map.of());
    try (RandomAccessFile large = new RandomAccessFile(folder.resolve("f").toFile(), "rw")) {
      large.setLength(5_000_000_000L);
    }
    Buffer first = ChunkSource.ofFolder(VERTX, folder).next().await().orElseThrow();
    long content = first.length() - FolderSnapshotFormat.START_BYTES - FolderSnapshotFormat.ENTRY_BYTES - 1;
    refused(ChunkSource.of(first).toFolder(VERTX, db), "the last " + (5_000_000_000L - content) + " bytes of 'f'");
  }

  @Test
  void eachChunkIsWrittenOnAWorkerBeforeTheNextIsAskedFor() throws IOException {
    Buffer all = bytes(fill(temporary.resolve("one"), Map.of("f", "x".repeat(100))));
    int headers = all.toString().indexOf('x');
    ChunkSource single = divided(all, 1);
    AtomicInteger asked = new AtomicInteger();
    List<Integer> askedAtWrites = new ArrayList<>();
    restore(() -> single.next().andThen(chunk -> asked.incrementAndGet()), new FolderSnapshotFiles() {
      @Override
      void write(FileChannel file, ByteBuffer bytes) throws IOException {
        assertTrue(Context.isOnWorkerThread());
        askedAtWrites.add(asked.get() - headers);
        super.write(file, bytes);
      }
    }).await();
    assertEquals(Stream.iterate(1, n -> n + 1).limit(100).toList(), askedAtWrites);
  }

  @Test
  void everythingIsDurableBeforeItGetsTheName() {
    List<String> steps = new ArrayList<>();
    restore(ChunkSource.ofFolder(VERTX, source), watched(steps::add)).await();
    steps.removeIf(step -> step.startsWith("delete") && step.contains("/"));
    assertEquals(List.of("delete db.rafty-old", "delete db.rafty-new",
      "sync db.rafty-new/a", "sync db.rafty-new/empty", "sync db.rafty-new/sub/deep/c d",
      "sync db.rafty-new", "sync db.rafty-new/hollow", "sync db.rafty-new/sub", "sync db.rafty-new/sub/deep",
      "rename db", "sync ", "delete db.rafty-old", "sync ", "rename db.rafty-new", "sync "), steps);
  }

  @Test
  void aCrashLeavesTheOldFolderTheNewOneOrNoneAndTheNextRestoreCleansUp() throws IOException {
    List<Map<String, String>> crashes = new ArrayList<>();
    restore(ChunkSource.ofFolder(VERTX, source), watched(step -> crashes.add(content(server)))).await();
    List<String> found = new ArrayList<>();
    for (Map<String, String> disk : crashes) {
      Path again = fill(temporary.resolve("crash " + found.size()), disk).resolve("db");
      found.add(Files.notExists(again) ? "none" : Map.of(OLD, "old", NEW, "new").getOrDefault(content(again), "a mix"));
      if (!found.contains("new")) {
        ChunkSource.ofFolder(VERTX, source).toFolder(VERTX, again).await();
      }
      assertEquals(NEW, content(again));
      assertEquals(List.of(again), FolderSnapshotFiles.children(again.getParent()));
    }
    assertEquals(List.of("old", "none", "new"), found.stream().distinct().toList());
  }

  @Test
  void theLeftoversOfACrashDoNotShowInARestoreOfOtherFiles() throws IOException {
    List<Map<String, String>> crashes = new ArrayList<>();
    restore(ChunkSource.ofFolder(VERTX, source), watched(step -> crashes.add(content(server)))).await();
    Map<String, String> other = Map.of("a", "");
    Path otherSource = fill(temporary.resolve("other"), other);
    for (int crash = 0; crash < crashes.size(); crash++) {
      Path again = fill(temporary.resolve("crash " + crash), crashes.get(crash)).resolve("db");
      ChunkSource.ofFolder(VERTX, otherSource).toFolder(VERTX, again).await();
      assertEquals(other, content(again));
      assertEquals(List.of(again), FolderSnapshotFiles.children(again.getParent()));
    }
  }

  @Test
  @Tag("full")
  void truncatedChunksChangeNothing() throws IOException {
    Buffer all = bytes(source);
    for (int length = 0; length < all.length(); length++) {
      refused(ChunkSource.of(all.getBuffer(0, length)).toFolder(VERTX, db), "are damaged");
    }
    refused(ChunkSource.of(all.getBuffer(0, 19)).toFolder(VERTX, db), "the last 3 bytes of 'a' are missing");
  }

  @Test
  void otherBytesChangeNothing() throws IOException {
    refused(ChunkSource.of(Buffer.buffer("{\"some\":\"json\"}")).toFolder(VERTX, db), "are not a folder");
    refused(ChunkSource.of(bytes(source).setByte(4, (byte) 2)).toFolder(VERTX, db), "has format 2");
    refused(ChunkSource.of(bytes(source).appendInt(1)).toFolder(VERTX, db), "more bytes follow the end");
    refused(entries(FolderSnapshotFormat.entry((byte) 9, "a", 0)), "the kind 9");
    refused(entries(FolderSnapshotFormat.entry(FolderSnapshotFormat.FILE, "a", -1)), "the size -1");
    refused(entries(file("")), "a name of 0 bytes");
    refused(entries(file("a").appendBuffer(file("a"))), "'a' appears twice");
    refused(entries(file("sub/a")), "before its parent folder");
  }

  @Test
  void noNameLeavesTheFolder() throws IOException {
    for (String name : List.of("..", "../out", "a/../../out", server + "/out", ".", "a//b", "a/", "a\0b")) {
      refused(entries(file(name)), "leaves the folder");
    }
  }

  @Test
  void aFullDiskKeepsTheOldFolderAndGetsItsSpaceBack() throws IOException {
    failed(restore(ChunkSource.ofFolder(VERTX, source), new FolderSnapshotFiles() {
      @Override
      void write(FileChannel file, ByteBuffer bytes) throws IOException {
        throw new IOException("No space left on device");
      }
    }), db + " cannot be replaced (No space left on device)");
  }

  @Test
  void aFailureOfTheSourceIsPassedOn() throws IOException {
    RuntimeException broken = new IllegalStateException("broken");
    ChunkSource throwing = () -> {
      throw broken;
    };
    for (ChunkSource chunks : List.of(throwing, () -> Future.failedFuture(broken))) {
      assertSame(broken, assertThrows(RuntimeException.class, chunks.toFolder(VERTX, db)::await));
      assertEquals(List.of(db), FolderSnapshotFiles.children(server));
    }
  }

  @Test
  void aMountPointOrAFileIsRefusedAsTheTarget() throws IOException {
    failed(restore(ChunkSource.ofFolder(VERTX, source), new FolderSnapshotFiles() {
      @Override
      boolean isMountPoint(Path folder) {
        return true;
      }
    }), "is a mount point, which cannot be replaced in one step: keep the state in a folder inside it");
    refused(ChunkSource.ofFolder(VERTX, source).toFolder(VERTX, db.resolve("a")), "is a file");
  }

  @Test
  void aLinkToTheTargetStaysAndLinksInTheOldFolderAreNotFollowed() throws IOException {
    Path link = Files.createSymbolicLink(temporary.resolve("link"), Path.of("server", "db"));
    Files.createSymbolicLink(db.resolve("elsewhere"), source);
    ChunkSource.ofFolder(VERTX, source).toFolder(VERTX, link).await();
    assertEquals(NEW, content(source));
    assertEquals(NEW, content(db));

    new FolderSnapshotFiles().delete(db);
    ChunkSource.ofFolder(VERTX, source).toFolder(VERTX, link).await();
    assertEquals(NEW, content(db));
    assertTrue(Files.isSymbolicLink(link));
  }

  @Test
  void aFolderKeepsItsPermissionsAndANewOneIsPrivate() throws IOException {
    Files.setPosixFilePermissions(db, PosixFilePermissions.fromString("rwxr-x---"));
    ChunkSource.ofFolder(VERTX, source).toFolder(VERTX, db).await();
    ChunkSource.ofFolder(VERTX, source).toFolder(VERTX, server.resolve("new")).await();
    assertEquals("rwxr-x---", PosixFilePermissions.toString(Files.getPosixFilePermissions(db)));
    assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(server.resolve("new"))));
  }

  @Test
  void aSourceWithALinkOrWithoutAFolderIsRefused() throws IOException {
    Path link = Files.createSymbolicLink(source.resolve("sub/link"), db);
    refused(ChunkSource.ofFolder(VERTX, source).toFolder(VERTX, db), link + " is a symbolic link");
    refused(ChunkSource.ofFolder(VERTX, source.resolve("none")).toFolder(VERTX, db), "NoSuchFileException");
  }

  @Test
  void aFileThatChangesItsSizeIsNoticed() throws IOException {
    for (int size : List.of(10, 700_000)) {
      Files.write(source.resolve("b"), new byte[600_000]);
      ChunkSource chunks = ChunkSource.ofFolder(VERTX, source);
      chunks.next().await();
      Files.write(source.resolve("b"), new byte[size]);
      refused(chunks.next(), "has changed from 600000 to " + size + " bytes");
    }
  }

  @Test
  void aCheckpointIsDeletedWhenItsChunksAreClosed() throws IOException {
    Path parent = temporary.resolve("checkpoints");
    Promise<Void> deleted = Promise.promise();
    FolderChunkReader chunks = CheckpointTempFolders.take(VERTX, parent, folder -> fill(folder, NEW),
      new FolderSnapshotFiles() {
        @Override
        void delete(Path path) throws IOException {
          super.delete(path);
          if (path.getParent().equals(parent)) {
            deleted.complete();
          }
        }
      }).await();
    restore(chunks::next, new FolderSnapshotFiles()).await();
    assertEquals(NEW, content(db));
    assertNotEquals(Map.of(), content(parent));
    chunks.close();
    deleted.future().await();
    assertEquals(Map.of(), content(parent));
  }

  @Test
  void aCheckpointDeletesLeftoversButNotThoseInUse() throws IOException {
    Path parent = fill(temporary.resolve("checkpoints"),
      Map.of("checkpoint-900/left", "", "checkpoint-901.tmp/left", "", "checkpoint-notes", "mine"));
    ChunkSource first = ChunkSource.ofCheckpoint(VERTX, parent, folder -> fill(folder, NEW)).await();
    ChunkSource.ofCheckpoint(VERTX, parent, folder -> fill(folder, OLD)).await();
    assertFalse(content(parent).keySet().stream().anyMatch(name -> name.endsWith("left")));
    assertEquals("mine", content(parent).get("checkpoint-notes"));
    first.toFolder(VERTX, db).await();
    assertEquals(NEW, content(db));
  }

  @Test
  void leftoversAreDeletedAtAStartWithoutAnotherCheckpoint() throws IOException {
    Path parent = temporary.resolve("checkpoints");
    ChunkSource.deleteLeftoverCheckpoints(VERTX, parent).await();
    assertTrue(Files.notExists(parent));
    ChunkSource inUse = ChunkSource.ofCheckpoint(VERTX, parent, folder -> fill(folder, NEW)).await();
    fill(parent, Map.of("checkpoint-900/left", "", "checkpoint-901.tmp/left", "", "checkpoint-notes", "mine"));
    ChunkSource.deleteLeftoverCheckpoints(VERTX, parent).await();
    assertFalse(content(parent).keySet().stream().anyMatch(name -> name.endsWith("left")));
    assertEquals("mine", content(parent).get("checkpoint-notes"));
    inUse.toFolder(VERTX, db).await();
    assertEquals(NEW, content(db));
  }

  @Test
  void aFailedCheckpointLeavesNothing() throws IOException {
    Path parent = temporary.resolve("checkpoints");
    IOException full = new IOException("full");
    assertSame(full, assertThrows(IOException.class, ChunkSource.ofCheckpoint(VERTX, parent, folder -> {
      fill(folder, NEW);
      throw full;
    })::await));
    assertEquals(Set.of(), content(parent).keySet());
  }

  private void refused(Future<?> attempt, String why) throws IOException {
    leftAlone(assertThrows(FolderSnapshotException.class, attempt::await).getMessage(), why);
  }

  /** Like {@link #refused}, for the internal classes, which throw another exception than the API. */
  private void failed(Future<?> attempt, String why) throws IOException {
    leftAlone(assertThrows(FolderSnapshotFailure.class, attempt::await).getMessage(), why);
  }

  private void leftAlone(String message, String why) throws IOException {
    assertTrue(message.contains(why), message);
    assertEquals(OLD, content(db));
    assertEquals(List.of(db), FolderSnapshotFiles.children(server));
  }

  private Future<Void> restore(ChunkSource chunks, FolderSnapshotFiles files) {
    return FolderSnapshotRestorer.run(VERTX, chunks::next, db, files);
  }

  private static Buffer file(String name) {
    return FolderSnapshotFormat.entry(FolderSnapshotFormat.FILE, name, 0);
  }

  private Future<Void> entries(Buffer entries) {
    return ChunkSource.of(FolderSnapshotFormat.start().appendBuffer(entries)
      .appendBuffer(FolderSnapshotFormat.entry(FolderSnapshotFormat.END, "", 0))).toFolder(VERTX, db);
  }

  private interface Watcher {
    void before(String step) throws IOException;
  }

  private FolderSnapshotFiles watched(Watcher watcher) {
    return new FolderSnapshotFiles() {
      @Override
      void syncFile(Path path, FileChannel file) throws IOException {
        watcher.before("sync " + server.relativize(path));
      }

      @Override
      void syncFolder(Path folder) throws IOException {
        watcher.before("sync " + server.relativize(folder));
      }

      @Override
      void rename(Path from, Path to) throws IOException {
        watcher.before("rename " + server.relativize(from));
        super.rename(from, to);
      }

      @Override
      void delete(Path path) throws IOException {
        watcher.before("delete " + server.relativize(path));
        super.delete(path);
      }
    };
  }

  private static Buffer bytes(Path folder) {
    Buffer all = Buffer.buffer();
    ChunkSource.ofFolder(VERTX, folder).forEach(all::appendBuffer).await();
    return all;
  }

  private static ChunkSource divided(Buffer all, int size) {
    AtomicInteger next = new AtomicInteger();
    return () -> {
      int at = next.getAndAdd(size);
      return Future.succeededFuture(at < all.length() ? Optional.of(all.slice(at, Math.min(all.length(), at + size)))
        : Optional.empty());
    };
  }

  private static Path fill(Path folder, Map<String, String> content) throws IOException {
    Files.createDirectories(folder);
    for (Map.Entry<String, String> entry : content.entrySet()) {
      Path path = folder.resolve(entry.getKey());
      if (entry.getKey().endsWith("/")) {
        Files.createDirectories(path);
      } else {
        Files.createDirectories(path.getParent());
        Files.writeString(path, entry.getValue());
      }
    }
    return folder;
  }

  private static Map<String, String> content(Path folder) throws IOException {
    Map<String, String> content = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path path : all.skip(1).toList()) {
        boolean isFolder = Files.isDirectory(path);
        content.put(folder.relativize(path) + (isFolder ? "/" : ""), isFolder ? "" : Files.readString(path));
      }
    }
    return content;
  }
}
