package io.rafty.vertx.benchmarks.contenders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.benchmarks.load.Batch;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.machine.Child;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Every contender answers a few hundred commands and reads, over its real network and log. */
class ContenderTrial {

  private static final int COMMANDS = 300;
  private static final int PATIENCE_SECONDS = 300;
  private static final List<Integer> PAYLOADS = List.of(100, 65_536);

  static final List<String> IN_THIS_JVM =
    Contender.NAMES.stream().filter(name -> Subject.of(name).jvm().isEmpty()).toList();

  @TempDir
  Path folder;

  @ParameterizedTest
  @FieldSource("IN_THIS_JVM")
  void answersCommandsAndReads(String name) throws Exception {
    try (Cluster cluster = Cluster.start(name, Setup.of(3, true, true, folder))) {
      Contender.Server leader = cluster.server(false);
      assertTrue(leader.leads());
      assertEquals(COMMANDS, answered(leader.writes(new byte[100])));
      assertEquals(COMMANDS, answered(leader.reads()));
    }
  }

  @ParameterizedTest
  @FieldSource("IN_THIS_JVM")
  void answersTheSupportedRequestsAtAFollower(String name) throws Exception {
    try (Cluster cluster = Cluster.start(name, Setup.of(3, true, true, folder))) {
      for (Work.Kind kind : List.of(Work.Kind.WRITE_AT_FOLLOWER, Work.Kind.READ_AT_FOLLOWER, Work.Kind.WRITE_AT_ALL,
        Work.Kind.READ_AT_ALL)) {
        if (Contender.does(name, kind)) {
          Work work = new Work(kind, 100, 1, 0);
          assertEquals(COMMANDS, answered(cluster.request(work)), kind::name);
        }
      }
    }
  }

  @Test
  void aeronAnswersInItsOwnJvmAndLeavesNoBuffers() throws Exception {
    List<Integer> answers = new CopyOnWriteArrayList<>();
    try (Child child = Child.start(ContenderTrial.class, Subject.of(Contender.AERON).jvm(), List.of(folder.toString()),
      result -> answers.add(result.getInteger("answers")))) {
      assertTrue(child.ended(PATIENCE_SECONDS), Child.ADVICE);
    }
    assertEquals(List.of(COMMANDS, COMMANDS), answers);
    assertFalse(Files.exists(new Scratch(folder).inMemory().path()));
  }

  /** The JVM of Aeron. The large commands fill its buffers, and need several datagrams each. */
  public static void main(String[] args) {
    Child.run(() -> {
      try (Cluster cluster = Cluster.start(Contender.AERON, Setup.of(3, true, true, Path.of(args[0])))) {
        for (int payload : PAYLOADS) {
          Child.say(JsonObject.of("answers", answered(cluster.server(false).writes(new byte[payload]))));
        }
      }
    });
  }

  private static int answered(Request request) throws InterruptedException {
    return Batch.run(request, COMMANDS, COMMANDS);
  }
}
