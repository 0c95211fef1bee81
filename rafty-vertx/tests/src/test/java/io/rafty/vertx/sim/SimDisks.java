package io.rafty.vertx.sim;

import io.rafty.vertx.log.DurableFrames;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.testkit.internal.SimDisk;
import io.rafty.vertx.testkit.internal.StoryEvent.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** The disks of a machine, one for the log and one for snapshots, and their damage while no process uses them. */
public final class SimDisks {

  private static final List<String> HARD_STATE = List.of("hard-state", "hard-state-copy");

  private final SimCluster cluster;
  private final SimServer server;
  private final LongSupplier latency;
  private final SimDatabase database = new SimDatabase();
  private final Map<String, SnapshotStore> databaseCopies = new HashMap<>();
  private SimDisk log;
  private SimDisk snapshots;
  private SimDisk journal;
  private Optional<String> damagedLog = Optional.empty();
  private Optional<String> damagedSnapshot = Optional.empty();
  private Optional<String> stray = Optional.empty();
  private boolean snapshotsLost;
  private boolean hardStateDamaged;
  private boolean damageFound;

  SimDisks(SimCluster cluster, SimServer server, LongSupplier latency) {
    this.cluster = cluster;
    this.server = server;
    this.latency = latency;
    this.log = newDisk("disk");
    this.journal = newDisk("journal");
    this.snapshots = newDisk("disk of snapshots");
  }

  private SimDisk newDisk(String use) {
    return new SimDisk(cluster.world().split(use + " " + server.id() + " after " + server.lives()), cluster.world())
      .latency(latency);
  }

  public SimDisk log() {
    return log;
  }

  /** The folder of the journal, which is empty unless the cluster has journals. */
  public SimDisk journal() {
    return journal;
  }

  public SimDisk snapshots() {
    return snapshots;
  }

  /** The application's database, which is on the disk of the log. */
  public SimDatabase database() {
    return database;
  }

  /** Copies the files of another machine, which may be running. */
  void copy(SimDisks other) {
    log.copy(other.log);
    journal.copy(other.journal);
    database.copy(other.database);
    snapshots.copy(other.snapshots);
  }

  public void crash() {
    if (database.hasUnsynced()) {
      database.losePower(cluster.world().split("power of database " + server.id() + " " + server.lives()));
    }
    log = log.crash();
    journal = journal.crash();
    snapshots = snapshots.crash();
  }

  void kill() {
    log = log.kill();
    journal = journal.kill();
    snapshots = snapshots.kill();
  }

  /** Replaces both disks by empty ones. */
  void replace() {
    database.lose();
    log = newDisk("disk");
    journal = newDisk("journal");
    snapshots = newDisk("disk of snapshots");
    damagedLog = Optional.empty();
    damagedSnapshot = Optional.empty();
    stray = Optional.empty();
    snapshotsLost = false;
    damageFound = false;
  }

  /** The server has moved its files out of the way, or at least its hard state. */
  void setAside() {
    damagedLog = Optional.empty();
    damagedSnapshot = Optional.empty();
    stray = hasSnapshots() ? Optional.of("its snapshots are those of a log that it has set aside") : Optional.empty();
    snapshotsLost = false;
    damageFound = false;
  }

  /** True if a repair has moved the hard state, but has not yet recorded that it has moved all other files. */
  public boolean isPartlySetAside() {
    return log.list().contains("repair-moving") && HARD_STATE.stream().noneMatch(log.list()::contains);
  }

  /**
   * False also while a power failure can undo the move of the hard state, and entries keep a new log from opening. The
   * server may then return as what it was.
   */
  boolean isHardStateGoneForGood() {
    boolean mayReturn = HARD_STATE.stream().anyMatch(name -> log.durableLength(name) > 0)
      && log.list().stream().anyMatch(name -> name.matches("\\d+\\.log"));
    return !mayReturn && log.list().stream().noneMatch(name -> name.startsWith("hard-state"));
  }

  /**
   * The store for a copy of the database in a quarantine folder. The disk does not list that copy, so the store is
   * empty unless the folder has other files.
   */
  SnapshotStore databaseCopy(String path) {
    String folder = path.substring(0, path.indexOf('/') + 1);
    if (log.list().stream().noneMatch(name -> name.startsWith(folder))) {
      databaseCopies.remove(path);
    }
    SnapshotStore store = databaseCopies.computeIfAbsent(path, any -> InMemorySnapshots.create());
    // a crash may have left it open
    store.close();
    return store;
  }

  /** Loses the log, but not its snapshots. */
  void loseLog() {
    database.lose();
    if (hasSnapshots()) {
      stray = Optional.of("its snapshots are those of a log that is lost");
    }
    log = newDisk("disk");
    journal = newDisk("journal");
    damagedLog = Optional.empty();
  }

