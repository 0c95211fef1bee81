package io.rafty.vertx.sim;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The files of an application's database, which outlive a process. Killing the process keeps everything that was
 * written. A power loss reverts the files to a random state since the last sync.
 */
public final class SimDatabase {

  private record Version(long index, Optional<Buffer> image) {
  }

  private static final Version EMPTY = new Version(0, Optional.empty());

  /** The durable state, and then the state after each later batch. */
  private final List<Version> versions = new ArrayList<>(List.of(EMPTY));
  private int syncs;
  private int copies;
  private int restores;
  private boolean failsAfterWrite;

  /** The index of the last entry in the database. */
  public long index() {
    return latest().index();
  }

  /** How often the database was synced. */
  public int syncs() {
    return syncs;
  }

  /** How often the database was copied into a snapshot. */
  public int copies() {
    return copies;
  }

  /** How often the database was replaced by a snapshot. */
  public int restores() {
    return restores;
  }

  /** Lets the next batch fail after it has been stored. */
  public void failAfterNextWrite() {
    failsAfterWrite = true;
  }

  /** Deletes all files. */
  public void lose() {
    keepOnly(EMPTY);
  }

  private Version latest() {
    return versions.get(versions.size() - 1);
  }

  private void keepOnly(Version durable) {
    versions.clear();
    versions.add(durable);
  }

  Optional<Buffer> image() {
    return latest().image();
  }

  void write(long index, Buffer image) {
    versions.add(new Version(index, Optional.of(image)));
    if (failsAfterWrite) {
      failsAfterWrite = false;
      throw new IllegalStateException("a bug after the commit");
    }
  }

  void sync() {
    syncs++;
    keepOnly(latest());
  }

  void copied() {
    copies++;
  }

  void restore(long index, Buffer image) {
    restores++;
    versions.add(new Version(index, Optional.of(image)));
  }

  boolean hasUnsynced() {
    return versions.size() > 1;
  }

  void losePower(RandomGenerator random) {
    keepOnly(versions.get(random.nextInt(versions.size())));
  }

  void copy(SimDatabase other) {
    keepOnly(other.latest());
  }
}
