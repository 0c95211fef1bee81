package io.rafty.vertx;

import io.vertx.core.http.HttpClosedException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Fails a test during which anything logs a {@code SEVERE} message that {@link ExpectSevere} does not name. Trials are
 * exempt, because they inject random faults. Registered for every test, as {@link BlockedThreads} is.
 */
public final class SevereLogs implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {

  private static final List<String> ANY_MESSAGE = List.of("");
  /** The library's logger does not pass its messages to the root logger in tests: see {@link Postmortem}. */
  private static final List<Logger> LOGGERS = List.of(Logger.getLogger(""), Logger.getLogger("io.rafty.vertx"));
  /** The expected texts of each class and test that is running. */
  private static final Map<String, List<String>> EXPECTED = new ConcurrentHashMap<>();
  private static final Queue<LogRecord> UNEXPECTED = new ConcurrentLinkedQueue<>();

  /** An event loop may log an expected message just after its test has ended. */
  private static volatile List<String> expectedByPreviousTest = List.of();

  static {
    LOGGERS.forEach(logger -> logger.addHandler(new Collector()));
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    begin(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    begin(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    expectedByPreviousTest = expected().toList();
    end(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    end(context);
  }

  private static void begin(ExtensionContext context) {
    EXPECTED.put(context.getUniqueId(), context.getRequiredTestClass().getName().endsWith("Trial") ? ANY_MESSAGE
      : AnnotationSupport.findAnnotation(context.getElement(), ExpectSevere.class)
        .map(annotation -> List.of(annotation.value())).orElse(List.of()));
  }

  private static void end(ExtensionContext context) {
    EXPECTED.remove(context.getUniqueId());
    List<LogRecord> unexpected = Stream.generate(UNEXPECTED::poll).takeWhile(Objects::nonNull).toList();
    if (!unexpected.isEmpty()) {
      AssertionError failure = new AssertionError("unexpected SEVERE log message; fix its cause, or name it in"
        + " @ExpectSevere:\n" + unexpected.stream().map(SevereLogs::text).collect(Collectors.joining("\n")));
      Postmortem.explained(context, failure);
      throw failure;
    }
  }

  private static Stream<String> expected() {
    return EXPECTED.values().stream().flatMap(List::stream);
  }

  /** Vert.x logs this if a connection ends while a handler is missing, which depends on the timing of a shutdown. */
  private static boolean isLostConnection(LogRecord line) {
    return String.valueOf(line.getLoggerName()).matches("io\\.vertx\\.core\\.(http|net)\\..*")
      && (line.getThrown() instanceof HttpClosedException
      || String.valueOf(line.getMessage()).matches("Connection (was closed|reset.*)|Broken pipe"));
  }

  private static String text(LogRecord line) {
    StringWriter text = new StringWriter().append(line.getMessage());
    if (line.getThrown() != null) {
      line.getThrown().printStackTrace(new PrintWriter(text.append('\n')));
    }
    return text.toString();
  }

  private static final class Collector extends Handler {

    @Override
    public void publish(LogRecord line) {
      if (line.getLevel().intValue() >= Level.SEVERE.intValue() && !isLostConnection(line)
        && Stream.concat(expected(), expectedByPreviousTest.stream()).noneMatch(text(line)::contains)) {
        UNEXPECTED.add(line);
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
