package io.rafty.vertx.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The record of a log, on which the invariants rely, stays correct after compaction. */
@Simulated
class ObservedLogTest {

  private static final HardState STATE = new HardState(new ServerId("1", 1), "c", 2, new ServerId("1", 1));

  private final SimCluster cluster = SimCluster.of(1);
  private final Map<String, SimDisk> disks = new TreeMap<>();

  private Log open(String id) {
    SimServer server = cluster.server(id) == null ? cluster.add(id, List.of("1", "2")) : cluster.server(id);
    SimDisk disk = disks.computeIfAbsent(id, any -> new SimDisk(new SplittableRandom(1), cluster.world()));
    Log log = new ObservedLog(FileLog.create(disk, 1024), server.record(), server, cluster);
    cluster.await(log.open());
    return log;
  }

  private Log crashAndOpen(String id) {
    disks.computeIfPresent(id, (any, disk) -> disk.crash());
    return open(id);
  }

  private static List<LogEntry> entries(long from, long to, long term) {
    List<LogEntry> entries = new ArrayList<>();
    for (long index = from; index <= to; index++) {
      entries.add(new LogEntry(index, term, EntryType.COMMAND, Buffer.buffer("entry " + index + " of " + term)));
    }
    return entries;
  }

  @Test
  void entriesCoveredByASnapshotStayDurable() {
    Log log = open("1");
    cluster.await(log.append(STATE, entries(1, 40, 2)));
    cluster.await(log.compact(25, 2));
    SimServer server = cluster.server("1");
    for (int time = 0; time < 3; time++) {
      assertEquals(entries(1, 40, 2), server.durableEntries());
      assertEquals(25, server.durableBaseIndex());
      assertTrue(server.hasHeld(server.serverId(), 3, 2) && server.hasHeld(server.serverId(), 40, 2));
      crashAndOpen("1");
    }
  }

  @Test
  void aLogReplacedByASnapshotHasTheEntriesOfItsSource() {
    cluster.await(open("1").append(STATE, entries(1, 40, 2)));
    Log behind = open("2");
    cluster.await(behind.append(STATE, entries(1, 10, 2)));
    cluster.await(behind.append(STATE, entries(11, 30, 3)));
    cluster.await(behind.compact(20, 2));
    SimServer server = cluster.server("2");
    assertEquals(entries(1, 20, 2), server.durableEntries());
    Log again = crashAndOpen("2");
    assertEquals(entries(1, 20, 2), server.durableEntries());
    cluster.await(again.append(STATE, entries(21, 22, 2)));
    crashAndOpen("2");
    assertEquals(entries(1, 22, 2), server.durableEntries());
  }

  @Test
  void aCrashBeforeTheCompactionIsDurableIsNoViolation() {
    Set<Long> bases = new TreeSet<>();
    cluster.await(open("1").append(STATE, entries(1, 40, 2)));
    for (int seed = 0; seed < 20; seed++) {
      String id = "server " + seed;
      disks.put(id, new SimDisk(new SplittableRandom(seed), cluster.world()));
      Log log = open(id);
      cluster.await(log.append(STATE, entries(1, 5, 2)));
      cluster.await(log.append(STATE, entries(6, 30, 3)));
      log.compact(20, seed % 2 + 2);
      crashAndOpen(id);
      cluster.runMicros(1);
      bases.add(cluster.server(id).durableBaseIndex());
    }
    assertEquals(Set.of(0L, 20L), bases);
  }

  @Test
  void aLostBaseIndexIsAViolation() {
    Log log = open("1");
    cluster.await(log.append(STATE, entries(1, 40, 2)));
    cluster.await(log.compact(25, 2));
    disks.put("1", new SimDisk(new SplittableRandom(1), cluster.world()));
    Violation violation = assertThrows(Violation.class, () -> {
      open("1");
      cluster.runMicros(1);
    });
    assertTrue(violation.getMessage().contains("begins after entry 0"), violation::getMessage);
  }

  @Test
  void aSnapshotOfEntriesThatNoServerHadIsAViolation() {
    Log log = open("1");
    log.compact(25, 2);
    Violation violation = assertThrows(Violation.class, () -> cluster.runMicros(1));
    assertTrue(violation.getMessage().contains("on no disk"), violation::getMessage);
  }
}
