package io.rafty.vertx.internal.server;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.node.repair.DataFolderRepairOperations;
import io.rafty.vertx.internal.storage.StorageLocation;
import io.rafty.vertx.internal.storage.verify.OutvotedMark;
import io.rafty.vertx.internal.storage.verify.Verifier;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A data folder whose files can be quarantined. They move to a new subfolder {@code aside-<number>}, which is then a
 * data folder itself. Snapshots on another disk move to a subfolder of that name in their own folder. The stage of the
 * repair, the target of an unfinished move, and the mark of outvoted data, are each stored as the name of an empty
 * file.
 */
public final class RepairableFolder implements DataFolderRepairOperations {

  /** The disks of a data folder. */
  public interface Disks {

    /** Returns the disk of a subfolder, or of the data folder itself if the path is empty. */
    Disk at(String path);

    /** Runs blocking work on a disk. The work may use the other disks of the data folder too. */
    <T> Future<T> run(Disk disk, Callable<T> work);

    /** Whether the folder, or that subfolder, exists. Blocks. */
    boolean exists(String path);

    /** Returns the snapshot store in a subfolder. The store is not open yet. */
    SnapshotStore store(String path);

    /** Whether a snapshot can be renamed into a subfolder of the data folder. Blocks. */
    default boolean canMoveSnapshotsUp() throws IOException {
      return true;
    }

    /** Returns a name for the folder's volume. Folders that share their free space have the same name. Blocks. */
    default String volume(String path) throws IOException {
      return "";
    }
  }

  public static final String SNAPSHOTS = "snapshots";

  private static final Pattern ASIDE = Pattern.compile("aside-(\\d{1,9})(/.*)?");
  /**
   * These files are moved first. If a crash interrupts the move, the folder then has no hard state, so the remaining
   * entries cannot be mistaken for a shorter log.
   */
  private static final Pattern HARD_STATE = Pattern.compile("rafty-applied|hard-state(-copy)?");
  private static final Pattern APPLIED = Pattern.compile("rafty-applied");
  /** Precedes the name of the quarantine folder in the mark of a move. */
  private static final String MOVING_TO = "moving-to-";
  private static final Pattern ENTRIES = Pattern.compile("\\d{19}\\.log");
  private static final Pattern SNAPSHOT = Pattern.compile("\\d{19}-\\d{19}\\.snapshot");

  private final Disks disks;
  private final Supplier<Log> logs;
  private final RepairSpaceReservations space;
  /** True once the old files have been moved, so that the files in the folder belong to the new copy. */
  private volatile boolean moved;
  /** True while a repair holds a quarantine folder. */
  private volatile boolean isQuarantining;

  public RepairableFolder(Disks disks, Supplier<Log> logs, RepairSpaceReservations space) {
    this.space = space;
    this.disks = disks;
    this.logs = logs;
  }

  /** The folders of a log and of its snapshots in the file system. */
  public static RepairableFolder of(Vertx vertx, StorageLocation<Log> log,
                                    StorageLocation<SnapshotStore> snapshots,
                                    RepairSpaceReservations space) {
    return new RepairableFolder(new StorageFolders(vertx, log.folder(), snapshots), log::newInstance, space);
  }

  /** A data folder with the snapshots in its subfolder. */
  public static RepairableFolder of(Vertx vertx, String folder, Supplier<Log> logs) {
    return of(vertx, new StorageLocation<>(folder, same -> logs.get(), 0),
      new StorageLocation<>(folder + "/" + SNAPSHOTS, path -> FileSnapshots.create(vertx, path), 0),
      RepairSpaceReservations.UNSHARED);
  }

  private static String marker(Stage stage) {
    return "repair-" + stage.name().toLowerCase(Locale.ROOT);
  }

  private static Stage stageOf(Disk disk) throws IOException {
    List<String> names = disk.list();
    return Arrays.stream(Stage.values()).filter(stage -> names.contains(marker(stage))).findFirst().orElse(Stage.NONE);
  }

  @Override
  public Future<Stage> stage() {
    Disk disk = disks.at("");
    return disks.run(disk, () -> disks.exists("") ? stageOf(disk) : Stage.NONE);
  }

  @Override
  public Future<Void> stage(Stage next) {
    Disk disk = disks.at("");
    return disks.run(disk, () -> {
      Stage now = stageOf(disk);
      if (now != Stage.MOVING || next != Stage.MOVING || !isQuarantining) {
        forgetMove(disk);
      }
      if (now == next) {
        return next;
      } else if (now == Stage.NONE) {
        disk.open(marker(next)).close();
      } else if (next == Stage.NONE) {
        disk.delete(marker(now));
      } else {
        disk.rename(marker(now), marker(next));
      }
      disk.syncFolder();
      return next;
    }).mapEmpty();
  }