  /** Loses the snapshots, but not the log. */
  void loseSnapshots() {
    snapshotsLost = true;
    stray = Optional.empty();
    snapshots = newDisk("disk of snapshots");
    damagedSnapshot = Optional.empty();
  }

  private static boolean isSnapshot(String name) {
    return name.endsWith(".snapshot") && !name.contains("/");
  }

  /** Whether there is a snapshot. */
  public boolean hasSnapshots() {
    return snapshots.list().stream().anyMatch(SimDisks::isSnapshot);
  }

  /** Damages or removes one of the two copies of the hard state; the other one remains. */
  Optional<String> spoilHardState(RandomGenerator random) {
    if (hardStateDamaged || !log.list().containsAll(HARD_STATE)) {
      return Optional.empty();
    }
    hardStateDamaged = true;
    String name = HARD_STATE.get(random.nextInt(2));
    int length = log.durableLength(name);
    if (length == 0 || random.nextInt(4) == 0) {
      log.lose(name);
      return Optional.of(name + " is gone");
    }
    int offset = random.nextInt(length);
    int destroyed = 1 + random.nextInt(length - offset);
    log.destroy(name, offset, destroyed);
    return Optional.of(destroyed + " bytes of " + name + " are destroyed");
  }

  /** Opening the log has restored both copies of the hard state. */
  void opened() {
    hardStateDamaged = false;
    // the server may have set them aside
    stray = stray.filter(still -> hasSnapshots());
  }

  /** The node has accepted the disk: it writes nothing before. */
  void written() {
    snapshotsLost = false;
  }

  /** Flips a bit of an entry, perhaps the last one. */
  Optional<String> flipBit(RandomGenerator random) {
    return logDamaged("a flipped bit on its disk", DurableFrames.any(log, random)
      .map(place -> log.flipBit(place.file(), place.offset(), random.nextInt(8))));
  }

  /** Destroys an entry that the log knows to be durable, perhaps the last one. */
  public Optional<String> destroyEntry(RandomGenerator random) {
    // a log with a planted bug may consider entries durable that never were
    return logDamaged("an entry less on its disk", DurableFrames.sealed(log, random)
      .filter(span -> span.offset() + span.size() <= log.durableLength(span.file()))
      .map(span -> {
        log.destroy(span.file(), (int) span.offset(), span.size());
        return span.size() + " bytes from " + span.offset() + " on of " + span.file();
      }));
  }

  private Optional<String> logDamaged(String how, Optional<String> now) {
    now.ifPresent(what -> cluster.tell(server, Kind.NOTE, "has " + how + ": " + what));
    damagedLog = now.or(() -> damagedLog);
    return now;
  }

  /** Flips a bit of the newest snapshot. */
  Optional<String> flipSnapshotBit(RandomGenerator random) {
    Optional<String> now = snapshots.list().stream().filter(SimDisks::isSnapshot)
      .max(String::compareTo).map(name -> snapshots.flipBit(name,
        random.nextInt(snapshots.durable(name).length), random.nextInt(8)));
    now.ifPresent(what -> cluster.tell(server, Kind.NOTE, "has a flipped bit in its snapshot: " + what));
    damagedSnapshot = now.or(() -> damagedSnapshot);
    return now;
  }

  /** The damage of the log, if any: the next process must detect it. */
  public Optional<String> damagedLog() {
    return damagedLog;
  }

  /** The same for the newest snapshot. */
  public Optional<String> damagedSnapshot() {
    return damagedSnapshot.filter(still -> hasSnapshots());
  }

  /** The server opens its snapshots again, perhaps without the damaged one. */
  void reopenSnapshots() {
    damagedSnapshot = damagedSnapshot
      .filter(what -> snapshots.list().stream().filter(SimDisks::isSnapshot).anyMatch(what::endsWith));
  }

  /** Describes snapshots whose log was lost, if there are any: the next process must refuse them. */
  public Optional<String> stray() {
    return stray;
  }

  /** True if the snapshots are lost, and with them perhaps the compacted entries of the log. */
  public boolean snapshotsLost() {
    return snapshotsLost;
  }

  /** True if the next process may find damaged or missing data, and refuse the disk. */
  boolean mayBeRefused() {
    return damagedLog.isPresent() || damagedSnapshot.isPresent() || stray.isPresent() || snapshotsLost;
  }

  /** A node has detected the damage and refused to start. */
  public void foundDamage() {
    damageFound = true;
  }

  /** True if a node has detected damage, until the disks are replaced. */
  boolean damageFound() {
    return damageFound;
  }
}
