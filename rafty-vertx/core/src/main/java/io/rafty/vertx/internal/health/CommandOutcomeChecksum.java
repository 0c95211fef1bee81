package io.rafty.vertx.internal.health;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The sum of hashes of all outcomes that this server's state machines have given. Because it is a sum, two servers can
 * compare its growth between two entries even if they began to add at different entries. That happens after an upgrade,
 * or after a restart with a state on disk, whose commands are not applied again.
 *
 * <p>Under load, servers are never at the same entry. So each server keeps the sum at the last 32 entries, at the last
 * 32 multiples of 16, of 256, and so on. Two servers then share one of these marks, however far apart they are.
 */
public final class CommandOutcomeChecksum {

  private static final int LEVELS = 6;
  private static final int MARKS_PER_LEVEL = 32;
  private static final int SHIFT_BITS_PER_LEVEL = 4;
  private static final int MAX_UNREADABLE_KEPT = 4;
  private static final long REFUSED = -1;

  /**
   * What a snapshot preserves.
   *
   * @param origin the entry after which the sum was 0
   */
  public record Saved(long origin, long sum, DivergedStateMarker label) {
  }

  private final long[] marks = new long[LEVELS * MARKS_PER_LEVEL];
  private final CRC32C crc = new CRC32C();
  private long origin;
  /** The entry at which this server began to record marks. There are no marks for earlier entries. */
  private long seenAfter;
  private long index;
  private long sum;
  private final Deque<Long> refusals = new ArrayDeque<>();
  /** The entry after which {@link #refusals} is complete. */
  private long listedAfter;
  /**
   * Commands that could not be decoded. Only the command at which a divergence starts reveals an outdated server, so a
   * flood of other such commands must not displace it. After each fingerprint, only the first few commands and the last
   * command are therefore kept.
   */
  private final Deque<Long> unreadable = new ArrayDeque<>();
  private int unreadableSinceFingerprint;
  private DivergedStateMarker label = DivergedStateMarker.NONE;
  private long versions;

  /** Sets the {@link StateFingerprint#versions()} of the state machines that give the results. */
  public void ofVersions(long hash) {
    versions = hash;
  }

  public long versions() {
    return versions;
  }

  /** Records the result of the command at {@code entry}. */
  public void result(long entry, byte[] result) {
    crc.reset();
    crc.update(result, 0, result.length);
    add(entry, crc.getValue());
  }

  /** Records a result of which only the {@link #hash} was kept. */
  public void result(long entry, long hash) {
    add(entry, hash);
  }

  /** What a result adds to the sum. May be called from any thread. */
  public static long hash(byte[] result) {
    CRC32C own = new CRC32C();
    own.update(result, 0, result.length);
    return own.getValue();
  }

  /**
   * Records that the command was rejected. The reason is ignored, because the messages of parsers and of the JVM vary
   * between versions.
   */
  public void recordRefusal(long entry) {
    refusals.add(entry);
    if (refusals.size() > MARKS_PER_LEVEL) {
      listedAfter = refusals.remove();
    }
    add(entry, REFUSED);
  }

  /** Records that the command was rejected because it could not be decoded. */
  public void unreadable(long entry) {
    if (unreadableSinceFingerprint < MAX_UNREADABLE_KEPT) {
      unreadableSinceFingerprint++;
    } else {
      unreadable.removeLast();
    }
    unreadable.add(entry);
    if (unreadable.size() > MARKS_PER_LEVEL) {
      unreadable.remove();
    }
    recordRefusal(entry);
  }

  private void add(long entry, long outcome) {
    advanceTo(entry - 1);
    sum += mix(entry * 0x9E3779B97F4A7C15L + outcome);
    advanceTo(entry);
  }

  /** The finalizer of SplitMix64. Without it, two differences could cancel each other in the sum. */
  static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }

  private void advanceTo(long entry) {
    if (entry - index > MARKS_PER_LEVEL) {
      // after a long gap without outcomes, visit only the marks that are kept instead of every entry
      for (int level = 0; level < LEVELS; level++) {
        long last = entry >> (SHIFT_BITS_PER_LEVEL * level);
        for (long step = last; step > Math.max(index >> (SHIFT_BITS_PER_LEVEL * level),
          last - MARKS_PER_LEVEL); step--) {
          marks[slot(level, step)] = sum;
        }
      }
      index = entry;
    }
    while (index < entry) {
      index++;
      int levels = Math.min(LEVELS, 1 + Long.numberOfTrailingZeros(index) / SHIFT_BITS_PER_LEVEL);
      for (int level = 0; level < levels; level++) {
        marks[slot(level, index >> (SHIFT_BITS_PER_LEVEL * level))] = sum;
      }
    }
  }

  private static int slot(int level, long step) {
    return level * MARKS_PER_LEVEL + (int) (step & (MARKS_PER_LEVEL - 1));
  }

  /**
   * Records that the outcome of the command at {@code entry} is not known on this server. The sum starts over after
   * that entry.
   */
  public void unknown(long entry) {
    restore(entry, new Saved(entry, 0, label));
  }

  /** Called when the state was restored from a snapshot that ends at {@code entry}. */
  public void restore(long entry, Saved saved) {
    origin = saved.origin();
    sum = saved.sum();
    label = saved.label();
    seenAfter = entry;
    index = entry;
    refusals.clear();
    listedAfter = entry;
    unreadable.clear();
    unreadableSinceFingerprint = 0;
  }

  /** What a snapshot of the current state must preserve. */
  public Saved save() {
    return new Saved(origin, sum, label);
  }

  /** True if there is nothing to compare yet. */
  public boolean isEmpty() {
    return index == 0;
  }

  /** Records that this server's state is known to differ from that of other servers since {@code entry}. */
  public void markDivergedAt(long entry, String serverId) {
    label = new DivergedStateMarker(entry, mix(sum + serverId.hashCode()) | 1);
  }

  /**
   * Describes the state after entry {@code lastApplied}, or after a later entry whose outcome is known already.
   *
   * @param digests recent digests of the state
   */
  public StateFingerprint fingerprint(long lastApplied, Map<StateFingerprint.DigestKey, Long> digests) {
    advanceTo(lastApplied);
    unreadableSinceFingerprint = 0;
    return new StateFingerprint(checksums(), new StateFingerprint.RefusedCommands(listedAfter, List.copyOf(refusals),
      List.copyOf(unreadable)), label, digests, versions, "");
  }

  /**
   * Collects the marks in log order, by filling an array from its end. Each level adds only the marks that are older
   * than the marks of the finer levels.
   */
  private ChecksumHistory checksums() {
    long[] pairs = new long[2 * (LEVELS * MARKS_PER_LEVEL + 2)];
    int at = pairs.length - 2;
    pairs[at] = index;
    pairs[at + 1] = sum;
    for (int level = 0; level < LEVELS; level++) {
      int shift = SHIFT_BITS_PER_LEVEL * level;
      long last = index >> shift;
      for (long step = (pairs[at] - 1) >> shift; step > last - MARKS_PER_LEVEL && step << shift > seenAfter; step--) {
        at -= 2;
        pairs[at] = step << shift;
        pairs[at + 1] = marks[slot(level, step)];
      }
    }
    if (origin < pairs[at]) {
      at -= 2;
      pairs[at] = origin;
    }
    return new ChecksumHistory(Arrays.copyOfRange(pairs, at, pairs.length));
  }
}
