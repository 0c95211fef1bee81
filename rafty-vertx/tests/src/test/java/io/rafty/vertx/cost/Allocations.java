package io.rafty.vertx.cost;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;

/** Counts the bytes that a server in real time allocates for a request, on all threads except that of the caller. */
final class Allocations {

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int REQUESTS = 301;

  /** Sends a request, and waits for its response. */
  interface Request {

    void send(int number) throws IOException;
  }

  private Allocations() {
  }

  /** The median leaves out the work of timers, of which a busy machine has more for each request. */
  static double median(Request request) throws IOException {
    // the warm-up also starts all threads
    for (int i = 0; i < REQUESTS; i++) {
      request.send(i);
    }
    long[] threads = Arrays.stream(THREADS.getAllThreadIds()).filter(id -> id != Thread.currentThread().threadId())
      .toArray();
    long[] bytes = new long[REQUESTS];
    long before = allocated(threads);
    for (int i = 0; i < REQUESTS; i++) {
      request.send(i);
      long after = allocated(threads);
      bytes[i] = after - before;
      before = after;
    }
    Arrays.sort(bytes);
    return bytes[REQUESTS / 2];
  }

  private static long allocated(long[] threads) {
    return Arrays.stream(THREADS.getThreadAllocatedBytes(threads)).sum();
  }
}
