package io.rafty.vertx;

import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * Prints how long slow tests took, and their time limit. The limit ends tests that hang. It must not fail a test on a
 * slow machine, so it must stay far away.
 */
public final class Patience implements BeforeEachCallback, AfterEachCallback {

  private static final String LIMIT = "junit.jupiter.execution.timeout.default";
  private static final Namespace NAMESPACE = Namespace.create(Patience.class);
  private static final double SLOW_SECONDS = 5;

  @Override
  public void beforeEach(ExtensionContext test) {
    test.getStore(NAMESPACE).put("begin", System.nanoTime());
  }

  @Override
  public void afterEach(ExtensionContext test) {
    double seconds = (System.nanoTime() - test.getStore(NAMESPACE).get("begin", Long.class)) / 1e9;
    if (seconds >= SLOW_SECONDS) {
      String limit = Optional.ofNullable(test.getRequiredTestMethod().getAnnotation(Timeout.class))
        .map(own -> own.value() + " " + own.unit().toString().toLowerCase(Locale.ROOT))
        .orElseGet(() -> test.getConfigurationParameter(LIMIT).orElseThrow());
      System.out.println(String.format(Locale.ROOT, "%.1f s of at most %s: ", seconds, limit)
        + test.getRequiredTestClass().getSimpleName() + "." + test.getRequiredTestMethod().getName());
    }
  }
}
