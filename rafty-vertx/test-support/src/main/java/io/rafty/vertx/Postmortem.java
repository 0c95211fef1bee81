package io.rafty.vertx;

import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Adds details to the failure of a test: the command that repeats it, the last state of each server, and the last log
 * lines of each node. Registered for every test, as {@link BlockedThreads} is.
 */
public final class Postmortem implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback,
  TestExecutionExceptionHandler, LifecycleMethodExecutionExceptionHandler {

  private static final int LINES = 12;
  private static final Map<String, Supplier<?>> SERVERS = new ConcurrentSkipListMap<>();
  private static final Logger NODES = Logger.getLogger("io.rafty.vertx");
  private static final LastLines LAST_LINES = new LastLines();

  /** Servers that all tests of the class share. */
  private Set<String> shared = Set.of();

  static {
    // thousands of nodes log in the tests, which would bury all other output
    NODES.setUseParentHandlers(false);
    NODES.setLevel(Level.INFO);
    NODES.addHandler(LAST_LINES);
  }

  /** Adds the state of a server to failures until the test ends, or the class if this is called before its tests. */
  public static void of(String server, Supplier<?> state) {
    SERVERS.put(server, state);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    SERVERS.clear();
    LAST_LINES.byNode.clear();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    shared = Set.copyOf(SERVERS.keySet());
  }

  @Override
  public void afterEach(ExtensionContext context) {
    SERVERS.keySet().retainAll(shared);
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
    throw explained(context, failure);
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
    throw explained(context, failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
    throw explained(context, failure);
  }

  @Override
  public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
    throw explained(context, failure);
  }

  /** Some exceptions, such as that of a rejected request, have no stack trace and take no suppressed exceptions. */
  static Throwable explained(ExtensionContext context, Throwable failure) {
    if (failure instanceof TestAbortedException) {
      return failure;
    }
    Report report = new Report(command(context) + states() + LAST_LINES);
    failure.addSuppressed(report);
    return List.of(failure.getSuppressed()).contains(report) ? failure
      : new AssertionError(failure + report.getMessage(), failure);
  }

  private static String command(ExtensionContext context) {
    String module = SourceFile.root().relativize(Path.of("").toAbsolutePath()).toString().replace('\\', '/');
    String test = context.getRequiredTestClass().getName().replaceAll(".*\\.", "")
      + context.getTestMethod().map(method -> "#" + method.getName()).orElse("");
    String knobs = System.getProperties().stringPropertyNames().stream().filter(name -> name.startsWith("rafty."))
      .sorted().map(name -> " '-D" + name + "=" + System.getProperty(name) + "'").collect(Collectors.joining());
    // The long search needs the heap and the time limit of its profile.
    String profile = "long".equals(System.getProperty("rafty.search")) ? " -Psearch" : "";
    return "\nrepeat it with: ./mvnw -B" + profile + " -pl " + module + " -am test -Dtest='"
      + test + "'" + knobs;
  }

  private static String states() {
    return SERVERS.entrySet().stream().map(server -> "\n" + server.getKey() + ": " + state(server.getValue()))
      .collect(Collectors.joining());
  }

  /** The time limit of the test no longer applies, so this must not wait forever. */
  private static String state(Supplier<?> server) {
    try {
      return String.valueOf(CompletableFuture.supplyAsync(server).get(1, TimeUnit.MINUTES));
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      return "does not report its state: " + e;
    }
  }

  /** Never thrown, only printed with the actual failure. */
  private static final class Report extends Exception {

    private static final long serialVersionUID = 1;

    Report(String text) {
      super(text, null, false, false);
    }

    @Override
    public String toString() {
      return getMessage();
    }
  }

  /** Keeps the last lines of each node, and prints severe ones on the console. */
  private static final class LastLines extends Handler {

    private static final Pattern NODE = Pattern.compile("node=(\\S+) group=(\\S+) ");

    private final Map<String, Deque<String>> byNode = new ConcurrentSkipListMap<>();
    private final Handler console = new ConsoleHandler();

    @Override
    public void publish(LogRecord line) {
      if (line.getLevel().intValue() >= Level.SEVERE.intValue()) {
        console.publish(line);
      }
      Matcher node = NODE.matcher(line.getMessage());
      Deque<String> lines = byNode.computeIfAbsent(node.find() ? node.group(1) + " of group " + node.group(2) : "",
        key -> new ConcurrentLinkedDeque<>());
      lines.add(LocalTime.ofInstant(line.getInstant(), ZoneId.systemDefault()) + " " + line.getLevel() + " "
        + line.getMessage());
      if (lines.size() > LINES) {
        lines.poll();
      }
    }

    @Override
    public String toString() {
      return byNode.entrySet().stream().limit(LINES).map(node -> "\nlast log lines of node " + node.getKey() + ":\n  "
        + String.join("\n  ", node.getValue())).collect(Collectors.joining());
    }

    @Override
    public void flush() {
      console.flush();
    }

    @Override
    public void close() {
      console.close();
    }
  }
}
