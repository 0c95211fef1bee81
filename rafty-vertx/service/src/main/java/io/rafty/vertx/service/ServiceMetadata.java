package io.rafty.vertx.service;

import com.fasterxml.jackson.core.JsonGenerator;
import io.rafty.vertx.ChangePage;
import io.rafty.vertx.internal.memory.ObjectSizes;
import io.rafty.vertx.service.internal.json.Schema;
import io.rafty.vertx.service.internal.json.SnapshotLayout;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.state.FrozenMapReader;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data that a service replicates besides the application's state: the version, the scheduled commands, the latest
 * events, and the positions of consumers and migrations. It is the first value of each snapshot, so its field names are
 * part of the snapshot format.
 */
final class ServiceMetadata {

  static final TypeSerializer SERIALIZER = ServiceTypeMetadata.ofLibrary(ServiceMetadata.class);

  /** The approximate heap that an event takes besides its text. */
  private static final long EVENT_OVERHEAD_BYTES = 100;
  /**
   * The heap of one event's slots in the arrays of {@link RetainedEventBuffer}. It is doubled to allow for unused
   * slots.
   */
  private static final long EVENT_SLOT_BYTES = 2L * (ObjectSizes.REFERENCE + 2 * Integer.BYTES);
  /** The heap of a timer besides its texts: a record and a tree entry, both in {@link #timers} and in the queue. */
  private static final long TIMER_OVERHEAD_BYTES = ObjectSizes.object(2, 8) + ObjectSizes.object(1, 8)
    + 2 * ObjectSizes.object(5, 1);
  private static final int PAGE_BYTES = 64 << 10;

  /** A scheduled command. It has a mark if its handler has failed. */
  record Timer(long due, String command, Optional<TimerFailure> mark) {

    Timer marked(TimerFailure failure) {
      return new Timer(due, command, Optional.of(failure));
    }
  }

  /** The cluster that emitted the events up to {@code lastEvent}, starting after the events of the previous origin. */
  record Origin(String cluster, long lastEvent) {
  }

  private int format = SnapshotLayout.REPLAYING.format();
  private int version;
  private long time;
  private long lastId;
  private long lastChange;
  /**
   * A hash of all events since the current version was reached. Hashing only the retained events would not work,
   * because their number depends on a setting.
   */
  private long changeHash;
  // the following fields are not final, because a restore sets them by reflection
  private NavigableMap<String, Timer> timers = new TreeMap<>();
  /** The events in a snapshot of {@code Service.of}. The map is empty except while such a snapshot is read. */
  private NavigableMap<Long, String> changes = new TreeMap<>();
  // The schema and the origins are left out of a snapshot if both are empty.
  @Since(1)
  private Optional<Schema> schema = Optional.empty();
  @Since(1)
  private List<Origin> origins = List.of();
  /**
   * The versions of the backfills that were recorded with the schema, and so were in the code of all members. The field
   * is left out of a snapshot if it is empty.
   */
  @Since(2)
  private List<Integer> backfills = List.of();
  /**
   * The backfills that were added to the code of a version that had been reached before. They must not begin, because
   * the code without them may still lead. The field is left out of a snapshot if it is empty.
   */
  @Since(3)
  private List<Integer> lateBackfills = List.of();
  /** The facts that were recorded with the schema. */
  @Since(4)
  private Optional<SchemaFacts> facts = Optional.empty();
  /** Each migration and backfill that was in the code of all members when its version was reached. */
  @Since(4)
  private List<MigrationFacts> pastMigrations = List.of();
  /** Present after a restore or a recovery. */
  @Since(5)
  private Optional<RaisedNumbers> raised = Optional.empty();
  /** The latest events; the last has the number {@link #lastChange}. */
  private final transient RetainedEventBuffer events = new RetainedEventBuffer();
  private final transient TimerQueue queue = new TimerQueue();
  private transient BackgroundProgress positions = BackgroundProgress.NONE;
  /** The total {@link #weight} of the events that at least one consumer has not handled. */
  private transient long backlogBytes;
  private transient long changeBytes;
  /**
   * The estimated heap of the unhandled events. The next field has the same estimate for all retained events. An event
   * with characters outside Latin-1 takes about twice its {@link #weight}.
   */
  private transient long backlogHeapBytes;
  private transient long eventHeapBytes;
  private transient long timerHash;
  private transient long timerBytes;
  private transient int markedTimers;
  private transient Optional<Frozen> frozen = Optional.empty();
  private transient boolean omitsHandledEvents;
  /** True until a command stores something. Such a service has nothing to migrate. */
  private transient boolean isUnused;
  /** Each call of {@link #eraseOldEvents} begins a round. What the previous round has found should be gone by now. */
  private transient ErasureRound previousRound = ErasureRound.NONE;
  private transient ErasureRound currentRound = ErasureRound.NONE;

