package io.rafty.vertx.benchmarks.features;

import io.rafty.vertx.Backup;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.benchmarks.contenders.RaftyContender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.VerticleCluster;
import io.rafty.vertx.benchmarks.contenders.VerticleCluster.Server;
import io.rafty.vertx.benchmarks.load.Load;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Step;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The time from the start of a follower until it has a state of about 110 MB. A step measures one start, whatever its
 * duration.
 */
public final class RecoveryLoads {

  private static final int RECORDS = 100_000;
  private static final int RECORDS_PER_COMMAND = 250;
  private static final int FIELD_LENGTH = 100;

  /**
   * The log keeps about twice the size of a snapshot. After this many writes of each record, and with small segments,
   * it has lost its first entries, so that an empty follower needs the snapshot.
   */
  private static final int WRITES_PER_RECORD = 4;
  private static final int SEGMENT_BYTES = 4 << 20;

  /** The record of YCSB. */
  record Fields(String f0, String f1, String f2, String f3, String f4, String f5, String f6, String f7, String f8,
                String f9) {
  }

  record Table(Map<Integer, Fields> records) {
  }

  record Fill(int first) implements Command<Void> {
  }

  record Count() implements Query<Integer> {
  }

  private final Service<Table, Void> service = Service.create("table", Table.class)
    .command(Fill.class, RecoveryLoads::fill).query(Count.class, (table, query, now) -> table.records().size());
  private final VerticleCluster cluster;

  RecoveryLoads(Setup setup) throws InterruptedException {
    cluster = VerticleCluster.start(setup, service::newMachine, options -> options.setSegmentBytes(SEGMENT_BYTES));
    for (int written = 0; written < WRITES_PER_RECORD * RECORDS; written += RECORDS_PER_COMMAND) {
      RaftyContender.await(service.on(cluster.leader().node()).request(new Fill(written % RECORDS)));
    }
  }

  private static @Nullable Void fill(Table table, Fill fill, Step<Void> step) {
    for (int id = fill.first(); id < fill.first() + RECORDS_PER_COMMAND; id++) {
      table.records().put(id,
        new Fields(text(), text(), text(), text(), text(), text(), text(), text(), text(), text()));
    }
    return null;
  }

  private static String text() {
    char[] letters = new char[FIELD_LENGTH];
    for (int i = 0; i < letters.length; i++) {
      letters[i] = (char) ThreadLocalRandom.current().nextInt('a', 'z' + 1);
    }
    return new String(letters);
  }

  /** The follower reads its own snapshot. */
  public Load restart() {
    return step -> {
      Server follower = cluster.follower();
      takeSnapshot(follower);
      cluster.stop(follower);
      return timeStart(follower);
    };
  }

  /** The follower joins with an empty folder, and gets the leader's snapshot. */
  public Load emptyFollower() {
    return step -> {
      Server leader = cluster.leader();
      Server follower = cluster.follower();
      takeSnapshot(leader);
      cluster.stop(follower);
      RaftyContender.await(leader.node().remove(follower.options().getNodeId()));
      new Scratch(Path.of(follower.options().getDataFolder())).close();
      return timeStart(follower);
    };
  }

  private static void takeSnapshot(Server server) {
    Backup backup = RaftyContender.await(server.node().backup());
    backup.close();
  }

  /** The parent process ends a step that takes too long. */
  private Sample timeStart(Server stopped) throws InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    long begin = System.nanoTime();
    Server started = cluster.startAgain(stopped);
    while (!hasAllRecords(started)) {
      never.await(1, TimeUnit.MILLISECONDS);
    }
    return Sample.of(Metric.MILLIS, (System.nanoTime() - begin) / 1e6);
  }

  private boolean hasAllRecords(Server server) {
    try {
      return RaftyContender.await(service.on(server.node()).read(new Count())) == RECORDS;
    } catch (RejectedException | UnknownOutcomeException notYet) {
      return false;
    }
  }
}
