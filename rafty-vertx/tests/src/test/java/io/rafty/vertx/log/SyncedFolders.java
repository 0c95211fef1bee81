package io.rafty.vertx.log;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.storage.FolderLock;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.tool.Program;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/**
 * Checks the stores and {@code rafty backup} on a real file system, using the calls that the JDK's flight recorder
 * sees. Whenever a store reports something as durable, it must have synced each file that it wrote, and each folder in
 * which it created or renamed a file. The recorder of JDK 25 misses writes at a position, so a changed content counts
 * as a write too.
 */
public final class SyncedFolders implements Consumer<Path> {

  /** The name of the invariant. */
  public static final String SYNCED = "real syncs";

  private static final String WRITE = "jdk.FileWrite";
  private static final String FORCE = "jdk.FileForce";
  private static final HardState STATE = new HardState(new ServerId("a", 1), "cluster", 1, ServerId.NONE);

  private record Promised(String what, Set<Path> names, Set<Path> changed) {
  }

  private final List<Promised> promises = new ArrayList<>();
  private final Map<Path, byte[]> contents = new HashMap<>();
  private Path data;
  private Path marker;

  @Override
  public void accept(Path folder) {
    Vertx vertx = Vertx.vertx();
    try (Recording recording = new Recording()) {
      data = Files.createDirectory(folder.toRealPath().resolve("data"));
      marker = Files.createFile(data.resolveSibling("marker"));
      recording.enable(WRITE).withoutThreshold().withoutStackTrace();
      recording.enable(FORCE).withoutThreshold().withoutStackTrace();
      recording.start();
      log(FileLog.create(vertx, data.resolve("new/nested/log").toString(), 4096));
      snapshot(FileSnapshots.create(vertx, data.resolve("snapshots").toString()));
      backup(vertx);
      groups(vertx.createSharedWorkerExecutor("disks", 1));
      folder(vertx, Files.createDirectory(folder.resolve("source")));
      recording.stop();
      recording.dump(folder.resolve("calls.jfr"));
      judge(RecordingFile.readAllEvents(folder.resolve("calls.jfr")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      await(vertx.close());
    }
  }

  private static List<LogEntry> entry(long index) {
    return List.of(new LogEntry(index, 1, EntryType.COMMAND, Buffer.buffer(new byte[1000])));
  }

  private void log(Log log) throws IOException {
    await(log.open());
    durable("term and vote", log.append(STATE, List.of()));
    for (int index = 1; index <= 10; index++) {
      durable("entry " + index, log.append(STATE, entry(index)));
    }
    durable("a replaced tail", log.append(STATE, entry(3)));
    await(log.close());
  }

  private void snapshot(SnapshotStore store) throws IOException {
    await(store.open());
    Configuration members = new Configuration("cluster", List.of(new Member("a", "a", MemberRole.VOTER)));
    SnapshotStore.Writer writer = await(store.create(new SnapshotMeta(2, 1, members, 1)));
    await(writer.write(Buffer.buffer("state")));
    durable("a snapshot", writer.commit());
    await(store.close());
  }

  /** A backup has the format of a snapshot file, so a server that sends such a file stands for the cluster. */
  private void backup(Vertx vertx) throws IOException {
    Buffer snapshot = Buffer.buffer(contents.entrySet().stream()
      .filter(file -> file.getKey().toString().endsWith(".snapshot")).findFirst().orElseThrow().getValue());
    HttpServer server = await(vertx.createHttpServer().requestHandler(request -> request.response().end(snapshot))
      .listen(0, "127.0.0.1"));
    Program.run("backup", "127.0.0.1:" + server.actualPort(), data.resolve("monday.backup")).ends(ExitCode.OK);
    durable("a backup", Future.succeededFuture());
  }

  private void groups(WorkerExecutor worker) throws IOException {
    Journal journal = Journal.create(worker, data.resolve("journal").toString(), 1 << 20, new SplittableRandom(1));
    List<Log> logs = Stream.of("a", "b").map(name -> journal.log(name, worker, data.resolve(name).toString(), 1 << 16))
      .toList();
    logs.forEach(log -> await(log.open()));
    for (int index = 1; index <= JournaledLog.BUSY_APPENDS + 3; index++) {
      for (Log log : logs) {
        durable("entry " + index + " of a group", log.append(STATE, entry(index)));
      }
    }
    logs.forEach(log -> await(log.close()));
    await(journal.close());
  }

  private void folder(Vertx vertx, Path source) throws IOException {
    Files.writeString(source.resolve("table"), "rows");
    durable("a restored folder", ChunkSource.ofFolder(vertx, source).toFolder(vertx, data.resolve("restored/db")));
  }

  /**
   * Waits until the store reports something as durable. Then syncs a marker file, so that this moment appears among the
   * recorded calls.
   */
  private void durable(String what, Future<?> promise) throws IOException {
    await(promise);
    try (FileChannel file = FileChannel.open(marker); Stream<Path> all = Files.walk(data)) {
      Set<Path> names = all.skip(1).filter(SyncedFolders::matters).collect(Collectors.toSet());
      promises.add(new Promised(what, names, changedAmong(names)));
      file.force(false);
    }
  }

  /** The files whose content differs from that at the previous promise. */
  private Set<Path> changedAmong(Set<Path> names) throws IOException {
    Set<Path> changed = new TreeSet<>();
    for (Path file : names.stream().filter(Files::isRegularFile).toList()) {
      byte[] content = Files.readAllBytes(file);
      if (!Arrays.equals(content, contents.getOrDefault(file, new byte[0]))) {
        changed.add(file);
      }
      contents.put(file, content);
    }
    return changed;
  }

  /** A new file may have been synced under a temporary name that begins with its own. */
  private static boolean isAmong(Path file, Set<Path> synced) {
    return synced.stream().anyMatch(each -> each.equals(file)
      || (each.toString().startsWith(file + ".") && Files.notExists(each)));
  }

  private static boolean matters(Path path) {
    return !path.endsWith(FolderLock.NAME);
  }

  private void judge(List<RecordedEvent> calls) {
    Set<Path> dirty = new TreeSet<>();
    Set<Path> synced = new TreeSet<>();
    Set<Path> known = Set.of();
    Iterator<Promised> next = promises.iterator();
    for (RecordedEvent call : calls.stream().sorted(Comparator.comparing(RecordedEvent::getEndTime)).toList()) {
      // a restored folder is written under another name
      Path path = Path.of(String.valueOf(call.getString("path")).replace(".rafty-new", ""));
      if (path.equals(marker)) {
        Promised promise = next.next();
        for (Path name : promise.names()) {
          if (!known.contains(name) && !synced.contains(name.getParent())) {
            dirty.add(name.getParent());
          }
        }
        promise.changed().stream().filter(file -> !isAmong(file, synced)).forEach(dirty::add);
        if (!dirty.isEmpty()) {
          throw new Violation(SYNCED, promise.what() + " is reported durable, but these are not synced: " + dirty);
        }
        known = promise.names();
        synced.clear();
      } else if (call.getEventType().getName().equals(FORCE)) {
        dirty.remove(path);
        synced.add(path);
      } else if (path.startsWith(data) && matters(path)) {
        dirty.add(path);
      }
    }
    if (next.hasNext()) {
      throw new IllegalStateException("the flight recorder has missed " + next.next().what());
    }
  }
}