  /** The metadata as it was when a snapshot began; {@code numbers} has neither timers nor events. */
  record Frozen(ServiceMetadata numbers, FrozenMapReader<String, Timer> timers,
                RetainedEventBuffer events) {
  }

  /** Writes the first value of a snapshot. */
  void write(JsonGenerator out) throws IOException {
    SERIALIZER.write(out, this, new TypeSerializer.Rules(newestUsedField(), TypeSerializer.Use.OUTPUT));
  }

  private int newestUsedField() {
    if (raised.isPresent()) {
      return 5;
    } else if (facts.isPresent() || !pastMigrations.isEmpty()) {
      return 4;
    } else if (!backfills.isEmpty()) {
      return lateBackfills.isEmpty() ? 2 : 3;
    }
    return schema.isEmpty() && origins.isEmpty() ? 0 : 1;
  }

  /**
   * Freezes the metadata for a snapshot. {@code cluster} is the current cluster id, or empty if that is unknown. Only
   * the references to the events are copied.
   */
  Frozen freeze(String cluster) {
    ServiceMetadata numbers = new ServiceMetadata();
    numbers.format = (raised.isPresent() ? SnapshotLayout.WITH_RAISED_NUMBERS
      : markedTimers > 0 ? SnapshotLayout.WITH_FAILED_TIMERS
      : positions.isBackfilling() ? SnapshotLayout.WITH_BACKFILL : SnapshotLayout.WITH_POSITIONS).format();
    numbers.version = version;
    numbers.time = time;
    numbers.lastId = lastId;
    numbers.lastChange = lastChange;
    numbers.raised = raised;
    numbers.changeHash = changeHash;
    numbers.positions = positions;
    numbers.schema = schema;
    numbers.backfills = backfills;
    numbers.lateBackfills = lateBackfills;
    numbers.facts = facts;
    numbers.pastMigrations = pastMigrations;
    numbers.origins = Stream.concat(origins.stream().filter(origin -> !origin.cluster.equals(cluster)),
        Stream.of(new Origin(cluster, lastChange)))
      .filter(origin -> !origin.cluster.isEmpty() && origin.lastEvent > consumedByAll()).toList();
    RetainedEventBuffer saved = events.copy();
    for (int i = omittedEvents(); i > 0; i--) {
      saved.removeOldest();
    }
    frozen = Optional.of(new Frozen(numbers, new FrozenMapReader<>(timers), saved));
    return frozen.get();
  }

  /** Returns how many of the oldest events a snapshot leaves out. */
  private int omittedEvents() {
    return omitsHandledEvents ? Math.toIntExact(Math.max(0, consumedByAll() - firstKept() + 1)) : 0;
  }

  /** Called when a snapshot has ended, so that old timers are no longer saved for it. */
  void release(Frozen ended) {
    frozen = frozen.filter(current -> !current.equals(ended));
  }

