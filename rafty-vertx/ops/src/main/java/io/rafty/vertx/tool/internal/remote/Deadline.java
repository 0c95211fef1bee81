package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.internal.options.OptionKind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.TypeConversionException;

/** The time at which a command gives up. */
public final class Deadline {

  private static final long RETRY_MILLIS = 250;

  private final CompletableFuture<Boolean> passed;

  Deadline(Duration after) {
    passed = new CompletableFuture<Boolean>().completeOnTimeout(true, after.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Reads a time such as {@code 5m}; a bare number means seconds. */
  public static Duration parse(String text) {
    return OptionKind.MILLIS.read(text.matches("\\d+") ? text + "s" : text)
      .filter(any -> text.matches("[1-9]\\d{0,5}(ms|s|m|h|d|)")).map(millis -> Duration.ofMillis((Long) millis))
      .orElseThrow(() -> new TypeConversionException("'" + text + "' is not a time such as 500ms, 30s, 5m or 1h"));
  }

  /** Waits until the next attempt is due. False if the deadline comes first. */
  boolean allowsRetry() {
    return !passed.copy().completeOnTimeout(false, RETRY_MILLIS, TimeUnit.MILLISECONDS).join();
  }
}
