package io.rafty.vertx.service;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.RandomHandler.Tree;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The application of {@link RandomFeatureMixTest}. Its handlers and migrations do the same to the state of a service
 * and to the ordinary collections of {@link DepotModel}.
 */
final class Depot {

  record Item(int code, int stamp, List<Integer> tags) {
  }

  /** The padding moves the end of a snapshot's first chunk. The bulk takes several entries to release. */
  record State(Cell<String> padding, NavigableMap<Integer, Item> items, Tree tree, NavigableMap<Integer, Integer> stock,
               List<String> notes, Cell<Integer> counter, Cell<List<Optional<List<Integer>>>> bulk,
               @Since(ARCHIVE_VERSION) List<Integer> archive) {

    static State empty() {
      return new State(Cell.of(""), new TreeMap<>(), RandomHandler.emptyModel(), new TreeMap<>(), new ArrayList<>(),
        Cell.of(0), Cell.of(List.of()), new ArrayList<>());
    }

    State copy() {
      NavigableMap<Integer, Item> copied = new TreeMap<>(items);
      copied.replaceAll((key, item) -> new Item(item.code, item.stamp, new ArrayList<>(item.tags)));
      return new State(Cell.of(padding.get()), copied, RandomHandler.copy(tree), new TreeMap<>(stock),
        new ArrayList<>(notes), Cell.of(counter.get()), Cell.of(bulk.get()), new ArrayList<>(archive));
    }

    /** Returns the content of an area, in a form that has {@code equals} and {@code hashCode}. */
    Object content(Area area) {
      return switch (area) {
        case PADDING -> padding.get();
        case ITEMS -> items;
        case TREE -> RandomHandler.describe(tree);
        case STOCK -> stock;
        case NOTES -> notes;
        case COUNTER -> counter.get();
        case BULK -> bulk.get();
        case ARCHIVE -> archive;
      };
    }
  }

  /** The fields of the state, which are the units of locks. */
  enum Area { PADDING, ITEMS, TREE, STOCK, NOTES, COUNTER, BULK, ARCHIVE }

  /** What an action does to the size of the state. */
  enum Growth { NONE, GROWS, NEVER_GROWS, UNKNOWN }

  enum Action {
    READ_ITEMS(Growth.NONE, Area.ITEMS), LOOK_UP(Growth.NONE, Area.ITEMS), READ_STOCK(Growth.NONE, Area.STOCK),
    READ_NOTES(Growth.NONE, Area.NOTES), READ_TREE(Growth.NONE, Area.TREE), ASK_BACKFILLS(Growth.NONE, Area.PADDING),
    READ_ARCHIVE(Growth.NONE, Area.ARCHIVE),
    // a query can use only the actions above
    NEW_ID(Growth.NONE), EMIT(Growth.NONE), SCHEDULE(Growth.UNKNOWN), CANCEL(Growth.NEVER_GROWS),
    PUT_ITEMS(Growth.UNKNOWN, Area.ITEMS), CHANGE_ITEM(Growth.UNKNOWN, Area.ITEMS),
    REMOVE_ITEMS(Growth.NEVER_GROWS, Area.ITEMS), OVERWRITE_ITEMS(Growth.UNKNOWN, Area.ITEMS),
    PUT_STOCK(Growth.UNKNOWN, Area.STOCK), REMOVE_STOCK(Growth.NEVER_GROWS, Area.STOCK),
    OVERWRITE_STOCK(Growth.UNKNOWN, Area.STOCK), ADD_NOTE(Growth.GROWS, Area.NOTES),
    REMOVE_NOTES(Growth.NEVER_GROWS, Area.NOTES), OVERWRITE_COUNTER(Growth.UNKNOWN, Area.COUNTER),
    CHANGE_TREE(Growth.UNKNOWN, Area.TREE), WORK_SLOWLY(Growth.NONE, Area.COUNTER),
    ARCHIVE(Growth.UNKNOWN, Area.ARCHIVE),
    // only the first writes of a handler are exempt from the limit of its memory, so these actions run alone
    PAD(Growth.UNKNOWN, Area.PADDING), PAD_TIMERS(Growth.UNKNOWN), SWAP_BULK(Growth.UNKNOWN, Area.BULK);

