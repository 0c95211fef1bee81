package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.shared.MapChange.Kind;
import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Capacity;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Entry;
import io.rafty.vertx.shared.internal.format.QuotaCountedItem;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.vertx.core.buffer.Buffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The maps. An entry expires when its time to live is over, or its lease ends. */
public final class Maps {

  private static final Comparator<Entry> ORDER = (one, other) -> one.compareTo(other.map(), other.keyBytes());
  private static final byte[] EMPTY = {};

  /** The heap for a map besides its entries and the characters of its name. */
  private static final int MAP_BYTES = 112;

  /** A map that has entries. They all share this instance of its name. */
  private static final class Named {

    private final String name;
    private int size;

    private Named(String name) {
      this.name = name;
    }
  }

  private final CommonState common;
  private final History history = new History();
  private final EntryCache cache = new EntryCache();
  private final Map<String, Named> names = new HashMap<>();
  private final TreeSet<Entry> byExpiry = new TreeSet<>(Comparator.comparingLong(Entry::expires).thenComparing(ORDER));
  private final TreeSet<Entry> byLease = new TreeSet<>(Comparator.comparingLong(Entry::lease).thenComparing(ORDER));
  private ImmutableSortedTree<Entry> entries = ImmutableSortedTree.empty(ORDER);
  /**
   * A snapshot or a listing may share the entries up to this revision. No other tree has a later entry, so a put
   * overwrites it, and need not copy its path in the tree.
   */
  private long sharedUpTo;
  private long unleasedBytes;
  /** The map that the current command empties. */
  private Optional<String> clearing = Optional.empty();

  Maps(CommonState common) {
    this.common = common;
  }

  History history() {
    return history;
  }

  /** Drops the recent changes that already existed at the previous call. */
  public void eraseHistory() {
    history.erase();
  }

  /** The entries of all maps, as they are now. Later commands change neither the tree nor its entries. */
  ImmutableSortedTree<Entry> freeze() {
    sharedUpTo = common.revision();
    return entries;
  }

  public int size(String map) {
    Named named = names.get(map);
    return named == null ? 0 : named.size;
  }

  /** True if a map whose name does not start with this prefix has an entry. */
  public boolean hasEntriesOutside(String prefix) {
    return names.keySet().stream().anyMatch(name -> !name.startsWith(prefix));
  }

  /** True if an entry of this map has a value that passes the test. */
  public boolean hasValue(String map, Predicate<byte[]> test) {
    return Stream.generate(entries.from(entry -> entry.compareTo(map, EMPTY) < 0)::next).limit(size(map))
      .map(Entry::bytes).anyMatch(test);
  }

  /** The number of entries that belong to no lease. */
  int unleased() {
    return entries.size() - byLease.size();
  }

  /** Their size. */
  long unleasedBytes() {
    return unleasedBytes;
  }

  /** The entry is valid until the next command. */
  public Optional<Entry> get(String map, String key) {
    return get(map, Bytes.keyBytes(key));
  }

  private Optional<Entry> get(String map, byte[] key) {
    Entry cached = cache.get(map, key);
    if (cached != null) {
      return Optional.of(cached);
    }
    Optional<Entry> found =
      entries.first(entry -> entry.compareTo(map, key) < 0).filter(entry -> entry.compareTo(map, key) == 0);
    found.ifPresent(cache::add);
    return found;
  }

  SharedReply put(Command.Put put, Capacity capacity) {
    byte[] key = Bytes.keyBytes(put.key());
    Optional<Entry> before = get(put.map(), key);
    if (!put.condition().holds(before)) {
      return refused(before);
    }
    long more = QuotaCountedItem.sizeOf(put.key(), put.value().length()) - before.map(Entry::size).orElse(0L);
    Optional<SharedReply> full = common.refusal(capacity, before.isPresent() ? 0 : 1, more);
    if (full.isPresent()) {
      return full.get();
    }
    Optional<Buffer> previous = before.map(Entry::value);
    long expires = put.ttl() == 0 ? 0 : common.time() + put.ttl();
    Entry given = new Entry(put.map(), key, put.value().getBytes(), common.next(), expires, put.lease());
    Entry entry = before.isPresent() ? replace(before.get(), given) : add(given);
    addChange(Kind.PUT, entry, entry.revision(), Optional.of(put.value()));
    return new SharedReply(Status.OK, entry.revision(), previous, List.of());
  }

