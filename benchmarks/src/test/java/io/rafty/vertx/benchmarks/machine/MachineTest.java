package io.rafty.vertx.benchmarks.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what a report says about its run. */
class MachineTest {

  @Test
  void thePublishedCommandNamesNoFolderOfThisMachine() {
    assertEquals("compare baseline=FOLDER rounds=1 java-home=FOLDER",
      Machine.withoutFolders(List.of("compare", "baseline=../old", "out=here", "rounds=1", "java-home=/opt/jdk")));
  }
}