    final Growth growth;
    private final Area area;

    Action(Growth growth) {
      this(growth, null);
    }

    Action(Growth growth, Area area) {
      this.growth = growth;
      this.area = area;
    }
  }

  /** How a handler ends, after all its actions. */
  enum Ending { RETURN, REFUSE, THROW, EXCEED_MEMORY, EXCEED_TIME }

  /** A command. {@code timer} is the key under which it is scheduled, or empty. */
  record Work(String timer, long seed, List<Action> actions, Ending ending) implements Command<String> {

    Set<Area> areas() {
      Set<Area> areas = EnumSet.noneOf(Area.class);
      actions.stream().filter(action -> action.area != null).forEach(action -> areas.add(action.area));
      if (ending == Ending.EXCEED_MEMORY || ending == Ending.EXCEED_TIME) {
        areas.add(ending == Ending.EXCEED_MEMORY ? Area.NOTES : Area.COUNTER);
      }
      return areas;
    }
  }

  /** A query. */
  record Look(Work work) implements Query<String> {
  }

  /** The collection that a migration visits. {@code TAGS} are visited as the parts of the items. */
  enum Source {
    ITEMS(Area.ITEMS), STOCK(Area.STOCK), TAGS(Area.ITEMS), NOTES(Area.NOTES);

    final Area area;

    Source(Area area) {
      this.area = area;
    }
  }

  /** What a migration does for some of its elements. */
  enum Duty { REWRITE, EMIT, SCHEDULE, ADD_NOTE, COUNT, OVERWRITE, ARCHIVE }

  /** A migration or a backfill. */
  record Task(int version, boolean isBackfill, Source source, Set<Duty> duties) {
  }

  /** What a handler can do besides using the collections. */
  interface Context {

    long newId();

    void emit(String event);

    void schedule(long delayMillis, Work work);

    void cancel(String timer);

    /** The keys of the items that have this tag. */
    List<Integer> withTag(int tag);

    /** The versions of the backfills that this code has, and that have ended. */
    List<Integer> endedBackfills();

    /** Lets this share of the statement limit pass. */
    void spend(double share);
  }

  static final int ARCHIVE_VERSION = 2;
  static final String REFUSED = "REFUSED";
  static final int MAX_WRITE_BYTES = 64 << 10;
  /** The undo records of this many writes exceed {@link #MAX_WRITE_BYTES}. */
  private static final int MANY_WRITES = 1200;
  private static final int KEYS = 300;
  private static final int RANGE = 40;
  private static final int TAGS = 8;
  private static final int TIMERS = 8;
  /** A note is larger than a timer, so a timer that adds a note makes the state grow. */
  private static final int NOTE_CHARS = 700;
  private static final int BULK_ELEMENTS = 5000;
  /** This timer fills the first chunk of a snapshot, so that all other data is written after further commands. */
  private static final String LARGE_TIMER = "a".repeat(17_000);
  private static final List<Action> FREQUENT =
    List.of(Action.EMIT, Action.EMIT, Action.SCHEDULE, Action.SCHEDULE, Action.ADD_NOTE, Action.PUT_ITEMS);

  private final State state;
  private final Context context;
  private final RandomGenerator random;

  private Depot(State state, Context context, long seed) {
    this.state = state;
    this.context = context;
    this.random = new SplittableRandom(seed);
  }

  /** Draws a command, or the command of a timer. */
  static Work draw(RandomGenerator random, String timer) {
    if (random.nextInt(12) == 0) {
      Action large = Action.values()[random.nextInt(Action.PAD.ordinal(), Action.values().length)];
      return new Work(timer, random.nextLong(), List.of(large), Ending.RETURN);
    }
    List<Action> actions = Stream.generate(() -> random.nextInt(3) == 0 ? FREQUENT.get(random.nextInt(FREQUENT.size()))
      : Action.values()[random.nextInt(Action.PAD.ordinal())]).limit(random.nextInt(1, 5)).distinct().toList();
    // after timers have exceeded the time, their server refuses to run any timer of that type
    int endings = Ending.values().length - (timer.isEmpty() ? 0 : 1);
    Ending ending = random.nextInt(5) > 0 ? Ending.RETURN : Ending.values()[random.nextInt(1, endings)];
    return new Work(timer, random.nextLong(), actions, ending);
  }

