package io.rafty.vertx.tool.remote;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** The time at which a command gives up. */
public final class Deadline {

  private static final long RETRY_MILLIS = 250;
  private static final Pattern TIME = Pattern.compile("([1-9]\\d{0,5})(ms|s|m|h|)");

  private final CompletableFuture<Boolean> passed;

  Deadline(Duration after) {
    passed = new CompletableFuture<Boolean>().completeOnTimeout(true, after.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Reads a time such as {@code 5m}; a bare number means seconds. */
  public static Duration parse(String text) {
    Matcher time = TIME.matcher(text);
    if (!time.matches()) {
      throw new TypeConversionException("'" + text + "' is not a time such as 500ms, 30s, 5m or 1h");
    }
    long count = Long.parseLong(time.group(1));
    return switch (time.group(2)) {
      case "ms" -> Duration.ofMillis(count);
      case "m" -> Duration.ofMinutes(count);
      case "h" -> Duration.ofHours(count);
      default -> Duration.ofSeconds(count);
    };
  }

  /** Waits until the next attempt is due. False if the deadline comes first. */
  boolean allowsRetry() {
    return !passed.copy().completeOnTimeout(false, RETRY_MILLIS, TimeUnit.MILLISECONDS).join();
  }
}
