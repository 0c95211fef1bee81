package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Work;
import java.util.List;

/**
 * A Raft library with its own network and log, behind the few calls that the benchmarks need. All state machines return
 * an empty result to every command and query at once.
 */
public interface Contender extends AutoCloseable {

  String OURS = "rafty-vertx";

  String JGROUPS = "jgroups-raft";

  String AERON = "Aeron";

  /** Every name that {@link #named} knows, ours first. */
  List<String> NAMES = List.of(OURS, JGROUPS, AERON, "SOFAJRaft");

  List<String> PEERS = NAMES.subList(1, NAMES.size());

  /** The peers that every round measures. */
  List<String> RIVALS = List.of(JGROUPS, AERON);

  /** Whether a contender supports this: not all read, or take requests at a follower. */
  static boolean does(String name, Work.Kind kind) {
    return switch (kind) {
      case WRITE -> true;
      case WRITE_AT_FOLLOWER, WRITE_AT_ALL, READ, READ_AT_FOLLOWER, READ_AT_ALL -> !name.equals(AERON);
      case HALF_READS -> false;
    };
  }

  /** Whether a contender runs with this combination of network and durable log. The peers need both. */
  static boolean has(String name, boolean network, boolean durable) {
    return !PEERS.contains(name) || network && durable;
  }

  /** One server, running. */
  interface Server extends AutoCloseable {

    /** True as long as it believes itself to be the leader. From any thread. */
    boolean leads();

    /** True if it campaigns, if the library shows that. From any thread. */
    default boolean campaigns() {
      return false;
    }

    /** Runs {@code changed} whenever one of these may have changed. False, and never, if the library must be polled. */
    default boolean onChange(Runnable changed) {
      return false;
    }

    /** False if it knows that a server is missing, which would have to join again first. */
    default boolean complete() {
      return true;
    }

    /** Its term, for the trace of an election; 0 if that is not known. */
    default long term() {
      return 0;
    }

    /** Requests to replicate these bytes, made at this server. */
    Request writes(byte[] command);

    /** The strongest reads outside the log at this server. Except in jgroups-raft, they are linearizable. */
    Request reads();

    /** Runs work on the thread on which the server reports its changes. Not for load. */
    default void run(Runnable work) {
      work.run();
    }

    @Override
    void close();
  }

  /** Starts one server of a cluster; the others may be started later, here or in other processes. */
  Server start(int number, Setup setup) throws Exception;

  /** Releases what the servers share, when they are closed. */
  @Override
  void close();

  /**
   * A contender.
   *
   * @throws IllegalArgumentException for another name than those of {@link #NAMES}, and our variants
   */
  static Contender named(String name) {
    return switch (name) {
      case "rafty-vertx", Baseline.NAME -> new RaftyContender();
      case "SOFAJRaft" -> new SofaContender();
      case JGROUPS -> new JgroupsContender();
      case AERON -> new AeronContender();
      default -> throw new IllegalArgumentException("contender is '" + name + "'; allowed: "
        + String.join(", ", NAMES));
    };
  }
}
