package io.rafty.vertx.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.DatagramChannel;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Reserves a few file descriptors for the logs and snapshots of this process. Sockets may use up all others, and a log
 * fails if it cannot open its next file. When the reserve is used up, too, opening a file blocks until a descriptor is
 * free. To the node this looks like a stalled disk, and it continues once the overload is over. A lack of memory is
 * handled in the same way.
 */
public final class DescriptorReserve {

  private static final int MOST = 4;
  private static final Queue<Closeable> KEPT = new ConcurrentLinkedQueue<>();

  /** Together these attempts take some minutes, which is longer than idle connections are kept open. */
  private static final int ATTEMPTS = 3_000;
  /** If opening fails so often in a row while descriptors are available, there must be another reason. */
  private static final int SURE = 3;
  /** One free descriptor proves nothing: listing a folder needs two, and other threads compete for the reserve. */
  private static final int ENOUGH = 4 * MOST;
  private static final Executor SOON = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

  /** Work on files. */
  public interface Work<T> {
    T run() throws IOException;
  }

  private DescriptorReserve() {
  }

  /** Opens a file, and blocks while there is no free file descriptor. An attempt that fails must have no effect. */
  public static <T> T open(Work<T> opening) throws IOException {
    int otherwise = 0;
    for (int attempt = 1; ; attempt++) {
      try {
        T opened = opening.run();
        keep();
        return opened;
      } catch (IOException e) {
        if (e instanceof FileSystemException && e.getClass() != FileSystemException.class) {
          // the subclass names another cause, such as a missing file
          throw e;
        }
        // there may have been no descriptor during the attempt, although there is one now
        otherwise = isShort() ? 0 : otherwise + 1;
        if (attempt == ATTEMPTS || otherwise == SURE) {
          throw e;
        }
        Closeable kept = otherwise > 0 ? () -> { } : KEPT.poll();
        if (kept == null) {
          pause();
        } else {
          kept.close();
        }
      }
    }
  }

  /** Runs work, again and again while memory is short. An attempt that fails must have no effect. */
  public static <T> T awaitMemory(Work<T> work) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return work.run();
      } catch (OutOfMemoryError e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
        pause();
      }
    }
  }

  private static void pause() {
    CompletableFuture.runAsync(() -> { }, SOON).join();
  }

  private static void keep() {
    try {
      while (KEPT.size() < MOST) {
        KEPT.add(DatagramChannel.open());
      }
    } catch (IOException e) {
      // there is none to reserve; the next call that opens something tries again
    }
  }

  /** True if few file descriptors are free. Tries it out: exceptions are in the operating system's language. */
  private static boolean isShort() throws IOException {
    List<Closeable> probes = new ArrayList<>();
    try {
      while (probes.size() < ENOUGH) {
        probes.add(DatagramChannel.open());
      }
      return false;
    } catch (IOException e) {
      return true;
    } finally {
      for (Closeable probe : probes) {
        probe.close();
      }
    }
  }
}