  /** Deletes the mark of a move, so that no later repair adds its files to that quarantine folder. */
  private static void forgetMove(Disk disk) throws IOException {
    for (String name : disk.list()) {
      if (name.startsWith(MOVING_TO)) {
        disk.delete(name);
        disk.syncFolder();
      }
    }
  }

  /** The quarantine folder that an interrupted move has given the hard state. The other files belong there too. */
  private static Optional<String> unfinishedMove(Disk disk) throws IOException {
    List<String> names = disk.list();
    Optional<String> target = names.stream().filter(name -> name.startsWith(MOVING_TO)).findFirst()
      .map(name -> name.substring(MOVING_TO.length()));
    if (target.isEmpty() || stageOf(disk) != Stage.MOVING) {
      return Optional.empty();
    }
    try {
      // a start has created a hard state without a cluster if only snapshots were left
      boolean hasHardState = names.stream().anyMatch(name -> name.startsWith("hard-state"));
      return hasHardState && !Verifier.clusterId(disk).isEmpty() ? Optional.empty() : target;
    } catch (CorruptLogException stillTheOldHardState) {
      return Optional.empty();
    }
  }

  @Override
  public Future<Long> outvotedAt(String clusterId, ServerId server) {
    Disk disk = disks.at("");
    return disks.run(disk, () -> !disks.exists("") ? 0L : new OutvotedMark(clusterId, server).indexIn(disk.list()));
  }

  @Override
  public Future<Void> markOutvoted(String clusterId, ServerId server, long index) {
    Disk disk = disks.at("");
    return disks.run(disk, () -> {
      disk.open(new OutvotedMark(clusterId, server).fileName(index)).close();
      disk.syncFolder();
      return index;
    }).mapEmpty();
  }

  @Override
  public Future<SalvagedState> salvage() {
    Disk disk = disks.at("");
    return disks.run(disk, () -> Verifier.verify(disk, Optional.of(SNAPSHOTS).filter(disks::exists).map(disks::at), ""))
      .map(report -> new SalvagedState(report.hardState(), report.configuration().clusterId().isEmpty()
        ? report.snapshot().map(SnapshotMeta::configuration).orElse(Configuration.NONE) : report.configuration()))
      .eventually(disk::close);
  }

  @Override
  public Future<Optional<String>> withoutNewestSnapshot(long baseIndex) {
    Disk snapshots = disks.at(SNAPSHOTS);
    return disks.run(snapshots, () -> {
      snapshots.lock();
      List<String> names = snapshots.list().stream().filter(name -> SNAPSHOT.matcher(name).matches()).toList();
      long older = names.size() < 2 ? 0 : Long.parseLong(names.get(names.size() - 2).split("-", 2)[0]);
      if (names.isEmpty() || older < baseIndex) {
        return Optional.<String>empty();
      }
      String newest = names.get(names.size() - 1);
      String aside = nextAside(disks.at(""), snapshots);
      boolean up = disks.canMoveSnapshotsUp();
      snapshots.rename(newest, snapshotsAside(aside, up) + "/" + newest);
      snapshots.syncFolder();
      return Optional.of((up ? aside + "/" + SNAPSHOTS : snapshots.describe() + "/" + aside) + "/" + newest);
    }).eventually(snapshots::close);
  }

  private static String nextAside(Disk log, Disk snapshots) throws IOException {
    return "aside-" + (1 + Stream.concat(log.list().stream(), snapshots.list().stream()).map(ASIDE::matcher)
      .filter(Matcher::matches).mapToInt(found -> Integer.parseInt(found.group(1))).max().orElse(0));
  }

  /** The quarantine folder for the snapshots, as a path relative to the snapshot folder. */
  private static String snapshotsAside(String aside, boolean up) {
    return up ? "../" + aside + "/" + SNAPSHOTS : aside;
  }

  @Override
  public Future<QuarantineFolder> aside() {
    Disk disk = disks.at("");
    Disk snapshots = disks.at(SNAPSHOTS);
    Supplier<Future<Void>> close = () -> {
      isQuarantining = false;
      return Future.join(disk.close(), snapshots.close()).mapEmpty();
    };
    return disks.<QuarantineFolder>run(disk, () -> {
      disk.lock();
      snapshots.lock();
      isQuarantining = true;
      return new Subfolder(disk, snapshots, close);
    }).recover(cause -> close.get().transform(closed -> Future.failedFuture(cause)));
  }

  @Override
  public Future<Void> requireRoom(long more) {
    return demands(more).compose(all -> Future.all(all.stream().map(space::check).toList())).mapEmpty();
  }

