package io.rafty.vertx.log;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several folders share the threads of one pool. */
@Tag("full")
class SharedDiskTest {

  private static final int THREADS = 2;

  private final Vertx vertx = Vertx.vertx();
  private final WorkerExecutor workers = vertx.createSharedWorkerExecutor("shared", THREADS);

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private SharedDisk disk(String name) {
    return new SharedDisk(workers, folder.resolve(name).toString());
  }

  @Test
  void theTasksOfAFolderRunInOrderAndOneAtATime() {
    List<SharedDisk> disks = List.of(disk("a"), disk("b"), disk("c"));
    List<Future<?>> all = new ArrayList<>();
    ConcurrentSkipListSet<String> threads = new ConcurrentSkipListSet<>();
    for (SharedDisk disk : disks) {
      AtomicInteger running = new AtomicInteger();
      int[] done = {0};
      for (int i = 0; i < 1000; i++) {
        int number = i;
        all.add(disk.submit(() -> {
          assertEquals(1, running.incrementAndGet());
          assertEquals(number, done[0]++);
          threads.add(Thread.currentThread().getName());
          return running.decrementAndGet();
        }));
      }
    }
    await(Future.join(all));
    assertTrue(threads.size() <= THREADS, threads::toString);
  }

  private static boolean waitFor(CountDownLatch gate) throws InterruptedException {
    gate.await();
    return true;
  }

  @Test
  void aBusyFolderTakesTurnsWithOthers() throws InterruptedException {
    SharedDisk busy = disk("busy");
    SharedDisk other = disk("other");
    SharedDisk stuck = disk("stuck");
    CountDownLatch release = new CountDownLatch(1);
    final Future<Boolean> stalled = stuck.submit(() -> waitFor(release));
    List<Integer> order = new ArrayList<>();
    List<Future<?>> all = new ArrayList<>();
    CountDownLatch submitted = new CountDownLatch(1);
    all.add(busy.submit(() -> waitFor(submitted)));
    for (int i = 0; i < 3; i++) {
      all.add(busy.submit(() -> order.add(1)));
      all.add(other.submit(() -> order.add(2)));
    }
    submitted.countDown();
    await(Future.join(all));
    assertEquals(List.of(1, 2), order.subList(0, 2).stream().sorted().toList(), "the only free thread takes turns");
    release.countDown();
    assertTrue(await(stalled));
  }

  /** Work that follows a write of the journal inherits the context of whichever group began that write. */
  @Test
  void aRemovalDoesNotWaitForTheEventLoopOfAnotherGroup() {
    SharedDisk disk = SharedDisk.completingOnWorker(workers, folder.toString());
    CountDownLatch listening = new CountDownLatch(1);
    Promise<Boolean> onEventLoop = Promise.promise();
    vertx.runOnContext(neighbour -> {
      disk.submitAside(() -> waitFor(listening)).map(removed -> Context.isOnEventLoopThread()).onComplete(onEventLoop);
      listening.countDown();
    });
    assertFalse(await(onEventLoop.future()));
  }

  /** Closing interrupts the disk's thread, so a caller's handler must not run on it. */
  @Test
  void aDiskWithItsOwnThreadAnswersOnAnEventLoopAndStopsThatThread() throws InterruptedException {
    SharedDisk disk = new SharedDisk(vertx, folder.toString());
    CountDownLatch listening = new CountDownLatch(1);
    Future<Boolean> onEventLoop = disk.submit(() -> waitFor(listening)).map(done -> Context.isOnEventLoopThread());
    listening.countDown();
    assertTrue(await(onEventLoop));

    Thread own = await(disk.submit(Thread::currentThread));
    await(disk.close());
    own.join();
    assertThrows(RejectedExecutionException.class, () -> await(disk.submit(() -> true)));
  }

  @Test
  void tasksFailOnceTheThreadsAreStopped() {
    SharedDisk disk = disk("late");
    await(workers.close());
    for (int i = 0; i < 3; i++) {
      assertThrows(RejectedExecutionException.class, () -> await(disk.submit(() -> true)));
    }
  }

  @Test
  void theFilesOfALogBeginSmallAndGrowWithIt() throws IOException {
    FileLog log = FileLog.create(workers, folder.resolve("log").toString(), 1 << 20);
    await(log.open());
    HardState state = new HardState(new ServerId("a", 1), "c", 1, ServerId.NONE);
    for (int index = 1; index <= 40; index++) {
      await(log.append(state, List.of(new LogEntry(index, 1, EntryType.COMMAND, Buffer.buffer(new byte[60_000])))));
    }
    await(log.close());
    try (Stream<Path> files = Files.list(folder.resolve("log"))) {
      List<Integer> sizes = files.filter(file -> file.toString().endsWith(".log")).sorted()
        .map(file -> (int) file.toFile().length()).toList();
      List<Integer> limits = List.of(1 << 16, 1 << 17, 1 << 18, 1 << 19, 1 << 20, 1 << 20);
      assertEquals(limits.size(), sizes.size(), sizes::toString);
      for (int i = 0; i < sizes.size(); i++) {
        boolean last = i == sizes.size() - 1;
        assertTrue(sizes.get(i) <= limits.get(i) && (last || sizes.get(i) + 61_000 > limits.get(i)), sizes::toString);
      }
    }
  }

  /** A log with shared threads meets the requirements of every log. */
  @Nested
  class OfALog extends LogConformance {

    @Override
    protected Log create() {
      return FileLog.create(workers, folder.resolve("log").toString(), 4096);
    }

    @Override
    protected Log again(Log closed) {
      return create();
    }
  }

  /** So does a snapshot store. */
  @Nested
  class OfSnapshots extends SnapshotStoreConformance {

    @Override
    protected SnapshotStore create() {
      return FileSnapshots.create(workers, folder.resolve("snapshots").toString());
    }

    @Override
    protected SnapshotStore again(SnapshotStore closed) {
      return create();
    }
  }
}