  /** Adds the next event of a snapshot. The events of a snapshot are consecutive, and end with the latest event. */
  void load(String event) {
    int heapSize = heapSize(event);
    events.add(event, heapSize);
    changeBytes += weight(event);
    eventHeapBytes += heapSize;
  }

  /** Rebuilds the timer queue, the event buffer and their counters, which a snapshot does not contain. */
  ServiceMetadata restored() {
    timers.forEach((key, timer) -> {
      queue.add(new TimerQueue.Due(timer.due, key), timer.mark, false);
      count(key, timer, 1);
    });
    changes.values().forEach(this::load);
    changes.clear();
    return this;
  }

  Optional<Schema> schema() {
    return schema;
  }

  /** Records a schema. If the same log entry also reaches a version, the caller sets that version afterwards. */
  void schema(SchemaRecord recorded) {
    lateBackfills = recorded.schema().version() > version ? List.of() : recorded.backfills().stream()
      .filter(each -> !positions.migrated().contains(each))
      .filter(each -> !backfills.contains(each) || lateBackfills.contains(each)).toList();
    schema = Optional.of(recorded.schema());
    backfills = recorded.backfills();
    facts = recorded.facts();
    pastMigrations = Stream.concat(pastMigrations.stream(), recorded.pastMigrations().stream()).distinct().toList();
    rememberMigrations();
  }

  /** Remembers the migrations of the recorded schema for good, once no rollback can remove them. */
  private void rememberMigrations() {
    if (facts.isPresent() && schema.orElseThrow().version() <= version) {
      pastMigrations = Stream.concat(pastMigrations.stream(), facts.get().migrations().stream()
        .filter(each -> !lateBackfills.contains(each.version()))).distinct().toList();
    }
  }

  /**
   * Called when the code may have changed without a new record. That code may also lack an unfinished migration, so
   * only the finished migrations are kept.
   */
  void forgetFacts() {
    facts = Optional.empty();
    pastMigrations = pastMigrations.stream().filter(past -> positions.migrated().contains(past.version())).toList();
  }

  boolean isUnused() {
    return isUnused;
  }

  void unused(boolean unused) {
    isUnused = unused;
  }

  Optional<SchemaFacts> facts() {
    return facts;
  }

  List<MigrationFacts> pastMigrations() {
    return pastMigrations;
  }

  /** The versions of the backfills that were recorded with the schema. */
  List<Integer> backfills() {
    return backfills;
  }

  /**
   * True if all members have the backfill of this version, and cannot be rolled back to code that lacks the backfill.
   */
  boolean mayBegin(int backfill) {
    return backfills.contains(backfill) && !lateBackfills.contains(backfill)
      && schema.filter(recorded -> recorded.version() <= version).isPresent();
  }

  /** The cluster in which an event was emitted, if the restored snapshot has that event and a consumer needs it. */
  Optional<String> originOf(long event) {
    return origins.stream().filter(origin -> event <= origin.lastEvent).map(Origin::cluster).findFirst();
  }

  /** The last event that has the same {@linkplain #originOf origin} as this event. */
  long lastOfSameOrigin(long event) {
    return origins.stream().mapToLong(Origin::lastEvent).filter(last -> event <= last).findFirst().orElse(lastChange);
  }

  int format() {
    return format;
  }

  /** The rules for writing and reading the application's state in the version that all members have reached. */
  TypeSerializer.Rules stateRules() {
    return new TypeSerializer.Rules(version, TypeSerializer.Use.STATE);
  }

  int version() {
    return version;
  }

  void version(int reached) {
    // restart the hash, because earlier versions may have encoded the same event differently
    changeHash = reached == version ? changeHash : 0;
    version = reached;
    rememberMigrations();
  }

  long newId() {
    lastId = idsContinueAfter() + 1;
    return lastId;
  }

  long idsContinueAfter() {
    return Math.max(lastId, raised().idFloor());
  }

