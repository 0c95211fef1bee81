package io.rafty.vertx.log;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot that replaces the newest one, of the same entry. */
class ReplacedSnapshotTest {

  private static final SnapshotMeta META = new SnapshotMeta(7, 3,
    new Configuration("cluster", List.of(new Member("a", "host:1", MemberRole.VOTER))), 1);

  private static SnapshotStore.Writer written(Future<SnapshotStore.Writer> begun, String data) {
    SnapshotStore.Writer writer = await(begun);
    await(writer.write(Buffer.buffer(data)));
    return writer;
  }

  private static String read(SnapshotStore.Reader reader) {
    String data = await(reader.read(0, 100)).toString();
    await(reader.close());
    return data;
  }

  private static String newest(SnapshotStore store) {
    return read(await(store.newest()).orElseThrow());
  }

  private static void replacesOnlyOnCommit(SnapshotStore store) {
    await(store.open());
    await(written(store.create(META), "partial").commit());
    assertTrue(store.create(META).failed());
    await(written(store.replace(META), "given up").abort());
    SnapshotStore.Reader before = await(store.newest()).orElseThrow();

    await(written(store.replace(META), "the whole state").commit());
    assertEquals("partial", read(before));
    assertEquals("the whole state", newest(store));
    await(store.close());
  }

  @Test
  void aSnapshotInMemoryIsReplaced() {
    replacesOnlyOnCommit(InMemorySnapshots.create());
  }

  @Test
  void aSnapshotInFilesIsReplaced(@TempDir Path folder) {
    replacesOnlyOnCommit(FileSnapshots.create(FolderDisk.of(folder)));
    SnapshotStore again = FileSnapshots.create(FolderDisk.of(folder));
    await(again.open());
    assertEquals("the whole state", newest(again));
    await(again.close());
  }
}
