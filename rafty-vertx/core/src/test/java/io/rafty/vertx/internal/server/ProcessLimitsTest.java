package io.rafty.vertx.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** At its start, a server reports the options that its process cannot support, and only those. */
class ProcessLimitsTest {

  private static final long GIB = 1 << 30;

  @Test
  void thereIsNoAdviceIfEverythingFits() {
    assertEquals("", new ProcessLimits(20_000, GIB).advice(new RaftOptions()).orElse(""));
  }

  @Test
  void fewFilesAllowFewConnectionsAndTheAdviceSaysWhatToSet() {
    ProcessLimits few = new ProcessLimits(300, GIB);
    assertEquals(200, few.connections(new SecurityOptions()));
    assertEquals(12, few.connections(new SecurityOptions().setMaxConnections(12)));
    assertEquals(100, few.connections(new SecurityOptions().setClientPort(9000)), "two ports share the files");
    String advice = few.advice(new RaftOptions()).orElseThrow();
    assertTrue(advice.contains("ulimit -n to 20000") && advice.contains("maxConnections to 200"), advice);
    SecurityOptions fewer = new SecurityOptions().setMaxConnections(200);
    assertEquals("", few.advice(new RaftOptions().setSecurity(fewer)).orElse(""));
  }

  @Test
  void aSmallHeapNeedsTheSmallBudgetThatIsAdvised() {
    ProcessLimits small = new ProcessLimits(20_000, 64 << 20);
    String advice = small.advice(new RaftOptions().setMemoryBudget(48 << 20)).orElseThrow();
    assertTrue(advice.contains("memoryBudget to 32MB"), advice);
    assertEquals("", small.advice(new RaftOptions().setMemoryBudget(32 << 20)).orElse(""));
  }

  @Test
  void onlyTheDefaultNumberOfConnectionsGivesWayToTheHeap() {
    ProcessLimits small = new ProcessLimits(20_000, 64 << 20);
    assertEquals(4 << 20, small.port(new SecurityOptions()).bytes());
    assertEquals(Long.MAX_VALUE, small.port(new SecurityOptions().setMaxConnections(9_000)).bytes());
  }

  @Test
  void theDefaultsFitASmallHeap() {
    assertEquals("", new ProcessLimits(20_000, 64 << 20).advice(new RaftOptions()).orElse(""));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void linuxAndJmxAgreeOnTheFilesThatAreLeft() {
    assertEquals(ProcessLimits.filesByJmx(), ProcessLimits.filesByLinux().orElseThrow(), 500.0,
      "but for files that other threads open or close meanwhile");
  }

  @Test
  void thisProcessKnowsItsLimits() {
    assertTrue(ProcessLimits.now().files() > 0 && ProcessLimits.now().heap() > 0, ProcessLimits.now()::toString);
  }
}
