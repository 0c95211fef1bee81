package io.rafty.vertx.testkit.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Virtual time: a queue of events, the seed that determines all random choices, and the story of the run. */
public final class World implements SimDisk.Scheduler {

  private static final int STORY_EVENTS = 4000;

  private record Event(long at, long number, Runnable work) implements Comparable<Event> {

    @Override
    public int compareTo(Event other) {
      return at == other.at ? Long.compare(number, other.number) : Long.compare(at, other.at);
    }
  }

  private final long seed;
  private final SplittableRandom random;
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final List<StoryEvent> story = new ArrayList<>();
  private long micros;
  private long count;
  private long digest;
  private boolean detailed;

  /** A world whose random choices the seed determines. */
  public World(long seed) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
  }

  /** The seed. */
  public long seed() {
    return seed;
  }

  /** A separate random generator for one concern, so that its draws do not change those of others. */
  public RandomGenerator split() {
    return random.split();
  }

  /**
   * A generator that depends only on the seed and the name of the concern, for use in the middle of a run: earlier
   * events do not change its draws. It shares no draws with that of another seed or concern.
   */
  public RandomGenerator.SplittableGenerator split(String concern) {
    long state = scrambled(seed);
    for (int i = 0; i < concern.length(); i++) {
      state = scrambled(state ^ concern.charAt(i));
    }
    return new SplittableRandom(state);
  }

  /** A generator's state is a counter, so states that are computed by sums and products give shifted draws. */
  private static long scrambled(long value) {
    return new SplittableRandom(value).nextLong();
  }

  /** Virtual time in microseconds. */
  public long micros() {
    return micros;
  }

  /** Virtual time in milliseconds. */
  public long millis() {
    return micros / 1000;
  }

  @Override
  public void after(long delayMicros, Runnable task) {
    events.add(new Event(micros + Math.max(0, delayMicros), count++, task));
  }

  /** Runs the next event, if there is one no later than {@code limitMicros}. */
  public boolean step(long limitMicros) {
    Event next = events.peek();
    if (next == null || next.at > limitMicros) {
      micros = Math.max(micros, Math.min(limitMicros, next == null ? limitMicros : next.at));
      return false;
    }
    events.remove();
    micros = next.at;
    mix(micros);
    mix(next.number);
    next.work.run();
    return true;
  }

  /** Adds a value to the digest, which must be the same in two runs of a seed. */
  public void mix(long value) {
    digest = (digest ^ value) * 0x9E3779B97F4A7C15L;
    digest ^= digest >>> 29;
  }

  /** A digest of all events, the same in two runs of a seed. */
  public long digest() {
    return digest;
  }

  /** Records every detail from now on, and keeps the whole story. Does not change the run. */
  public void tellEverything() {
    detailed = true;
  }

  /** True if the story records details: callers can save the time otherwise. */
  public boolean detailed() {
    return detailed;
  }

  /** Adds a line about no particular server to the story. */
  public void tell(String text) {
    tell(StoryEvent.Kind.NOTE, StoryEvent.Who.NOBODY, "", text);
  }

  /** Adds an event to the story. */
  public void tell(StoryEvent.Kind kind, StoryEvent.Who who, String other, String text) {
    mix(text.hashCode());
    add(new StoryEvent(micros, kind, who, other, text));
  }

  /** Adds a detail to the story, if it records them. Details are not part of the digest. */
  public void detail(StoryEvent.Kind kind, StoryEvent.Who who, String other, String text) {
    if (detailed) {
      add(new StoryEvent(micros, kind, who, other, text));
    }
  }

  private void add(StoryEvent event) {
    if (story.size() >= STORY_EVENTS && !detailed) {
      story.subList(0, STORY_EVENTS / 2).clear();
    }
    story.add(event);
  }

  /** The whole story, as far as it was kept. */
  public List<StoryEvent> story() {
    return List.copyOf(story);
  }
}