  static Look drawQuery(RandomGenerator random) {
    Action read = Action.values()[random.nextInt(Action.NEW_ID.ordinal())];
    return new Look(new Work("", random.nextLong(), List.of(read), Ending.RETURN));
  }

  /** Runs the actions of a command or query, and returns what they have seen. */
  static String act(State state, Work work, Context context) {
    Depot depot = new Depot(state, context, work.seed);
    return work.actions.stream().map(action -> String.valueOf(depot.act(action))).toList().toString();
  }

  static void end(State state, Work work, Context context) {
    switch (work.ending) {
      case RETURN -> { }
      case REFUSE -> throw new CommandFailedException(409, REFUSED, "planned");
      case THROW -> throw new IllegalStateException("planned");
      case EXCEED_MEMORY -> IntStream.range(0, MANY_WRITES).forEach(each -> state.notes.add("flood"));
      case EXCEED_TIME -> new Depot(state, context, 0).spend(10);
    }
  }

  private Object act(Action action) {
    int key = random.nextInt(KEYS);
    return switch (action) {
      case READ_ITEMS, READ_STOCK, READ_NOTES, READ_TREE, READ_ARCHIVE -> state.content(action.area).hashCode();
      case LOOK_UP -> context.withTag(key % TAGS);
      case ASK_BACKFILLS -> state.padding.get().length() + " " + context.endedBackfills();
      case NEW_ID -> context.newId();
      default -> {
        change(action, key);
        yield "";
      }
    };
  }

  private void change(Action action, int key) {
    switch (action) {
      case EMIT -> IntStream.rangeClosed(0, key % 3).forEach(each -> context.emit("event " + random.nextInt()));
      case SCHEDULE -> schedule();
      case CANCEL -> context.cancel("t" + key % TIMERS);
      case PUT_ITEMS -> IntStream.range(key, key + RANGE).forEach(each -> state.items.put(each, item(each)));
      case CHANGE_ITEM -> Optional.ofNullable(state.items.floorEntry(key)).ifPresent(this::changeItem);
      case REMOVE_ITEMS -> remove(state.items, key);
      case OVERWRITE_ITEMS -> overwrite(state.items, key, each -> state.items.put(each, item(each)));
      case PUT_STOCK -> IntStream.range(key, key + RANGE).forEach(each -> state.stock.put(each, random.nextInt(100)));
      case REMOVE_STOCK -> remove(state.stock, key);
      case OVERWRITE_STOCK -> overwrite(state.stock, key, each -> state.stock.put(each, random.nextInt(100)));
      case ADD_NOTE -> state.notes.add(random.nextInt(state.notes.size() + 1), key + "n".repeat(NOTE_CHARS));
      case REMOVE_NOTES -> state.notes.subList(0, Math.min(RANGE, state.notes.size() * 2 / 3)).clear();
      case OVERWRITE_COUNTER -> overwriteCounter();
      case CHANGE_TREE -> changeTree();
      case WORK_SLOWLY -> spend(0.8);
      case ARCHIVE -> state.archive.add(key);
      case PAD -> state.padding.set("x".repeat(random.nextInt(34_000)));
      case PAD_TIMERS -> padTimers();
      case SWAP_BULK -> state.bulk.set(state.bulk.get().isEmpty() ? bulk(key) : List.of());
      default -> throw new IllegalArgumentException(action + " changes nothing");
    }
  }

  private void schedule() {
    context.schedule(random.nextInt(3) == 0 ? 0 : random.nextInt(1500), draw(random, "t" + random.nextInt(TIMERS)));
  }

  private void padTimers() {
    if (random.nextInt(3) == 0) {
      context.cancel(LARGE_TIMER);
    } else {
      context.schedule(Integer.MAX_VALUE, new Work(LARGE_TIMER, 0, List.of(), Ending.RETURN));
    }
  }