  private static SharedReply refused(Optional<Entry> entry) {
    return new SharedReply(Status.CONDITION_FAILED, entry.map(Entry::revision).orElse(0L), entry.map(Entry::value),
      List.of());
  }

  SharedReply remove(Command.Remove remove) {
    Optional<Entry> before = get(remove.map(), remove.key());
    if (!remove.condition().holds(before)) {
      return refused(before);
    }
    before.ifPresent(entry -> remove(Kind.REMOVED, entry));
    return new SharedReply(Status.OK, common.revision(), before.map(Entry::value), List.of());
  }

  /** Begins to empty a map, which {@link #clearOne} completes. Each removal will take one revision. */
  SharedReply clear(String map) {
    clearing = Optional.of(map);
    return SharedReply.of(Status.OK, common.revision() + size(map));
  }

  /** Removes an entry of the map that is being emptied. False if there is none. */
  boolean clearOne() {
    clearing = clearing.filter(names::containsKey);
    clearing.flatMap(map -> entries.first(entry -> entry.compareTo(map, EMPTY) < 0))
      .ifPresent(entry -> remove(Kind.REMOVED, entry));
    return clearing.isPresent();
  }

  /** When the next entry expires; empty if none does. */
  Optional<Long> nextExpiry() {
    return byExpiry.isEmpty() ? Optional.empty() : Optional.of(byExpiry.first().expires());
  }

  /** Removes an entry whose time to live is over. False if there is none. */
  boolean expireOne() {
    if (byExpiry.isEmpty() || byExpiry.first().expires() > common.time()) {
      return false;
    }
    remove(Kind.EXPIRED, byExpiry.first());
    return true;
  }

  /** Removes an entry of a lease that has ended. False if there is none. */
  boolean endOne(long lease) {
    Entry next = byLease.ceiling(new Entry("", EMPTY, EMPTY, 0, 0, lease));
    if (next == null || next.lease() != lease) {
      return false;
    }
    remove(Kind.EXPIRED, next);
    return true;
  }

  private void remove(Kind kind, Entry entry) {
    entries = entries.without(entry);
    cache.remove(entry);
    cache.fitTo(entries.size());
    Named map = names.get(entry.map());
    if (--map.size == 0) {
      names.remove(map.name);
      common.takeHeap(-heapBytes(map));
    }
    unlist(entry);
    addChange(kind, entry, common.next(), Optional.empty());
  }

  private void addChange(Kind kind, Entry entry, long revision, Optional<Buffer> value) {
    Change change = new Change(kind, entry.map(), entry.key(), revision, value);
    history.add(change);
    common.observer().entryChanged(change.map(), change.key());
  }

  /** Adds an entry whose key is new. Returns it as it is kept. */
  Entry add(Entry given) {
    Named map = names.computeIfAbsent(given.map(), Named::new);
    if (map.size++ == 0) {
      common.takeHeap(heapBytes(map));
    }
    cache.fitTo(entries.size() + 1);
    return putCopy(map.name, given.keyBytes(), given);
  }

  /** Replaces an entry by another with the same key. Returns that as it is kept. */
  private Entry replace(Entry old, Entry given) {
    unlist(old);
    if (old.revision() <= sharedUpTo) {
      cache.remove(old);
      return putCopy(old.map(), old.keyBytes(), given);
    }
    old.overwrite(given.bytes(), given.revision(), given.expires(), given.lease());
    list(old);
    return old;
  }

  private Entry putCopy(String map, byte[] key, Entry given) {
    Entry entry = new Entry(map, key, given.bytes(), given.revision(), given.expires(), given.lease());
    entries = entries.with(entry);
    list(entry);
    return entry;
  }

  /** Adds an entry to the indexes and the counts. */
  private void list(Entry entry) {
    common.reserve(entry);
    if (entry.expires() > 0) {
      byExpiry.add(entry);
    }
    if (entry.lease() > 0) {
      byLease.add(entry);
    } else {
      unleasedBytes += entry.size();
    }
  }

  /** Takes an entry out of the indexes and the counts. */
  private void unlist(Entry entry) {
    common.free(entry);
    if (entry.expires() > 0) {
      byExpiry.remove(entry);
    }
    if (entry.lease() > 0) {
      byLease.remove(entry);
    } else {
      unleasedBytes -= entry.size();
    }
  }

  private static long heapBytes(Named map) {
    return MAP_BYTES + 2L * map.name.length();
  }
}
