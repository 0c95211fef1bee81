package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.machine.SlowSyncs;
import java.util.List;
import java.util.Locale;

/** The names under which a comparison keeps its results. They are also the labels in the raw tables. */
public final class Names {

  public static final String COLD = ", cold";
  public static final String WARMING = ", warming up";
  public static final String DETECTED = ", after detection";

  /** The total rate of the independent callers, who do not wait for each other. */
  public static final int INDEPENDENT_PER_SECOND = 5_000;
  public static final int ROUND_TRIP_MILLIS = 5;
  public static final int LARGE_DOCUMENT_BYTES = 1_000_000;

  /** The multiples of its capacity that a cluster is offered. */
  public static final List<Integer> OVERLOADS = List.of(1, 2, 10);

  /** The loads that {@link #callers(String, int)} and {@link #independent} complete. */
  public static final String DURABLE = "durable";
  public static final String SLOW_SYNCS = "syncs " + SlowSyncs.DELAY_MILLIS + " ms slower (simulated)";
  public static final String DISTANT = "round trips of " + ROUND_TRIP_MILLIS + " ms (simulated)";
  public static final String SHOP = "shop service";
  public static final String TRANSFERS = "transfers among 100,000 accounts";
  public static final String ALL_SERVERS = "commands on all servers";
  public static final String READS_ON_ALL_SERVERS = "reads on all servers";
  public static final String READS_ON_THE_LEADER = "reads on the leader";

  /** The numbers of callers of {@link #TRANSFERS} and of {@link #LOADS_OF_ALL_SERVERS}. */
  public static final List<Integer> FEW_TO_MANY_CALLERS = List.of(1, 64, 1_024);

  static final List<String> LOADS_OF_ALL_SERVERS = List.of(ALL_SERVERS, READS_ON_ALL_SERVERS, READS_ON_THE_LEADER);

  /** Goes with every figure for the reads of jgroups-raft. */
  public static final String WEAKER_READS = "The reads of jgroups-raft promise less. When no command is in the same"
    + " batch, its leader responds without waiting for a majority, so a leader that was replaced can return old data."
    + " Its only linearizable read is a command.";

  public static final String TUNED_COLD = "durable, 1,024 callers" + COLD + ", with `" + Subject.COLD_OPTION + "`";
  public static final String START = "start of three processes to the first write";
  public static final String STEADY = "2,000 puts per second from the first write on";
  public static final String CLIENT = "own client, 256 callers";
  public static final String IDLE = "three idle servers";
  public static final String AT_REST = "the largest idle server";
  public static final String AFTER_LOAD = "the largest server after the load over HTTP";
  public static final String GROUPS = "busy groups, durable, 1,024 callers in all";
  public static final String KILLED = "leader killed to next commit";

  public static final String RESTART = "rolling restart";
  public static final String KILL = "kill -9";
  public static final String FREEZE = "frozen process";
  public static final String CUT = "cut network";
  public static final String ASTRAY = ": until no message goes to a dead node";
  public static final String WHOLE = ": from its end until the bus is first whole";

  /** With a version after it, the subject of the example on another JDK. */
  public static final String ON_JAVA = "rafty-vertx on Java ";

  private Names() {
  }

  public static String durable(int outstanding) {
    return callers(DURABLE, outstanding);
  }

  static String callers(int count) {
    return String.format(Locale.ROOT, count == 1 ? "%d caller" : "%,d callers", count);
  }

  public static String callers(String load, int count) {
    return load + ", " + callers(count);
  }

  public static String independent(String load) {
    return load + ", independent callers";
  }

  public static String capacity(int bytes) {
    return size(bytes) + ", capacity";
  }

  public static String overload(int bytes, int times) {
    return size(bytes) + ", " + times + " × capacity";
  }

  private static String size(int bytes) {
    return bytes < 1_000_000 ? bytes + " bytes" : bytes / 1_000_000 + " MB";
  }

  /** A subject of {@link #GROUPS}. */
  public static String groups(int count) {
    return count + (count == 1 ? " group" : " groups");
  }

  public static String groupsOfBaseline(int count) {
    return groups(count) + Baseline.SUFFIX;
  }

  public static String http(int connections) {
    return "puts over plain HTTP, " + connections + " connections";
  }
}
