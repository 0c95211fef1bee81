package io.rafty.vertx.explore;

import io.vertx.core.buffer.Buffer;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A 64-bit hash of a state: two states with the same hash count as one. It reads all fields by reflection, so new
 * fields of the protocol are included. It leaves out the following, which hides nothing unsafe:
 *
 * <ul>
 * <li><b>Absolute times.</b> A time counts as its distance from now, in longest election timeouts. A shorter time
 * decides nothing here, since every server may time out at any moment, see {@link Shapes#options}; only whether a
 * learner gets its vote with this heartbeat or the next one.
 * <li><b>A server's own lateness, and its count of failed elections</b>, which only prolong its waits.
 * <li><b>Numbers of writes</b>, except their distance: only the order of writes matters.
 * <li><b>The order of answers that wait for the same write</b>: they are sent together, into a network without order.
 * <li><b>Which entries are in memory</b>: the others are read from the disk at once, and the whole log is included.
 * <li><b>The pace of commits</b>: no scope has enough of them to delay a notice to the followers.
 * <li><b>The measured speed of links</b>: no scope fills a window, or drops only large messages. It also decides which
 * previous entry a heartbeat names, and whether a failure is ignored as outdated, which is the same as a lost answer.
 * <li><b>Parsed entries and the rest of the member manager</b>, which only save work.
 * <li><b>What only matters when servers come and go</b>: no scope sets maxVoters,
 * leaves, or has a new id at an old address.
 * <li><b>Options, priorities, notes for people, and random generators</b>, which are always the same or have no effect.
 * </ul>
 */
final class Fingerprint {

  /** Clocks begin here: larger numbers are times, smaller ones are not. */
  static final long EPOCH = 1L << 60;

  private static final Set<String> LEFT_OUT = Set.of("RaftOptions", "LogTail", "Preference", "JoinClient.note",
    "Writes.startedAt", "CommitNotice", "Membership.readInTurn", "Progress.levelAt", "Progress.added",
    "Progress.failing", "Followers.slowestLearner", "Leaving",
    "Progress.receivedIndex", "Progress.waitingSince", "MemberManager.restingIn",
    "MemberManager.restingPriority", "FlowControlWindow", "Sent.flight", "Lateness", "ElectionTimer.waitBegan",
    "ElectionTimer.elections", "ElectionTimer.electionTerm", "ElectionTimer.electing");
  private static final Set<String> COUNTS = Set.of("started", "finished", "write");
  private static final String UNORDERED = "gated";
  private static final int LONG_AGO = -4;

  private static final ClassValue<Field[]> FIELDS = new ClassValue<>() {
    @Override
    protected Field[] computeValue(Class<?> type) {
      Field[] fields = Stream.of(type.getDeclaredFields()).filter(field -> !Modifier.isStatic(field.getModifiers()))
        .filter(field -> !LEFT_OUT.contains(field.getType().getSimpleName()))
        .filter(field -> !LEFT_OUT.contains(type.getSimpleName() + "." + field.getName())).toArray(Field[]::new);
      AccessibleObject.setAccessible(fields, true);
      return fields;
    }
  };

  private final Map<Object, Integer> met = new IdentityHashMap<>();
  private final long now;
  private long writes;
  private long hash;

  private Fingerprint(long now) {
    this.now = now;
  }

  /** The hash of some objects at a time. */
  static long of(long now, Object... things) {
    Fingerprint print = new Fingerprint(now);
    for (Object thing : things) {
      print.add(thing);
    }
    return print.hash;
  }

  /** The hash of objects that contain no times, as a positive number below {@link #EPOCH}. */
  static long number(Object... things) {
    return of(EPOCH, things) >>> 5;
  }

  /** Spreads the bits of a number (the finalizer of SplitMix64). */
  static long mix(long value) {
    long mixed = value + 0x9e3779b97f4a7c15L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }

  private void add(long value) {
    hash = mix(hash ^ value);
  }

  private void add(Object thing) {
    if (thing instanceof Long number) {
      add(Math.abs(number) < EPOCH ? number : timeouts(number - now));
    } else if (thing instanceof Number number) {
      add(number.longValue());
    } else if (thing instanceof String || thing instanceof Boolean || thing instanceof Enum<?>) {
      text(thing.toString());
    } else if (thing instanceof Buffer buffer) {
      bytes(buffer.getBytes());
    } else if (thing instanceof Optional<?> optional) {
      add(optional.isPresent() ? 1 : 0);
      optional.ifPresent(this::add);
    } else if (thing instanceof Map<?, ?> map) {
      add(map.size());
      map.forEach((key, value) -> {
        add(key);
        add(value);
      });
    } else if (thing instanceof Collection<?> collection) {
      add(collection.size());
      collection.forEach(this::add);
    } else if (thing != null && thing.getClass().getName().startsWith("io.rafty") && !thing.getClass().isHidden()) {
      fields(thing);
    }
  }

  private static long timeouts(long distance) {
    return EPOCH + Math.max(LONG_AGO, Math.floorDiv(distance + Shapes.ELECTION_TIMEOUT / 2, Shapes.ELECTION_TIMEOUT));
  }

  private void text(String text) {
    long sum = text.length();
    for (int i = 0; i < text.length(); i++) {
      sum = sum * 0x100000001b3L + text.charAt(i);
    }
    add(sum);
  }

  private void bytes(byte[] bytes) {
    long sum = bytes.length;
    for (byte each : bytes) {
      sum = sum * 0x100000001b3L + each;
    }
    add(sum);
  }

  private void fields(Object thing) {
    if (!thing.getClass().isRecord()) {
      Integer before = met.putIfAbsent(thing, met.size());
      if (before != null) {
        add(before);
        return;
      }
    }
    Field[] fields = FIELDS.get(thing.getClass());
    for (Field field : fields) {
      if (field.getName().equals("finished")) {
        writes = (Long) value(field, thing);
      }
    }
    for (Field field : fields) {
      Object value = value(field, thing);
      if (field.getName().equals(UNORDERED)) {
        unordered((Collection<?>) value);
      } else {
        add(COUNTS.contains(field.getName()) ? (Long) value - writes : value);
      }
    }
  }

  private void unordered(Collection<?> things) {
    long before = hash;
    long sum = 0;
    for (Object thing : things) {
      hash = 0;
      add(thing);
      sum += hash;
    }
    hash = before;
    add(sum);
  }

  private static Object value(Field field, Object of) {
    try {
      return field.get(of);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
