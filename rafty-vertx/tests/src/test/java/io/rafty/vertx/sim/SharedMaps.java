package io.rafty.vertx.sim;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.shared.MapChange;
import io.rafty.vertx.shared.MapState;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.internal.state.SharedReference;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Clients that read, write and watch a map with all of its methods. */
final class SharedMaps {

  private static final String MAP = "map";
  private static final int KEYS = 4;

  /** A key whose values only {@code clear} removes. */
  private static final String LASTING = "k0";

  /** Clocks are read in whole milliseconds, which adds a rounding error at each change of leader. */
  private static final long ROUNDING = 10;

  /** When a value was written, and its time to live. */
  private record Life(long begin, long ttl) {
  }

  private final SharedReference reference;
  private final double drift;
  private final BooleanSupplier compared;
  private final SharedValues values = new SharedValues();
  private final Map<String, Life> lives = new HashMap<>();
  private final Map<String, String> lastSeen = new TreeMap<>();
  /** The latest revision returned so far: no later read may return an earlier one. */
  private long latest;

  SharedMaps(SharedReference reference, double drift, BooleanSupplier compared) {
    this.reference = reference;
    this.drift = drift;
    this.compared = compared;
  }

  void check() {
    values.check();
    values.checkLasting(LASTING);
  }

  void begin(SharedProcess process) {
    process.shared().map(MAP).onSuccess(map -> {
      Client client = new Client(process, map);
      process.loop(client::modify);
      process.loop(client::read);
      process.loop(client::watch);
    });
  }

  /** At the end, all entries with a time to live must have expired. */
  void checkLasting(Map<String, Buffer> entries) {
    entries.forEach((key, value) -> {
      if (lives.get(value.toString()).ttl > 0) {
        throw new Violation("time to live", key + " is still " + value);
      }
    });
  }

  private final class Client {

    private final SharedProcess process;
    private final RaftMap<String, Buffer> map;

    private Client(SharedProcess process, RaftMap<String, Buffer> map) {
      this.process = process;
      this.map = map;
    }

    private void modify() {
      String key = "k" + process.draw(KEYS);
      Optional<String> known = Optional.ofNullable(lastSeen.get(key));
      Future<?> done = switch (process.draw(10) + (key.equals(LASTING) ? 4 : 0)) {
        case 0 -> remove(key);
        case 1, 2 -> put(key, 1 + process.draw(3_000));
        case 3 -> known.<Future<?>>map(value -> removeIfPresent(key, value)).orElseGet(() -> remove(key));
        case 4, 13 -> process.draw(2) == 0 ? clear() : put(key, 0);
        case 5, 10, 12 -> putIfAbsent(key);
        case 6, 11 -> replace(key);
        case 7, 8 -> known.<Future<?>>map(value -> replaceIfPresent(key, value)).orElseGet(() -> put(key, 0));
        default -> put(key, 0);
      };
      done.onComplete(over -> process.loop(this::modify));
    }

    private Future<Void> clear() {
      LongConsumer end = values.clearBegun(LASTING, process.now());
      return checked("clear", map.clear(), cleared -> end.accept(process.now()));
    }

    private void read() {
      String key = "k" + process.draw(KEYS);
      long begin = process.now();
      checked("get", map.get(key), value -> found(key, value, begin)).onComplete(over -> process.loop(this::read));
    }

    /** Counts a successful operation, and checks its result. */
    private <T> Future<T> checked(String what, Future<T> asked, Consumer<T> check) {
      return asked.onSuccess(result -> {
        process.count("map: " + what);
        process.observe(() -> check.accept(result));
      });
    }

    private String write(String key, long ttl) {
      String value = process.unique();
      lives.put(value, new Life(process.now(), ttl));
      values.writeBegun(key, value, process.now());
      return value;
    }

    /** Executes a conditional write of a unique value, and records from the result whether the value was written. */
    private <T> Future<T> write(String what, String key, String value, Future<T> asked, Written<T> written) {
      return checked(what, asked, result -> {
        if (written.by(result)) {
          values.writeDone(key, value, process.now());
          lastSeen.put(key, value);
        } else {
          process.count("map: not done: " + what);
          values.writeRejected(key, value);
        }
      }).onFailure(failure -> {
        if (failure instanceof RejectedException) {
          process.observe(() -> values.writeRejected(key, value));
        }
      });
    }

    private Future<Void> put(String key, long ttl) {
      String value = write(key, ttl);
      Buffer bytes = Buffer.buffer(value);
      return write("put", key, value, ttl == 0 ? map.put(key, bytes) : map.put(key, bytes, ttl), done -> true);
    }

    private Future<Buffer> putIfAbsent(String key) {
      long begin = process.now();
      String value = write(key, 0);
      return write("putIfAbsent", key, value, map.putIfAbsent(key, Buffer.buffer(value)), before -> {
        found(key, before, begin);
        return before == null;
      });
    }

    private Future<Buffer> replace(String key) {
      long begin = process.now();
      long ttl = key.equals(LASTING) ? 0 : process.draw(2) * 1_000L;
      String value = write(key, ttl);
      Buffer bytes = Buffer.buffer(value);
      return write("replace", key, value, ttl == 0 ? map.replace(key, bytes) : map.replace(key, bytes, ttl), before -> {
        foundAndRemoved(key, before, begin);
        return before != null;
      });
    }

    private Future<Boolean> replaceIfPresent(String key, String known) {
      long begin = process.now();
      String value = write(key, 0);
      return write("replaceIfPresent", key, value, map.replaceIfPresent(key, Buffer.buffer(known),
        Buffer.buffer(value)), done -> compared(key, known, done, begin));
    }

