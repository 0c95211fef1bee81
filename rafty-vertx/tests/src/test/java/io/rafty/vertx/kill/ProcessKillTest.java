package io.rafty.vertx.kill;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes: the leader is killed, then all of them. {@code ProcessKillTrial} runs longer, with five. */
@Tag("full")
class ProcessKillTest {

  private static final int SERVERS = 3;
  private static final long PAUSE_MILLIS = 10;

  @Test
  void acknowledgedWritesSurviveKilledProcesses(@TempDir Path folder) throws Exception {
    try (KillRun run = new KillRun(folder, SERVERS)) {
      run.run(2, 0, PAUSE_MILLIS);
    }
  }
}
