package io.rafty.vertx.internal.server;

import io.rafty.vertx.MemoryBudget;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.node.loop.HeapLimits;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * The limits that the operating system and the JVM set for this process.
 *
 * @param files the number of files that it may still open, sockets included
 * @param heap  the largest size of the heap in bytes
 */
record ProcessLimits(long files, long heap) {

  /** The most connections to one port, and the most bytes of heap that they may take. */
  record Port(int connections, long bytes) {
  }

  /** The limit where open files cannot be counted, as on Windows. */
  private static final long UNKNOWN = Integer.MAX_VALUE;

  static ProcessLimits now() {
    // loads the time zones: the first log line could not open their file when no files are left
    ZoneId.systemDefault();
    return new ProcessLimits(Math.max(0, filesByLinux().orElseGet(ProcessLimits::filesByJmx)),
      HeapShare.heap());
  }

  /** The kernel answers from memory. JMX knows the same, but loads some 300 classes first. */
  static OptionalLong filesByLinux() {
    try (InputStream limits = new FileInputStream("/proc/self/limits")) {
      Matcher most = Pattern.compile("Max open files +(\\d{1,18}) ")
        .matcher(new String(limits.readAllBytes(), StandardCharsets.US_ASCII));
      String[] open = new File("/proc/self/fd").list();
      return most.find() && open != null ? OptionalLong.of(Long.parseLong(most.group(1)) - open.length)
        : OptionalLong.empty();
    } catch (IOException e) {
      return OptionalLong.empty();
    }
  }

  static long filesByJmx() {
    return attribute("MaxFileDescriptorCount") - attribute("OpenFileDescriptorCount");
  }

  private static long attribute(String name) {
    try {
      return (Long) ManagementFactory.getPlatformMBeanServer()
        .getAttribute(new ObjectName(ManagementFactory.OPERATING_SYSTEM_MXBEAN_NAME), name);
    } catch (JMException e) {
      return name.startsWith("Max") ? UNKNOWN : 0;
    }
  }

  /**
   * The most connections to a port: as many as the options allow, but a third of the files is kept for other purposes.
   */
  int connections(SecurityOptions options) {
    return (int) Math.min(options.getMaxConnections(), Math.max(1, files * 2 / 3 / ports(options)));
  }

  /** The default number of connections gives way to their share of the heap. Any other number holds. */
  Port port(SecurityOptions options) {
    boolean chosen = options.getMaxConnections() != SecurityOptions.DEFAULT_MAX_CONNECTIONS;
    return new Port(connections(options), chosen ? Long.MAX_VALUE : HeapShare.CONNECTIONS.of(heap));
  }

  private static int ports(SecurityOptions options) {
    return options.isClientPortOwn() ? 2 : 1;
  }

  /** Advice for each limit of the process that is too low for the options. */
  Optional<String> advice(RaftOptions options) {
    List<String> all = new ArrayList<>();
    int allowed = options.getSecurity().getMaxConnections();
    int possible = connections(options.getSecurity());
    if (possible < allowed) {
      all.add("this process may open only " + files + " more files, so a port accepts at most " + possible
        + " connections: set ulimit -n to " + (2L * allowed * ports(options.getSecurity()))
        + " or more, or security.maxConnections to " + possible);
    }
    long needed = MemoryBudget.of(HeapLimits.of(options, heap));
    // the other half is for bodies and answers, the state and the garbage collector
    if (needed > heap / 2) {
      // defaults grow with the heap, and some collectors use a tenth less than -Xmx
      long enough = MemoryBudget.of(options) * 9 / 4;
      all.add("the options allow this node to use " + (needed >> 20) + " MiB, but the heap has only "
        + (heap >> 20) + " MiB: set -Xmx" + (enough >> 20) + "m or more, or memoryBudget to " + (heap / 2 >> 20)
        + "MB");
    }
    return all.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", all));
  }
}
