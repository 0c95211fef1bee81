package io.rafty.vertx.benchmarks.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Simulates a slow disk for a child process: a preloaded C library delays every fsync, fdatasync and synchronous msync.
 *
 * @param library the compiled library
 */
public record SlowSyncs(Path library) {

  public static final int DELAY_MILLIS = 2;

  /** The JVM option that makes {@link #checkIfExpected} check a child process. */
  public static final String JVM_OPTION = "-Drafty.benchmarks.slowSyncs=true";

  private static final String EXPECTED_PROPERTY = "rafty.benchmarks.slowSyncs";
  private static final String SOURCE = "slow-syncs.c";
  private static final double TOLERANCE_MILLIS = 0.5;
  private static final int TRIES = 20;

  /** This machine cannot simulate slow syncs. */
  public static final class UnavailableException extends Exception {

    private static final long serialVersionUID = 1;

    UnavailableException(String reason) {
      super(reason);
    }
  }

  private interface Sync {

    void run() throws IOException;
  }

  /** Compiles the library into the folder, with {@code cc}. */
  public static SlowSyncs compile(Path folder) throws IOException, InterruptedException, UnavailableException {
    return compile(folder, System.getProperty("os.name"), "cc");
  }

  static SlowSyncs compile(Path folder, String system, String compiler)
    throws IOException, InterruptedException, UnavailableException {
    if (!system.equals("Linux")) {
      throw new UnavailableException("slow syncs can be simulated only on Linux, and this system is " + system);
    }
    Path source = folder.resolve(SOURCE);
    Path library = folder.resolve("slow-syncs.so").toAbsolutePath();
    try (InputStream text = Objects.requireNonNull(SlowSyncs.class.getResourceAsStream(SOURCE), SOURCE)) {
      Files.copy(text, source);
    }
    Process process;
    try {
      process = new ProcessBuilder(compiler, "-shared", "-fPIC", "-O2", "-DDELAY_MICROS=" + 1_000 * DELAY_MILLIS, "-o",
        library.toString(), source.toString()).redirectErrorStream(true).start();
    } catch (IOException e) {
      throw new UnavailableException("there is no C compiler '" + compiler + "' on the PATH; install gcc or clang");
    }
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new UnavailableException("'" + compiler + "' could not compile " + SOURCE + ": " + output.strip());
    }
    return new SlowSyncs(library);
  }

  /** Returns the command prefix that starts {@code java} with the preloaded library. */
  public List<String> launcher() {
    return List.of("env", "LD_PRELOAD=" + library);
  }

  /**
   * Called in a child process before it measures anything. It syncs a file in memory, where only the delay takes time.
   *
   * @throws IllegalStateException if the process has {@link #JVM_OPTION}, but some kind of sync lacks the delay
   */
  public static void checkIfExpected(Scratch scratch) throws IOException {
    if (!Boolean.getBoolean(EXPECTED_PROPERTY)) {
      return;
    }
    try (Scratch memory = scratch.inMemory();
      FileChannel file = FileChannel.open(Files.createDirectories(memory.path()).resolve("probe"),
        StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      MappedByteBuffer mapped = file.map(FileChannel.MapMode.READ_WRITE, 0, 1);
      requireDelay("fsync", fastestMillis(() -> file.force(true)));
      requireDelay("fdatasync", fastestMillis(() -> file.force(false)));
      requireDelay("msync", fastestMillis(mapped::force));
    }
  }

  private static double fastestMillis(Sync sync) throws IOException {
    long fastest = Long.MAX_VALUE;
    for (int i = 0; i < TRIES; i++) {
      long begin = System.nanoTime();
      sync.run();
      fastest = Math.min(fastest, System.nanoTime() - begin);
    }
    return fastest / 1e6;
  }

  static void requireDelay(String call, double millis) {
    if (millis < DELAY_MILLIS || millis > DELAY_MILLIS + TOLERANCE_MILLIS) {
      throw new IllegalStateException(String.format(Locale.ROOT, "%s takes %.2f ms instead of the simulated %d ms;"
        + " check that the JVM honors LD_PRELOAD, and that the machine is quiet", call, millis, DELAY_MILLIS));
    }
  }
}
