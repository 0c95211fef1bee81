package io.rafty.vertx;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The state machines of one node, each with its own state: the application's, the key-value store and shared data, for
 * example. They share one log, leader and snapshot, so there is one order for the commands of all of them. {@link
 * RaftNode#machine} finds them by name; one of them may have no name.
 *
 * <p>All servers must have the same state machines. To add one to a running cluster, first deploy a version with it on
 * all servers, and only then use it, as with a new command. Keep a state machine that is no longer used, since
 * snapshots contain its state; it may refuse all commands.
 */
public final class StateMachines {

  /** The name of the state machine without a name. */
  public static final String UNNAMED = "";

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  private final SortedMap<String, StateMachine> byName;

  private StateMachines(SortedMap<String, StateMachine> byName) {
    this.byName = Collections.unmodifiableSortedMap(byName);
  }

  /** A single state machine, without a name. */
  public static StateMachines of(StateMachine machine) {
    return new StateMachines(new TreeMap<>(Map.of(UNNAMED, Objects.requireNonNull(machine, "machine"))));
  }

  /**
   * These state machines and another one.
   *
   * @param name 1 to 64 ASCII letters, digits and {@code . _ -}, beginning with a letter or digit
   * @throws IllegalArgumentException if the name is not valid, or is used already
   */
  public StateMachines with(String name, StateMachine machine) {
    if (byName.containsKey(name)) {
      throw new IllegalArgumentException("a state machine named '" + name + "' already exists");
    }
    SortedMap<String, StateMachine> more = new TreeMap<>(byName);
    more.put(checkName(name), Objects.requireNonNull(machine, "machine"));
    return new StateMachines(more);
  }

  /**
   * Checks the name of a state machine.
   *
   * @return the name
   * @throws IllegalArgumentException if the name is not valid
   */
  public static String checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("'" + name + "' is not a valid state machine name; allowed: 1 to 64 ASCII"
        + " letters, digits and . _ -, beginning with a letter or digit");
    }
    return name;
  }

  /** All state machines by name, in the order of their names. */
  public SortedMap<String, StateMachine> byName() {
    return byName;
  }
}
