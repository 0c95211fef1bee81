package io.rafty.vertx;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test if Vert.x warns that a thread is blocked. Registered for every test in {@code
 * META-INF/services} and {@code junit-platform.properties}.
 */
public final class BlockedThreads implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {

  /** {@code BlockedThreadChecker.LOGGER_NAME} in vertx-core, which is not public there. */
  static final Logger CHECKER = Logger.getLogger("io.vertx.core.impl.BlockedThreadChecker");

  /**
   * Vert.x warns after two seconds, and repeats the warning. On a busy machine, a thread may get no processor for as
   * long without being blocked. So a warning counts only from this multiple of its time limit on.
   */
  private static final int TIMES_THE_LIMIT = 10;
  private static final Pattern BLOCKED = Pattern.compile("blocked for (\\d+) ms, time limit is (\\d+) ms");

  private static final Queue<String> WARNINGS = new ConcurrentLinkedQueue<>();

  static {
    CHECKER.setLevel(Level.WARNING);
    CHECKER.addHandler(new Collector());
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    context.getRoot().getStore(ExtensionContext.Namespace.create(BlockedThreads.class))
      .computeIfAbsent("end of the run", key -> (AutoCloseable) () -> fail(context));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    fail(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    fail(context);
  }

  /** True if there is a warning for which no test has failed yet. */
  static boolean warned() {
    return !WARNINGS.isEmpty();
  }

  private static void fail(ExtensionContext context) {
    failure().ifPresent(blocked -> {
      Postmortem.explained(context, blocked);
      throw blocked;
    });
  }

  /** The warnings since the last call, as a failure. */
  static Optional<AssertionError> failure() {
    List<String> all = Stream.generate(WARNINGS::poll).takeWhile(Objects::nonNull).toList();
    return all.isEmpty() ? Optional.empty()
      : Optional.of(new AssertionError("a thread of Vert.x was blocked:\n  " + String.join("\n  ", all)));
  }

  private static final class Collector extends Handler {

    @Override
    public void publish(LogRecord warning) {
      Matcher blocked = BLOCKED.matcher(warning.getMessage());
      if (!blocked.find()
        || Long.parseLong(blocked.group(1)) >= TIMES_THE_LIMIT * Long.parseLong(blocked.group(2))) {
        WARNINGS.add(warning.getMessage());
      }
    }

    @Override
    public void flush() {
      // nothing is buffered
    }

    @Override
    public void close() {
      // nothing is open
    }
  }
}
