package io.rafty.vertx.examples.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

/**
 * A set of changes to the database. Reads see the earlier changes, and all changes are written atomically. Only this
 * class knows the keys of RocksDB:
 *
 * <pre>
 * "e", deadline, key   nothing: the keys that expire, in the order of their deadlines
 * "p"                  the {@link Progress}
 * "v", key             the deadline and the value
 * </pre>
 */
final class Transaction implements AutoCloseable {

  static final long NEVER = Long.MAX_VALUE;

  private static final byte[] PROGRESS = bytes("p");
  private static final int EXPIRY_PREFIX_BYTES = expiryKey(0, "").length;

  /** A value, and the cluster time at which it expires. */
  record Entry(String value, long deadline) {
  }

  /** The index of the last applied command, and the sum of the checksums of all entries at that point. */
  record Progress(long index, long digest) {
  }

  private final RocksDB db;
  private long digest;
  private long earliest;
  private final WriteBatchWithIndex changes;
  private final ReadOptions reading;

  /** Begins a transaction. {@code earliest} is a lower bound for the deadlines of all values. */
  Transaction(RocksDB db, long earliest) throws RocksDBException {
    this.earliest = earliest;
    this.db = db;
    this.digest = progress(db).digest();
    this.changes = new WriteBatchWithIndex(true);
    this.reading = new ReadOptions();
  }

  static Progress progress(RocksDB db) throws RocksDBException {
    return Optional.ofNullable(db.get(PROGRESS)).map(ByteBuffer::wrap)
      .map(stored -> new Progress(stored.getLong(), stored.getLong())).orElse(new Progress(0, 0));
  }

  /** Returns the earliest deadline of any value in the database. */
  static long earliestIn(RocksDB db) throws RocksDBException {
    try (RocksIterator all = db.newIterator()) {
      all.seekToFirst();
      all.status();
      return deadline(all);
    }
  }

  /** Reads the committed entry of a key. */
  static Optional<Entry> read(RocksDB db, String key) throws RocksDBException {
    return entry(db.get(valueKey(key)));
  }

  Optional<Entry> get(String key) throws RocksDBException {
    return entry(changes.getFromBatchAndDB(db, reading, valueKey(key)));
  }

  /** Returns whether the key had a value. */
  boolean put(String key, Entry entry) throws RocksDBException {
    byte[] valueKey = valueKey(key);
    boolean existed = forget(key, valueKey);
    byte[] value = bytes(entry.value());
    byte[] stored = ByteBuffer.allocate(Long.BYTES + value.length).putLong(entry.deadline()).put(value).array();
    changes.put(valueKey, stored);
    digest += checksum(valueKey, stored);
    if (entry.deadline() != NEVER) {
      changes.put(expiryKey(entry.deadline(), key), new byte[0]);
      earliest = Math.min(earliest, entry.deadline());
    }
    return existed;
  }

  /** Returns whether the key had a value. */
  boolean delete(String key) throws RocksDBException {
    boolean existed = forget(key, valueKey(key));
    changes.delete(valueKey(key));
    return existed;
  }

  /** A lower bound for the deadlines of all values; {@link #NEVER} if no value has a deadline. */
  long earliest() {
    return earliest;
  }

  /** The keys whose deadline is {@code now} or earlier, the oldest first. The caller must delete them. */
  List<String> expired(long now, int limit) throws RocksDBException {
    List<String> keys = new ArrayList<>();
    try (RocksIterator all = changes.newIteratorWithBase(db.newIterator())) {
      // seek past the deleted keys, because an iterator steps over each of them until a compaction drops it
      for (all.seek(expiryKey(earliest, "")); deadline(all) <= now && keys.size() < limit; all.next()) {
        keys.add(new String(all.key(), UTF_8).substring(EXPIRY_PREFIX_BYTES));
      }
      earliest = deadline(all);
      all.status();
    }
    return keys;
  }

  private static long deadline(RocksIterator at) {
    String key = at.isValid() ? new String(at.key(), UTF_8) : "";
    return key.startsWith("e") ? HexFormat.fromHexDigitsToLong(key, 1, EXPIRY_PREFIX_BYTES) : NEVER;
  }

  /** Writes all changes and the index, atomically but without a sync. */
  void commit(long index) throws RocksDBException {
    changes.put(PROGRESS, ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(digest).array());
    try (WriteOptions writing = new WriteOptions()) {
      db.write(writing, changes);
    }
  }

  @Override
  public void close() {
    changes.close();
    reading.close();
  }

  /**
   * Removes the key's current entry from the digest and from the index of deadlines. Returns false if the key has no
   * entry.
   */
  private boolean forget(String key, byte[] valueKey) throws RocksDBException {
    byte[] stored = changes.getFromBatchAndDB(db, reading, valueKey);
    if (stored == null) {
      return false;
    }
    digest -= checksum(valueKey, stored);
    long deadline = ByteBuffer.wrap(stored).getLong();
    if (deadline != NEVER) {
      changes.delete(expiryKey(deadline, key));
    }
    return true;
  }

  private static Optional<Entry> entry(byte @Nullable [] stored) {
    return stored == null ? Optional.empty() : Optional.of(new Entry(
      new String(stored, Long.BYTES, stored.length - Long.BYTES, UTF_8), ByteBuffer.wrap(stored).getLong()));
  }

  private static long checksum(byte[] key, byte[] stored) {
    CRC32C sum = new CRC32C();
    sum.update(key);
    sum.update(stored);
    return sum.getValue();
  }

  private static byte[] valueKey(String key) {
    return bytes("v" + key);
  }

  private static byte[] expiryKey(long deadline, String key) {
    return bytes("e" + HexFormat.of().toHexDigits(deadline) + key);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