  /** Applies the entry of a restore or a recovery. */
  void raiseNumbers(long floor, long idFloor) {
    raised = Optional.of(raised().raise(lastId, lastChange, floor, idFloor));
  }

  private RaisedNumbers raised() {
    return raised.orElse(RaisedNumbers.NONE);
  }

  /** The last id that a command has taken or set. A restore does not change it, so an unused service stays unused. */
  long lastId() {
    return lastId;
  }

  /** Sets the last id and the time, either to the values of an entry, or back to their values before a transaction. */
  void reset(long id, long clusterMillis) {
    lastId = id;
    time = clusterMillis;
  }

  /**
   * Returns a hash of the ids, timers, events and positions. The JSON of the events is included only if
   * {@code withTexts} is true.
   */
  long digest(boolean withTexts) {
    long numbers = mix(mix(0, idsContinueAfter()), raised().position(lastChange + 1) - 1);
    return mix(mix(numbers, timerHash), withTexts ? changeHash : 0) + positions.digest();
  }

  private static long mix(long hash, long value) {
    long mixed = (hash + value + 1) * 0x9E3779B97F4A7C15L;
    return mixed ^ (mixed >>> 32);
  }

  long time() {
    return time;
  }

  void advance(long clusterMillis) {
    time = Math.max(time, clusterMillis);
  }

  void schedule(String key, Timer timer) {
    cancel(key);
    storeTimer(key, timer);
    queue.add(new TimerQueue.Due(timer.due, key), timer.mark, false);
  }

  /** Sets or removes a timer without changing the queue, and returns the timer that had the key. */
  @Nullable Timer storeTimer(String key, @Nullable Timer timer) {
    if (frozen.isPresent()) {
      frozen.get().timers.beforeWrite(timers, key);
    }
    Timer old = timer == null ? timers.remove(key) : timers.put(key, timer);
    count(key, old, -1);
    count(key, timer, 1);
    return old;
  }

  private void count(String key, @Nullable Timer timer, int sign) {
    if (timer != null) {
      timerHash += sign * hash(key, timer);
      timerBytes += sign * heapBytes(key, timer.command);
      markedTimers += timer.mark.isPresent() ? sign : 0;
    }
  }

  private static long hash(String key, Timer timer) {
    long hash = mix(mix(0, timer.due), key.hashCode());
    return timer.mark.isEmpty() ? hash : mix(hash, timer.mark.get().name().hashCode());
  }

  /** An estimate of the heap that a timer takes. */
  static long heapBytes(String key, String command) {
    return TIMER_OVERHEAD_BYTES + ObjectSizes.string(key) + ObjectSizes.string(command);
  }

  /** An estimate of the heap that all timers take. */
  long timerBytes() {
    return timerBytes;
  }

  Optional<Timer> cancel(String key) {
    Optional<Timer> timer = Optional.ofNullable(storeTimer(key, null));
    timer.ifPresent(known -> queue.remove(new TimerQueue.Due(known.due, key)));
    return timer;
  }

  Optional<Timer> timer(String key) {
    return Optional.ofNullable(timers.get(key));
  }

  /** Returns the first timer after the given key, or the very first timer if the key is null. */
  Optional<Map.Entry<String, Timer>> timerAfter(@Nullable String key) {
    return Optional.ofNullable(key == null ? timers.firstEntry() : timers.higherEntry(key));
  }

  TimerQueue timerQueue() {
    return queue;
  }

  /** Called when a reason to postpone timers has ended. */
  void resumeTimers() {
    queue.resume(time);
  }

  /** Called when a version is reached or a migration has ended. Either may be what fixes the handler of a timer. */
  void retryTimers() {
    resumeTimers();
    queue.retryFailed(TimerFailure.EXCEPTION, time);
  }

  BackgroundProgress positions() {
    return positions;
  }

