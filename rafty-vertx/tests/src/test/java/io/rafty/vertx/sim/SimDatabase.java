package io.rafty.vertx.sim;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The files of an application's database, which outlive a process: a durable image, and the batches written since. A
 * kill keeps all batches; a loss of power keeps any number of the first ones.
 */
public final class SimDatabase {

  /** A command as it was applied. */
  record Written(long index, long clusterMillis, Buffer bytes) {
  }

  private Optional<Buffer> image = Optional.empty();
  private long imageIndex;
  private final List<List<Written>> batches = new ArrayList<>();
  private int syncs;
  private int copies;
  private int restores;

  /** The last entry in the database. */
  public long index() {
    if (batches.isEmpty()) {
      return imageIndex;
    }
    List<Written> last = batches.get(batches.size() - 1);
    return last.get(last.size() - 1).index();
  }

  /** How often it was synced. */
  public int syncs() {
    return syncs;
  }

  /** How often it was copied into a snapshot. */
  public int copies() {
    return copies;
  }

  /** How often it was replaced by a snapshot. */
  public int restores() {
    return restores;
  }

  /** Deletes all files. */
  public void lose() {
    store(Optional.empty(), 0);
  }

  Optional<Buffer> image() {
    return image;
  }

  List<Written> written() {
    return batches.stream().flatMap(List::stream).toList();
  }

  void write(List<Written> batch) {
    batches.add(batch);
  }

  void synced(Buffer state) {
    syncs++;
    store(Optional.of(state), index());
  }

  void copied() {
    copies++;
  }

  void restored(Buffer state, long index) {
    restores++;
    store(Optional.of(state), index);
  }

  private void store(Optional<Buffer> state, long index) {
    image = state;
    imageIndex = index;
    batches.clear();
  }

  void losePower(RandomGenerator random) {
    batches.subList(random.nextInt(batches.size() + 1), batches.size()).clear();
  }

  void copy(SimDatabase other) {
    store(other.image, other.imageIndex);
    batches.addAll(other.batches);
  }

  boolean hasUnsynced() {
    return !batches.isEmpty();
  }
}