  private Item item(int code) {
    return new Item(code, random.nextInt(100), new ArrayList<>(List.of(random.nextInt(TAGS))));
  }

  /** Changes the tags in place, or gives the item the code that the next item may have. */
  private void changeItem(Map.Entry<Integer, Item> entry) {
    Item item = entry.getValue();
    switch (random.nextInt(4)) {
      case 0 -> state.items.put(entry.getKey(), new Item(item.code + 1, item.stamp, item.tags));
      case 1 -> item.tags.clear();
      default -> item.tags.add(random.nextInt(TAGS));
    }
  }

  private void remove(NavigableMap<Integer, ?> map, int key) {
    (random.nextInt(6) == 0 ? map : map.subMap(key, key + RANGE)).clear();
  }

  /** Writes a few keys so often that their undo records get merged, and removes them now and then. */
  private void overwrite(Map<Integer, ?> map, int first, IntConsumer put) {
    for (int i = 0; i < MANY_WRITES; i++) {
      put.accept(first + i % 3);
      if (random.nextInt(300) == 0) {
        map.remove(first + random.nextInt(3));
      }
    }
  }

  private void overwriteCounter() {
    IntStream.range(0, MANY_WRITES).forEach(each -> state.counter.update(count -> count + 1));
  }

  private void changeTree() {
    try {
      RandomHandler.run(state.tree, random.nextLong());
    } catch (RandomHandler.Abort ignored) {
      // the writes so far stay, because only the ending of a command decides whether it fails
    }
  }

  private void spend(double limits) {
    for (int round = 0; round < 50; round++) {
      context.spend(limits / 50);
      IntStream.range(0, 100).forEach(each -> state.counter.get());
    }
  }

  private static List<Optional<List<Integer>>> bulk(int key) {
    List<Optional<List<Integer>>> bulk = new ArrayList<>(Collections.nCopies(BULK_ELEMENTS, Optional.empty()));
    IntStream.of(key, BULK_ELEMENTS - 1 - key).forEach(at -> bulk.set(at, Optional.of(List.of(at))));
    return bulk;
  }

  /** Migrates one element, and returns the areas that it has written. A note or a tag has its hash as its key. */
  static Set<Area> migrate(State state, Task task, int key, Context context) {
    Depot depot = new Depot(state, context, 1000L * key + task.version);
    Set<Area> written = EnumSet.noneOf(Area.class);
    for (Duty duty : task.duties) {
      if (duty == Duty.REWRITE || depot.random.nextInt(duty == Duty.EMIT ? 4 : 16) == 0) {
        depot.perform(duty, task, key).ifPresent(written::add);
      }
    }
    return written;
  }

  private Optional<Area> perform(Duty duty, Task task, int key) {
    switch (duty) {
      case REWRITE -> rewrite(task, key);
      case EMIT -> context.emit("visited " + key);
      case SCHEDULE -> schedule();
      case ADD_NOTE -> state.notes.add("of " + key);
      case COUNT -> state.counter.update(count -> 31 * count + key);
      case OVERWRITE -> overwriteCounter();
      case ARCHIVE -> state.archive.add(key);
    }
    return switch (duty) {
      case REWRITE -> Optional.of(task.source.area);
      case ADD_NOTE -> Optional.of(Area.NOTES);
      case COUNT, OVERWRITE -> Optional.of(Area.COUNTER);
      case ARCHIVE -> Optional.of(Area.ARCHIVE);
      case EMIT, SCHEDULE -> Optional.empty();
    };
  }

  private void rewrite(Task task, int key) {
    if (random.nextInt(12) == 0) {
      (task.source == Source.ITEMS ? state.items : state.stock).remove(key);
    } else if (task.source == Source.STOCK) {
      state.stock.put(key, 31 * state.stock.get(key) + task.version);
    } else {
      Item item = state.items.get(key);
      item.tags.add(task.version % TAGS);
      state.items.put(key, new Item(item.code, 31 * item.stamp + task.version, item.tags));
    }
  }
}
