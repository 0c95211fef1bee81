package io.rafty.vertx.spi;

import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import java.util.List;

/**
 * Receives the measurements of a node, see {@link RaftNode#measure}; {@code RaftMeters} turns them into meters. The
 * node calls all methods on its context, so they must not block. If a method throws, the node continues without
 * measurements. A node without a receiver measures only what the cluster page shows.
 */
public interface RaftMeasurements {

  /** Ignores all measurements. */
  RaftMeasurements NONE = new RaftMeasurements() {
  };

  /** The type of a request. */
  enum RequestKind {
    /** {@link RaftNode#request}. */
    COMMAND,
    /** {@link RaftNode#read}. */
    READ,
    /** {@link RaftNode#readStale}. */
    STALE_READ,
    /** {@link RaftNode#readLocal}. */
    LOCAL_READ
  }

  /** How a request ended. */
  enum Outcome {
    /** The request ended with its result. */
    OK,
    /** The request ended with {@link RejectedException}. */
    REJECTED,
    /** The request ended with {@link UnknownOutcomeException}. */
    UNKNOWN,
    /** The request ended with any other failure, such as that of the state machine. */
    FAILED
  }

  /** The reason why a handler of a {@code Service} runs. */
  enum HandlerKind {
    /** A caller has sent a command. */
    COMMAND,
    /** A caller has sent a query. */
    QUERY,
    /** A scheduled command is due. */
    TIMER
  }

  /** How the call of a handler ended. */
  enum HandlerOutcome {
    /** The handler has returned its result. */
    OK,
    /** The handler has rejected the request, or the library has, for example because the quota is full. */
    REJECTED,
    /** The handler has thrown any other exception, or was stopped. */
    FAILED
  }

  /**
   * A write to the log is durable. It contains all entries that arrived during the write before it.
   *
   * @param entries the number of entries; 0 if only the term or the vote was written
   * @param bytes   the bytes of their commands
   * @param nanos   the time from the request to write until the node learned that the write is durable, including the
   *                fsync
   */
  default void logWritten(int entries, long bytes, long nanos) {
  }

  /**
   * A member has answered a message with {@code entries} entries, 0 for a heartbeat, {@code nanos} after it was sent.
   */
  default void peerAnswered(String memberId, int entries, long nanos) {
  }

  /** A request to this server has ended, {@code nanos} after the node received it. */
  default void requestEnded(RequestKind kind, Outcome outcome, long nanos) {
  }

  /** On this leader, the handler of a command or timer in a {@code Service} has thrown, other than to refuse it. */
  default void handlerFailed() {
  }

  /**
   * A handler of a {@code Service} has run on this server.
   *
   * @param machine the name of the state machine; empty for the state machine without a name
   * @param handler the simple name of the class of the command or query
   * @param nanos the time on the event loop, including the encoding of the result and the writes, and the work on
   *              indexes that the call has caused
   */
  default void handlerEnded(String machine, HandlerKind kind, String handler, HandlerOutcome outcome, long nanos) {
  }

  /**
   * On this leader, the {@code Future} of a consumer has completed, or has exceeded its time limit, {@code nanos} after
   * the event was passed on. Each attempt is reported.
   */
  default void consumerEnded(String machine, String consumer, boolean succeeded, long nanos) {
  }

  /**
   * A consumer of a {@code Service} has so many events after its replicated position. Called often, on every server.
   *
   * @param machine the name of the state machine; empty for the state machine without a name
   */
  default void consumerLag(String machine, String consumer, long events) {
  }

  /**
   * The estimated heap of the services and key-value stores. Called often, if the node has such a state machine.
   *
   * @param nodeBytes the estimate for this node
   * @param processBytes the estimate for all nodes of this process, to which the quota applies
   * @param quotaBytes the quota; 0 if there is none
   */
  default void stateSize(long nodeBytes, long processBytes, long quotaBytes) {
  }

  /**
   * The timers of a {@code Service} that should have run. Called often; both numbers are 0 unless this server leads.
   *
   * @param postponed the number of timers that could not run, and will be tried again
   * @param lateMillis how long the earliest other timer has been due
   */
  default void timersWaiting(String machine, int postponed, long lateMillis) {
  }

  /** All periodic jobs of this node. Called once per second while it has jobs, and once after the last has closed. */
  default void jobs(List<JobMeasurement> jobs) {
  }

  /** The node has handled an event. Called often: at least whenever a timer of the node fires. */
  default void turned(NodeVitals vitals) {
  }
}