  @Override
  public Future<Void> reserveRoom() {
    if (!moved && space.isReserved(owner())) {
      return Future.succeededFuture();
    }
    releaseRoom();
    moved = false;
    return demands(0).compose(all -> Future.all(all.stream().map(space::reserve).toList()))
      .onFailure(refused -> releaseRoom()).mapEmpty();
  }

  @Override
  public void releaseRoom() {
    space.release(owner());
  }

  private String owner() {
    return disks.at("").describe();
  }

  /** Returns the space that a repair needs, as one demand for each volume. */
  private Future<List<RepairSpaceReservations.Demand>> demands(long more) {
    return disks.run(disks.at(""), () -> List.of(disks.volume(""), disks.volume(SNAPSHOTS))).compose(volumes -> {
      List<Future<RepairSpaceReservations.Demand>> all = volumes.get(0).equals(volumes.get(1))
        ? List.of(demand(volumes.get(0), List.of("", SNAPSHOTS), more))
        : List.of(demand(volumes.get(0), List.of(""), more), demand(volumes.get(1), List.of(SNAPSHOTS), more));
      return Future.all(all).map(measured -> all.stream().map(Future::result).toList());
    });
  }

  private Future<RepairSpaceReservations.Demand> demand(String volume, List<String> paths, long more) {
    return bytes(paths).map(bytes -> new RepairSpaceReservations.Demand(owner(), volume, bytes + more,
      () -> usage(paths.get(0)), () -> moved ? bytes(paths) : Future.succeededFuture(0L)));
  }

  private Future<Long> bytes(List<String> paths) {
    List<Future<Long>> sizes = paths.stream().map(path -> usage(path).map(found -> found.map(DiskUsage::bytes)
      .orElse(0L))).toList();
    return Future.all(sizes).map(measured -> sizes.stream().mapToLong(Future::result).sum());
  }

  /**
   * Measures the usage through {@code run}, because a folder in the file system would otherwise block the caller's
   * thread.
   */
  private Future<Optional<DiskUsage>> usage(String path) {
    Disk disk = disks.at(path);
    return disks.run(disk, disk::usage).compose(Function.identity()).otherwise(Optional.empty());
  }

  @Override
  public Log log() {
    return logs.get();
  }

  @Override
  public SnapshotStore snapshots() {
    return disks.store(SNAPSHOTS);
  }

  private final class Subfolder implements QuarantineFolder {

    private final Disk log;
    private final Disk snapshots;
    private final String name;
    private final boolean resumes;
    private final boolean snapshotsMoveUp;
    private final Supplier<Future<Void>> close;

    /** Chooses the folder. Blocks. */
    private Subfolder(Disk log, Disk snapshots, Supplier<Future<Void>> close) throws IOException {
      Optional<String> unfinished = unfinishedMove(log);
      this.log = log;
      this.snapshots = snapshots;
      this.name = unfinished.orElse(nextAside(log, snapshots));
      this.resumes = unfinished.isPresent();
      this.snapshotsMoveUp = disks.canMoveSnapshotsUp();
      this.close = close;
    }

    @Override
    public String describe() {
      return log.describe() + "/" + name + (snapshotsMoveUp ? "" : " and " + snapshots.describe() + "/" + name);
    }

    @Override
    public SnapshotStore database() {
      return disks.store(name + "/database");
    }

    @Override
    public boolean isResumed() {
      return resumes;
    }

    @Override
    public Future<Void> move() {
      return disks.run(log, this::moveHardState).compose(done -> move(log, ENTRIES, name))
        .compose(done -> move(log, OutvotedMark.NAME, name))
        .compose(done -> move(snapshots, SNAPSHOT, snapshotsAside(name, snapshotsMoveUp)))
        .onSuccess(done -> {
          moved = true;
          space.extend(owner());
        });
    }

    private String moveHardState() throws IOException {
      if (resumes) {
        return moveNow(log, APPLIED, name);
      }
      forgetMove(log);
      log.open(MOVING_TO + name).close();
      log.syncFolder();
      return moveNow(log, HARD_STATE, name);
    }

    private Future<Void> move(Disk from, Pattern files, String to) {
      return disks.run(from, () -> moveNow(from, files, to)).mapEmpty();
    }

    private static String moveNow(Disk from, Pattern files, String to) throws IOException {
      for (String file : from.list()) {
        if (files.matcher(file).matches()) {
          from.rename(file, to + "/" + file);
        }
      }
      from.syncFolder();
      return to;
    }

    @Override
    public Future<Void> close() {
      return close.get();
    }
  }
}
