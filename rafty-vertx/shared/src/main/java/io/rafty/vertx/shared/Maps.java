package io.rafty.vertx.shared;

import io.rafty.vertx.shared.MapChange.Kind;
import io.rafty.vertx.shared.SharedReply.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The maps. An entry expires when its time to live is over, or its lease ends. */
final class Maps {

  private record EntryKey(long number, String map, String key) {

    private static final Comparator<EntryKey> ORDER = Comparator.comparingLong(EntryKey::number)
      .thenComparing(EntryKey::map).thenComparing(EntryKey::key);
  }

  private final CommonState common;
  private final History history = new History();
  private final TreeMap<String, TreeMap<String, Entry>> maps = new TreeMap<>();
  private final TreeSet<EntryKey> byExpiry = new TreeSet<>(EntryKey.ORDER);
  private final TreeSet<EntryKey> byLease = new TreeSet<>(EntryKey.ORDER);

  Maps(CommonState common) {
    this.common = common;
  }

  /** The topic of polls that wait for a change of this map. */
  static String topic(String map) {
    return "map " + map;
  }

  History history() {
    return history;
  }

  Map<String, TreeMap<String, Entry>> all() {
    return maps;
  }

  Map<String, Entry> map(String name) {
    TreeMap<String, Entry> entries = maps.get(name);
    return entries == null ? Map.of() : entries;
  }

  /** The entries of a map from a key on, in the order of their keys. */
  Map<String, Entry> from(String map, String key) {
    TreeMap<String, Entry> entries = maps.get(map);
    return entries == null ? Map.of() : entries.tailMap(key, true);
  }

  Optional<Entry> get(String map, String key) {
    return Optional.ofNullable(map(map).get(key));
  }

  SharedReply put(Command.Put put, Capacity capacity) {
    Optional<Entry> before = get(put.map(), put.key());
    if (!put.condition().holds(before)) {
      return refused(before);
    }
    long more = CommonState.size(put.key(), put.value().length())
      - before.map(entry -> CommonState.size(put.key(), entry.value().length())).orElse(0L);
    Optional<SharedReply> full = common.refusal(capacity, before.isPresent() ? 0 : 1, more);
    if (full.isPresent()) {
      return full.get();
    }
    before.ifPresent(entry -> delete(put.map(), put.key(), entry));
    long expires = put.ttl() == 0 ? 0 : common.time() + put.ttl();
    Entry entry = new Entry(put.value(), common.next(), expires, put.lease());
    add(put.map(), put.key(), entry);
    addChange(Kind.PUT, put.map(), put.key(), entry.revision(), Optional.of(entry));
    return new SharedReply(Status.OK, entry.revision(), before.map(Entry::value), List.of());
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
    before.ifPresent(entry -> remove(Kind.REMOVED, remove.map(), remove.key(), entry));
    return new SharedReply(Status.OK, common.revision(), before.map(Entry::value), List.of());
  }

  SharedReply clear(String map) {
    for (Map.Entry<String, Entry> each : new ArrayList<>(map(map).entrySet())) {
      remove(Kind.REMOVED, map, each.getKey(), each.getValue());
    }
    return SharedReply.of(Status.OK, common.revision());
  }

  /** When the next entry expires; empty if none does. */
  Optional<Long> nextExpiry() {
    return byExpiry.isEmpty() ? Optional.empty() : Optional.of(byExpiry.first().number());
  }

  /** Removes the entries whose time to live is over. */
  void expire() {
    while (!byExpiry.isEmpty() && byExpiry.first().number() <= common.time()) {
      expire(byExpiry.first());
    }
  }

  /** Removes the entries of a lease that has ended. */
  void ended(long lease) {
    EntryKey first = new EntryKey(lease, "", "");
    for (EntryKey next = byLease.ceiling(first); next != null && next.number() == lease;
         next = byLease.ceiling(first)) {
      expire(next);
    }
  }

  private void expire(EntryKey place) {
    remove(Kind.EXPIRED, place.map(), place.key(), map(place.map()).get(place.key()));
  }

  private void remove(Kind kind, String map, String key, Entry entry) {
    delete(map, key, entry);
    addChange(kind, map, key, common.next(), Optional.empty());
  }

  private void addChange(Kind kind, String map, String key, long revision, Optional<Entry> entry) {
    history.add(new Change(kind, map, key, revision, entry.map(Entry::value)));
    common.touch(topic(map));
  }

  /** Adds an entry whose key is not in the map yet. */
  void add(String map, String key, Entry entry) {
    maps.computeIfAbsent(map, name -> new TreeMap<>()).put(key, entry);
    common.reserve(CommonState.size(key, entry.value().length()));
    if (entry.expires() > 0) {
      byExpiry.add(new EntryKey(entry.expires(), map, key));
    }
    if (entry.lease() > 0) {
      byLease.add(new EntryKey(entry.lease(), map, key));
    }
  }

  private void delete(String map, String key, Entry entry) {
    TreeMap<String, Entry> entries = maps.get(map);
    entries.remove(key);
    if (entries.isEmpty()) {
      maps.remove(map);
    }
    common.free(CommonState.size(key, entry.value().length()));
    byExpiry.remove(new EntryKey(entry.expires(), map, key));
    byLease.remove(new EntryKey(entry.lease(), map, key));
  }
}
