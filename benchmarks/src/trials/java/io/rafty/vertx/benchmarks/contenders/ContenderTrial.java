package io.rafty.vertx.benchmarks.contenders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.benchmarks.load.Batch;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Work;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Every contender answers a few hundred commands and reads, over its real network and log where it has them. */
class ContenderTrial {

  private static final int COMMANDS = 300;

  @TempDir
  Path folder;

  @ParameterizedTest
  @FieldSource("io.rafty.vertx.benchmarks.contenders.Contender#NAMES")
  void answersCommandsAndReads(String name) throws Exception {
    boolean real = !name.equals("MicroRaft");
    try (Cluster cluster = Cluster.start(name, Setup.of(3, real, real, folder))) {
      Contender.Server leader = cluster.server(false);
      assertTrue(leader.leads());
      assertEquals(COMMANDS, answered(leader.writes(new byte[100])));
      assertEquals(COMMANDS, answered(leader.reads()));
    }
  }

  @ParameterizedTest
  @FieldSource("io.rafty.vertx.benchmarks.contenders.Contender#NAMES")
  void answersTheSupportedRequestsAtAFollower(String name) throws Exception {
    boolean real = !name.equals("MicroRaft");
    try (Cluster cluster = Cluster.start(name, Setup.of(3, real, real, folder))) {
      for (Work.Kind kind : List.of(Work.Kind.WRITE_AT_FOLLOWER, Work.Kind.READ_AT_FOLLOWER)) {
        if (Contender.does(name, kind)) {
          Work work = new Work(kind, 100, 1, 0);
          assertEquals(COMMANDS, answered(cluster.request(work)), kind::name);
        }
      }
    }
  }

  private static int answered(Request request) throws InterruptedException {
    return Batch.run(request, COMMANDS, COMMANDS);
  }
}
