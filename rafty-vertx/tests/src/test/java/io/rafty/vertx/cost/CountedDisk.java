package io.rafty.vertx.cost;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.testkit.internal.World;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** A folder that never fails, with a thread of its own, in virtual time. Its files keep no pages of zeros. */
final class CountedDisk implements Disk {

  private static final long HAND_OVER_MICROS = 20;
  private static final long SYNC_MICROS = 300;
  private static final int PAGE = 4096;
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(PAGE);

  private final World world;
  private final Counters counters;
  private final Map<String, File> files = new TreeMap<>();
  private final Deque<Runnable> queue = new ArrayDeque<>();
  private long syncing;

  CountedDisk(World world, Counters counters) {
    this.world = world;
    this.counters = counters;
  }

  @Override
  public <T> Future<T> submit(Callable<T> work) {
    Promise<T> done = Promise.promise();
    boolean before = counters.production(false);
    queue.add(() -> run(work, done));
    if (queue.size() == 1) {
      world.after(HAND_OVER_MICROS, queue.element());
    }
    counters.production(before);
    return done.future();
  }

  private <T> void run(Callable<T> work, Promise<T> done) {
    syncing = 0;
    counters.production(true);
    Future<T> outcome = outcomeOf(work);
    counters.production(false);
    world.after(syncing, () -> {
      queue.remove();
      if (!queue.isEmpty()) {
        world.after(0, queue.element());
      }
      counters.production(true);
      done.handle(outcome);
      counters.production(false);
    });
  }

  private static <T> Future<T> outcomeOf(Callable<T> work) {
    try {
      return Future.succeededFuture(work.call());
    } catch (Exception e) {
      return Future.failedFuture(e);
    }
  }

  @Override
  public void lock() {
  }

  @Override
  public List<String> list() {
    return List.copyOf(files.keySet());
  }

  @Override
  public DiskFile open(String name) {
    return files.computeIfAbsent(name, first -> new File());
  }

  @Override
  public void delete(String name) {
    files.remove(name);
  }

  @Override
  public void rename(String from, String to) {
    files.put(to, files.remove(from));
  }

  @Override
  public void syncFolder() {
    sync();
  }

  private void sync() {
    counters.synced();
    syncing += SYNC_MICROS;
  }

  @Override
  public Future<Void> close() {
    return Future.succeededFuture();
  }

  @Override
  public String describe() {
    return "the counted disk";
  }

  private final class File implements DiskFile {

    private final Map<Long, byte[]> pages = new HashMap<>();
    private long size;

    @Override
    public long size() {
      return size;
    }

    @Override
    public void read(long position, ByteBuffer into) {
      boolean before = counters.production(false);
      for (long at = position; into.hasRemaining() && at < size; ) {
        int length = (int) Math.min(Math.min(into.remaining(), size - at), PAGE - at % PAGE);
        into.put(pages.getOrDefault(at / PAGE, ZEROS.array()), (int) (at % PAGE), length);
        at += length;
      }
      counters.production(before);
    }

    @Override
    public void write(long position, ByteBuffer from) {
      boolean before = counters.production(false);
      size = Math.max(size, position + from.remaining());
      for (long at = position; from.hasRemaining(); ) {
        int length = (int) Math.min(from.remaining(), PAGE - at % PAGE);
        if (pages.containsKey(at / PAGE) || !from.slice(from.position(), length).equals(ZEROS.slice(0, length))) {
          from.get(from.position(), pages.computeIfAbsent(at / PAGE, first -> new byte[PAGE]), (int) (at % PAGE),
            length);
        }
        from.position(from.position() + length);
        at += length;
      }
      counters.production(before);
    }

    @Override
    public void truncate(long length) {
      if (length < size) {
        write(length, ByteBuffer.allocate((int) (size - length)));
      }
      size = length;
    }

    @Override
    public void force() {
      sync();
    }

    @Override
    public void close() {
    }
  }
}
