package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs sample tests with the settings that all modules use. */
class SevereLogsTest {

  @ParameterizedTest
  @ValueSource(strings = {"throwsOnAnEventLoop", "logsAsTheLibrary", "expectsAnotherMessage"})
  void anUnexpectedMessageFailsItsTest(String sample) {
    List<String> failures = failuresOf(sample);

    assertEquals(1, failures.size(), failures::toString);
    assertTrue(failures.get(0).contains("a surprise"), failures::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"expectsItsException", "logsAWarning"})
  void anExpectedMessageOrAWarningDoesNotFailItsTest(String sample) {
    assertEquals(List.of(), failuresOf(sample));
  }

  private static List<String> failuresOf(String sample) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(
      LauncherDiscoveryRequestBuilder.request().selectors(selectMethod(Samples.class, sample)).build(), listener);
    assertEquals(1, listener.getSummary().getTestsStartedCount());
    return listener.getSummary().getFailures().stream().map(failure -> failure.getException().getMessage()).toList();
  }

  static class Samples {

    @Test
    void throwsOnAnEventLoop() {
      Vertx vertx = Vertx.vertx();
      Promise<Void> thrown = Promise.promise();
      vertx.runOnContext(first -> {
        vertx.runOnContext(second -> thrown.complete());
        throw new IllegalStateException("a surprise");
      });
      thrown.future().await();
      vertx.close().await();
    }

    @Test
    void logsAsTheLibrary() {
      Logger.getLogger("io.rafty.vertx.node").severe("a surprise");
    }

    @Test
    @ExpectSevere("a full disk")
    void expectsAnotherMessage() {
      Logger.getLogger("application").severe("a surprise");
    }

    @Test
    @ExpectSevere("a full disk")
    void expectsItsException() {
      Logger.getLogger("application").log(Level.SEVERE, "failed", new IllegalStateException("a full disk"));
    }

    @Test
    void logsAWarning() {
      Logger.getLogger("application").warning("a surprise");
    }
  }
}
