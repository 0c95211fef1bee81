package io.rafty.vertx.benchmarks.machine;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Slow syncs are simulated correctly, or not at all. */
class SlowSyncsTest {

  @TempDir
  Path folder;

  private String refusal(String system, String compiler) {
    return assertThrows(SlowSyncs.UnavailableException.class, () -> SlowSyncs.compile(folder, system, compiler))
      .getMessage();
  }

  @Test
  void anotherSystemIsNamed() {
    assertTrue(refusal("Mac OS X", "cc").contains("Mac OS X"));
  }

  @Test
  void aMissingCompilerIsNamed() {
    assertTrue(refusal("Linux", folder.resolve("missing").toString()).contains("no C compiler"));
  }

  @Test
  void aDelayThatIsMissingOrDoubledIsRefused() {
    SlowSyncs.requireDelay("fsync", 2.1);
    assertThrows(IllegalStateException.class, () -> SlowSyncs.requireDelay("fsync", 0.01));
    assertThrows(IllegalStateException.class, () -> SlowSyncs.requireDelay("fsync", 4.1));
  }
}
