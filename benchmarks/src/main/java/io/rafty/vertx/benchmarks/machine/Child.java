package io.rafty.vertx.benchmarks.machine;

import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Another process of this program, so that no contender is affected by what the one before has left: compiled code,
 * threads, garbage. It ends by itself when this process is gone.
 */
public final class Child implements AutoCloseable {

  /** Marks the lines that are results, and not the output of a library. */
  private static final String MARK = "@result ";
  private static final String FAILURE = "a process of the benchmark failed: ";

  private static final boolean VERBOSE = Boolean.getBoolean("rafty.benchmarks.verbose");
  private static final long PATIENCE_SECONDS = 20;

  public static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();
  public static final String ADVICE = "-Drafty.benchmarks.verbose=true shows its output";

  /** Where the output of other processes goes. */
  public static final ProcessBuilder.Redirect CHATTER =
    VERBOSE ? ProcessBuilder.Redirect.INHERIT : ProcessBuilder.Redirect.DISCARD;

  /** What a child does. */
  public interface Task {

    void run() throws Exception;
  }

  private final Process process;
  private final Thread reader;
  private final PrintStream orders;

  private Child(Process process, Consumer<JsonObject> results) {
    this.process = process;
    this.orders = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
    this.reader = new Thread(() -> read(results), "output of " + process.pid());
  }

  /**
   * Starts a child process.
   *
   * @param jvm     options of its JVM, which may name another class path
   * @param results called for each result, on a thread of its own
   */
  public static Child start(Class<?> main, List<String> jvm, List<String> args, Consumer<JsonObject> results)
    throws IOException {
    return start(List.of(), main, jvm, args, results);
  }

  /** The same through a launcher, which must replace itself with the JVM. */
  public static Child start(List<String> launcher, Class<?> main, List<String> jvm, List<String> args,
                            Consumer<JsonObject> results) throws IOException {
    List<String> command = new ArrayList<>(launcher);
    command.addAll(List.of(JAVA, "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
      "-cp", System.getProperty("java.class.path")));
    command.add(Scratch.jvmOption());
    command.addAll(jvm);
    command.addAll(Stream.of(System.getProperty("rafty.benchmarks.jvm", "").split(" "))
      .filter(each -> !each.isBlank()).toList());
    command.add(main.getName());
    command.addAll(args);
    Process process = new ProcessBuilder(command).redirectError(CHATTER).start();
    Child child = new Child(process, results);
    child.reader.start();
    return child;
  }

  /** Called in the child: hands a result to the parent. */
  public static void say(JsonObject result) {
    System.out.println("\n" + MARK + result.encode());
  }

  /** Called in the child: ends the process after the task, whatever threads are left, or when the parent is gone. */
  public static void run(Task task) {
    run(task, order -> { });
  }

  /** The same for a task that takes orders from the parent. They arrive on another thread. */
  public static void run(Task task, Consumer<JsonObject> orders) {
    endWithParent(orders);
    try {
      task.run();
      System.exit(0);
    } catch (Exception e) {
      System.out.println("\n" + FAILURE + e);
      e.printStackTrace();
      System.exit(1);
    }
  }

  /** Called in the child: passes on what the parent tells it, and ends the process when the parent is gone. */
  public static void obey(Consumer<JsonObject> orders) {
    try {
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines()
        .forEach(line -> orders.accept(new JsonObject(line)));
    } finally {
      Runtime.getRuntime().halt(1);
    }
  }

  private static void endWithParent(Consumer<JsonObject> orders) {
    Thread watch = new Thread(() -> obey(orders), "watches the parent");
    watch.setDaemon(true);
    watch.start();
  }

  private void read(Consumer<JsonObject> results) {
    try (BufferedReader lines = new BufferedReader(
      new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      lines.lines().forEach(line -> {
        if (line.startsWith(MARK)) {
          results.accept(new JsonObject(line.substring(MARK.length())));
        } else if (VERBOSE && !line.isEmpty() || line.startsWith(FAILURE)) {
          System.err.println(line);
        }
      });
    } catch (IOException | UncheckedIOException e) {
      // it was killed
    }
  }

  /** Does nothing if the child has ended. */
  public void tell(JsonObject order) {
    orders.println(order.encode());
  }

  /** Sends a signal: {@code -STOP}, say. */
  public void signal(String signal) throws IOException, InterruptedException {
    new ProcessBuilder("kill", signal, Long.toString(pid())).start().waitFor();
  }

  public CompletableFuture<?> onExit() {
    return process.onExit();
  }

  public void whenEnded(Runnable action) {
    process.onExit().thenRun(action);
  }

  public long pid() {
    return process.pid();
  }

  /** Waits until it has ended by itself; false if it has not ended in time, or has failed. */
  public boolean ended(long seconds) throws InterruptedException {
    boolean in = process.waitFor(seconds, TimeUnit.SECONDS);
    if (in) {
      reader.join();
    }
    return in && process.exitValue() == 0;
  }

  /** Kills it, like {@code kill -9}. */
  @Override
  public void close() {
    process.destroyForcibly();
    try {
      process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