    private Future<Boolean> removeIfPresent(String key, String known) {
      long begin = process.now();
      return checked("removeIfPresent", map.removeIfPresent(key, Buffer.buffer(known)), done ->
        compared(key, known, done, begin));
    }

    private boolean compared(String key, String known, boolean same, long begin) {
      if (same) {
        values.foundAndRemoved(key, known, begin, process.now());
      } else {
        values.foundOther(key, known, begin, process.now());
      }
      return same;
    }

    private Future<Buffer> remove(String key) {
      long begin = process.now();
      return checked("remove", map.remove(key), before -> foundAndRemoved(key, before, begin));
    }

    private void foundAndRemoved(String key, Buffer before, long begin) {
      if (before == null) {
        values.foundNothing(key, begin, process.now());
      } else {
        values.foundAndRemoved(key, before.toString(), begin, process.now());
      }
    }

    private void found(String key, Buffer value, long begin) {
      if (value == null) {
        values.foundNothing(key, begin, process.now());
      } else {
        values.found(key, value.toString(), begin, process.now());
        lastSeen.put(key, value.toString());
      }
    }

    /** Reads all entries, and checks each value and that no earlier reader saw a later revision. */
    private Future<MapState<String, Buffer>> state() {
      long begin = process.now();
      long before = latest;
      return checked("state", map.state(""), state -> {
        checkRevision(state.revision(), before);
        for (int i = 0; i < KEYS; i++) {
          found("k" + i, state.entries().get("k" + i), begin);
        }
        if (compared.getAsBoolean()) {
          reference.checkEntries(MAP, state.revision(), state.entries().keySet());
        }
      });
    }

    private void checkRevision(long revision, long before) {
      if (revision < before) {
        throw new Violation("linearizability", process.name() + " has read revision " + revision + " after " + before);
      }
      latest = Math.max(latest, revision);
    }

    /** Reads all entries, watches, and reads again: the watch must deliver exactly the changes in between. */
    private void watch() {
      state().onFailure(failure -> process.loop(this::watch)).onSuccess(state -> {
        Told told = new Told(process, state);
        Watch watch = map.watch("", state.revision(), change -> process.observe(() -> told.add(change)));
        process.afterUpTo(6_000, () -> stopWatch(told, watch));
      });
    }

    private void stopWatch(Told told, Watch watch) {
      state().onFailure(failure -> process.afterUpTo(600, () -> stopWatch(told, watch))).onSuccess(state ->
        awaitChanges(told, watch, state));
    }

    private void awaitChanges(Told told, Watch watch, MapState<String, Buffer> state) {
      if (watch.revision() < state.revision() && !watch.ended().isComplete()) {
        process.afterUpTo(100, () -> awaitChanges(told, watch, state));
        return;
      }
      process.observe(() -> told.check(watch.revision(), state));
      watch.close();
      process.loop(this::watch);
    }
  }

  /** Checks a result, and returns whether the value was written. */
  private interface Written<T> {

    boolean by(T answer);
  }

  /** The changes that a watch has delivered. */
  private final class Told {

    private final SharedProcess process;
    private final MapState<String, Buffer> from;
    private final List<MapChange<String, Buffer>> changes = new ArrayList<>();
    private final Map<String, Buffer> now;

    private Told(SharedProcess process, MapState<String, Buffer> from) {
      this.process = process;
      this.from = from;
      this.now = new TreeMap<>(from.entries());
    }

    private void add(MapChange<String, Buffer> change) {
      process.count("told: " + change.kind());
      changes.add(change);
      latest = Math.max(latest, change.revision());
      if (change.kind() == MapChange.Kind.EXPIRED) {
        checkExpiry(now.get(change.key()));
      }
      apply(now, change);
    }

    /** Fails if the value has expired too early by the clock of every possible leader. */
    private void checkExpiry(Buffer value) {
      Life life = Optional.ofNullable(value).map(Buffer::toString).map(lives::get).orElse(new Life(0, 0));
      long atLeast = (long) (life.ttl / (1 + drift)) - ROUNDING;
      if (life.ttl == 0 || process.now() - life.begin < atLeast * 1_000) {
        throw new Violation("time to live", value + " of " + life + " has expired at " + process.now());
      }
    }

    private void check(long revision, MapState<String, Buffer> state) {
      Map<String, Buffer> then = new TreeMap<>(from.entries());
      long last = from.revision();
      for (MapChange<String, Buffer> change : changes) {
        if (change.revision() <= last) {
          throw new Violation("watching", process.name() + " was notified of " + change + " after " + last);
        }
        last = change.revision();
        if (last <= state.revision()) {
          apply(then, change);
        }
      }
      if (revision >= state.revision() && !then.equals(state.entries())) {
        throw new Violation("watching", process.name() + " was notified of " + changes + " after " + from
          + ", but then read " + state);
      }
      if (compared.getAsBoolean()) {
        checkChanges(reference.changes(MAP, from.revision(), revision));
      }
      process.count("watches that told all");
    }

    private void checkChanges(List<String> expected) {
      List<String> told = changes.stream().map(change -> change.kind() + " " + change.key() + " "
        + change.revision()).toList();
      if (!told.equals(expected)) {
        throw new Violation("watching", process.name() + " was notified of " + told + " instead of " + expected);
      }
    }
  }

  private static void apply(Map<String, Buffer> entries, MapChange<String, Buffer> change) {
    change.value().ifPresentOrElse(value -> entries.put(change.key(), value), () -> entries.remove(change.key()));
  }
}
