package io.rafty.vertx.benchmarks.servers;

import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.machine.Child;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.benchmarks.machine.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Three processes of a product that have founded a new cluster and acknowledged one put. */
public final class Servers implements AutoCloseable {

  private static final int COUNT = 3;
  private static final int PATIENCE_SECONDS = 60;
  private static final int POLL_MILLIS = 10;
  private static final Pattern ARCHIVE = Pattern.compile("/example[^/\\n]*\\.(jsa|aot)");

  private final Product product;
  private final Scratch scratch = Scratch.create();
  private final Setup setup = Setup.of(COUNT, true, true, scratch.path());
  private final List<Process> processes = new CopyOnWriteArrayList<>();
  private final Thread atExit = new Thread(this::kill);
  private long begin;
  private double millisToFirstWrite;

  private Servers(Product product) throws IOException {
    this.product = product;
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /**
   * Starts all at once.
   *
   * @throws IllegalStateException if no put succeeds within a minute
   */
  public static Servers start(Product product) throws IOException, InterruptedException {
    Servers servers = new Servers(product);
    try {
      servers.launch();
      servers.awaitFirstWrite();
      return servers;
    } catch (IOException | InterruptedException | RuntimeException e) {
      servers.close();
      throw e;
    }
  }

  private void launch() throws IOException {
    List<List<String>> commands = product.commands(setup);
    begin = System.nanoTime();
    for (List<String> command : commands) {
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(Child.CHATTER);
      if (product instanceof Example example) {
        builder.environment().put("JAVA_HOME", example.javaHome().toString());
      }
      processes.add(builder.start());
    }
  }

  private void awaitFirstWrite() throws InterruptedException {
    ExecutorService callers = Executors.newCachedThreadPool();
    try {
      long written = callers.invokeAny(setup.ports().stream().<Callable<Long>>map(port -> () -> write(port)).toList(),
        PATIENCE_SECONDS, TimeUnit.SECONDS);
      millisToFirstWrite = (written - begin) / 1e6;
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(product.name() + " acknowledged no put (" + e + "); " + Child.ADVICE, e);
    } finally {
      callers.shutdownNow();
    }
  }

  private long write(int port) throws InterruptedException {
    while (true) {
      checkAlive();
      try {
        product.put("first").send(port);
        return System.nanoTime();
      } catch (IOException notYet) {
        new CountDownLatch(1).await(POLL_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }

  /** Two servers would be faster than three. */
  public void checkAlive() {
    if (!processes.stream().allMatch(Process::isAlive)) {
      throw new IllegalStateException("a server of " + product.name() + " has ended; " + Child.ADVICE);
    }
  }

  /** The JVM silently ignores an archive that does not fit, and then starts half as fast. Only Linux shows this. */
  public void checkClassData() throws IOException {
    Path maps = Path.of("/proc/" + pids().get(0) + "/maps");
    if (product instanceof Example example && example.launcher() && Files.exists(maps)
      && !ARCHIVE.matcher(Files.readString(maps)).find()) {
      throw new IllegalStateException("the example of " + example.name() + " runs without its class-data archive or"
        + " AOT cache; run ./mvnw -DskipTests package in " + example.checkout().toAbsolutePath() + " with JAVA_HOME="
        + example.javaHome() + ", or choose example=java");
    }
  }

  public double millisToFirstWrite() {
    return millisToFirstWrite;
  }

  /** Waits until so many seconds have passed since the processes were started. */
  public void awaitAge(int seconds) throws InterruptedException {
    new CountDownLatch(1).await(begin + TimeUnit.SECONDS.toNanos(seconds) - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  public Setup setup() {
    return setup;
  }

  public List<Long> pids() {
    return processes.stream().map(Process::pid).toList();
  }

  /** The leader's port. */
  public int leader() throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    for (int asked = 0; System.nanoTime() < end; asked++) {
      int port = setup.ports().get(asked % COUNT);
      try {
        if (product.leads(port)) {
          return port;
        }
      } catch (IOException notYet) {
        new CountDownLatch(1).await(POLL_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
    throw new IllegalStateException(product.name() + " named no leader within " + PATIENCE_SECONDS + " s");
  }

  /** Puts over plain HTTP at the leader. */
  public Request puts() throws IOException, InterruptedException {
    return new HttpPuts(leader(), Product.KEYS.stream().map(product::put).toList());
  }

  /** The resident memory of the largest process, shared pages included; NaN unless the system is Linux. */
  public double residentMib() {
    return pids().stream().mapToDouble(Usage::residentMib).max().orElseThrow();
  }

  /** The options that the JVM of a server really has, with files by their names alone. */
  public List<String> jvmOptions() {
    return processes.get(0).info().arguments().stream().flatMap(Stream::of)
      .takeWhile(each -> !each.equals("-jar") && !each.equals("-cp"))
      .map(each -> each.replaceFirst("([=@]).*/", "$1")).toList();
  }

  private void kill() {
    processes.forEach(Process::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
  }

  @Override
  public void close() throws IOException {
    kill();
    Runtime.getRuntime().removeShutdownHook(atExit);
    scratch.close();
  }
}