  /** Sets the positions, and drops the old events that no consumer needs any more. */
  void positions(BackgroundProgress next, long keptBytes) {
    long before = consumedByAll();
    positions = next;
    long after = consumedByAll();
    long last = Math.min(lastChange, Math.max(before, after));
    for (long number = Math.max(firstKept(), Math.min(before, after) + 1); number <= last; number++) {
      countInBacklog(number, after < before ? 1 : -1);
    }
    if (after > before) {
      dropOldEvents(keptBytes, Long.MAX_VALUE);
    }
  }

  private void countInBacklog(long number, int sign) {
    backlogBytes += sign * weight(event(number));
    backlogHeapBytes += (long) sign * events.heapSize(Math.toIntExact(number - firstKept()));
  }

  long consumedByAll() {
    return positions.consumers().isEmpty() ? lastChange : Collections.min(positions.consumers().values());
  }

  long backlogBytes() {
    return backlogBytes;
  }

  long backlogHeapBytes() {
    return backlogHeapBytes;
  }

  long eventHeapBytes() {
    return eventHeapBytes;
  }

  /** Returns the JSON of an event, which must still be retained. */
  String event(long number) {
    return events.get(Math.toIntExact(number - firstKept()));
  }

  private long firstKept() {
    return lastChange - events.size() + 1;
  }

  long lastChange() {
    return lastChange;
  }

  /** The number that readers know the latest event by. */
  long lastPosition() {
    return raised().position(lastChange);
  }

  void emit(String event, long keptBytes) {
    lastChange++;
    load(event);
    changeHash = mix(changeHash, event.hashCode());
    if (!positions.consumers().isEmpty()) {
      countInBacklog(lastChange, 1);
    }
    dropOldEvents(keptBytes, Long.MAX_VALUE);
  }

  /**
   * Drops the oldest events while either limit is exceeded. The latest event, and the events that a consumer still
   * needs, are always kept.
   */
  void dropOldEvents(long keptBytes, long keptHeapBytes) {
    long consumed = consumedByAll();
    while ((changeBytes > keptBytes || eventHeapBytes > keptHeapBytes) && events.size() > 1
      && firstKept() <= consumed) {
      dropOldestEvent();
    }
  }

  /**
   * Drops the handled events that already existed at the previous call, even the latest event. From the first call on,
   * snapshots contain only the events that a consumer needs.
   */
  void eraseOldEvents() {
    omitsHandledEvents = true;
    previousRound = currentRound;
    currentRound = ErasureRound.begin(this);
    long last = Math.min(previousRound.lastEvent(), consumedByAll());
    while (events.size() > 0 && firstKept() <= last) {
      dropOldestEvent();
    }
  }

  Optional<String> whyErasureIsDelayed(String service) {
    return previousRound.remains(service, this);
  }

  private void dropOldestEvent() {
    changeBytes -= EVENT_OVERHEAD_BYTES + events.oldestLength();
    eventHeapBytes -= events.heapSize(0);
    events.removeOldest();
  }

  /** An estimate of the heap that an event takes. */
  static int heapSize(String event) {
    return (int) Math.min(Integer.MAX_VALUE, Math.max(weight(event), ObjectSizes.string(event) + EVENT_SLOT_BYTES));
  }

  static long weight(String event) {
    return EVENT_OVERHEAD_BYTES + event.length();
  }

  /** The events after a reader's position. A page ends where the positions jump. */
  ChangePage after(long position) {
    long first = Math.max(firstKept(), Math.min(raised().eventUpTo(position), lastChange) + 1);
    long offset = raised().position(first) - first;
    List<Buffer> page = new ArrayList<>();
    long bytes = 0;
    for (long at = first; at <= lastChange && bytes < PAGE_BYTES && raised().position(at) == at + offset; at++) {
      String event = event(at);
      bytes += weight(event);
      page.add(Buffer.buffer(event));
    }
    return new ChangePage(first + offset, page, lastPosition(), raised().position(first - 1));
  }
}
