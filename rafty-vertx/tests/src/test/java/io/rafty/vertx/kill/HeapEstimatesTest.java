package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the estimated size of a state, to which the quota applies, is close to the heap that the state really
 * takes.
 */
@Tag("full")
class HeapEstimatesTest {

  @ParameterizedTest
  @ValueSource(strings = {"-XX:+UseCompressedOops", "-XX:-UseCompressedOops"})
  void eachShapeIsWithinAQuarter(String references, @TempDir Path folder) throws IOException {
    // without this flag, a full collection may leave garbage in place
    ServerProcess process = new ServerProcess("a", 0, folder,
      List.of("-Xmx256m", "-XX:MarkSweepDeadRatio=0", references, HeapEstimates.class.getName()));
    process.start();
    try {
      until("the end of the process", () -> !process.isAlive());
    } finally {
      ServerProcess.kill(List.of(process));
    }
    List<Integer> percentages = Pattern.compile(": (\\d+)%").matcher(process.printed()).results()
      .map(found -> Integer.valueOf(found.group(1))).toList();
    assertEquals(8, percentages.size(), process::printed);
    assertTrue(percentages.stream().allMatch(percent -> percent >= 75 && percent <= 125), process::printed);
  }
}
