package io.rafty.vertx.testkit.internal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The content of one simulated file: as a process reads it now ({@link #live}), as it is durable ({@link #synced}), and
 * the changes in between, which the operating system still holds in memory ({@link #pending}).
 */
final class SimFile {

  static final int SECTOR = 512;
  private static final int WORD = 8;

  private byte[] live = new byte[0];
  private byte[] synced = new byte[0];
  private final List<Change> pending = new ArrayList<>();

  /** A change of content: bytes at an offset, or a new size if {@code bytes} is empty. */
  record Change(long offset, byte[] bytes) {

    boolean isTruncation() {
      return bytes.length == 0;
    }
  }

  /** A copy of the current content, all of it durable. */
  SimFile copy() {
    SimFile copy = new SimFile();
    copy.live = live.clone();
    copy.synced = live.clone();
    return copy;
  }

  byte[] live() {
    return live;
  }

  byte[] synced() {
    return synced;
  }

  void changeLive(Change change) {
    live = apply(live, change);
  }

  void addPending(Change change) {
    pending.add(change);
  }

  /** A successful sync. */
  void sync() {
    pending.forEach(change -> synced = apply(synced, change));
    pending.clear();
  }

  /**
   * Simulates a failed sync or a power cut: each pending change keeps any subset of its sectors, some of them torn
   * between two words of memory. After a failed sync, the operating system considers the rest clean, and never writes
   * it.
   */
  void settle(RandomGenerator random) {
    int chance = random.nextInt(5);
    for (Change change : pending) {
      if (change.isTruncation()) {
        if (random.nextInt(4) < chance) {
          synced = apply(synced, change);
        }
      } else {
        settleSectors(change, chance, random);
      }
    }
    pending.clear();
  }

  private void settleSectors(Change change, int chance, RandomGenerator random) {
    int done = 0;
    while (done < change.bytes.length) {
      long at = change.offset + done;
      int length = (int) Math.min(change.bytes.length - done, SECTOR - at % SECTOR);
      if (random.nextInt(4) < chance) {
        boolean torn = random.nextInt(8) == 0;
        int kept = torn ? (int) Math.max(0, (at + random.nextInt(length)) / WORD * WORD - at) : length;
        if (kept > 0) {
          synced = apply(synced, new Change(at, Arrays.copyOfRange(change.bytes, done, done + kept)));
        }
      }
      done += length;
    }
  }

  /** After the end of a process, all of its changes remain. After a power cut, {@link #settle} leaves none pending. */
  void recomputeLive() {
    live = synced.clone();
    pending.forEach(change -> live = apply(live, change));
  }

  void flip(long offset, int bit) {
    synced[(int) offset] ^= (byte) (1 << bit);
    live[(int) offset] ^= (byte) (1 << bit);
  }

  void overwrite(int offset, byte[] bytes) {
    System.arraycopy(bytes, 0, synced, offset, bytes.length);
    System.arraycopy(bytes, 0, live, offset, bytes.length);
  }

  void cut(int length) {
    synced = Arrays.copyOf(synced, length);
    live = Arrays.copyOf(live, length);
  }

  private static byte[] apply(byte[] content, Change change) {
    if (change.isTruncation()) {
      return Arrays.copyOf(content, (int) change.offset);
    }
    int end = (int) change.offset + change.bytes.length;
    byte[] changed = end > content.length ? Arrays.copyOf(content, end) : content;
    System.arraycopy(change.bytes, 0, changed, (int) change.offset, change.bytes.length);
    return changed;
  }

  void read(long offset, ByteBuffer into) {
    int length = (int) Math.max(0, Math.min(into.remaining(), live.length - offset));
    into.put(live, (int) Math.min(offset, live.length), length);
  }
}
