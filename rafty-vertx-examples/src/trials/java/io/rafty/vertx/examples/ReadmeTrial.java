package io.rafty.vertx.examples;

import io.rafty.vertx.examples.Typist.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands of both READMEs, as they are written, in a fresh clone. Their ports must be free. */
class ReadmeTrial {

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everyCommandPrintsWhatReadmeSays(@TempDir Path home) throws IOException {
    new Newcomer(home).typist().run(Readme.steps(Readme.MAIN), Duration.ofMinutes(25));
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everyCommandPrintsWhatTheReadmeOfTheExamplesSays(@TempDir Path home) throws IOException {
    List<Step> steps = new ArrayList<>(List.of(Newcomer.CLONE));
    steps.addAll(Readme.steps(Readme.EXAMPLES));
    new Newcomer(home).typist().run(steps, Duration.ofMinutes(25));
  }
}
