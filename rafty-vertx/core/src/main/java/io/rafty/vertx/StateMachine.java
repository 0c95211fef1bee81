package io.rafty.vertx;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The application's state. It is the same on every server, because every server applies the same commands in the same
 * order (Raft paper, section 2).
 *
 * <p>A state machine must be deterministic: results depend only on the state and the command, never on the clock, on
 * random numbers, or on the server. It refuses a command that is not valid or not allowed with a {@link
 * CommandFailedException}: every server then refuses the command, and continues.
 *
 * <p>Any other exception or failed Future is a bug, after which the state is uncertain. The server then applies no more
 * commands and answers no more requests from this state until it is restarted. If this happens on one server, the
 * others continue. If it happens on all servers, the cluster stops at that command until a version is deployed that can
 * apply it, or until an operator skips it with {@link RaftNode#skip}. An {@link OutOfMemoryError} can stop the node.
 *
 * <p>A state machine that wraps another one must implement the same interface, and forward every method. That of a
 * service cannot be wrapped.
 *
 * <p>For a state in memory, {@code io.rafty.vertx.service.Service} implements all of this from records and functions.
 * For work on another thread, see {@link BatchStateMachine}. For a state in a database, see {@link
 * DiskStateMachine}, whose {@link DiskStateMachine#open()} and {@code close()} the node calls.
 */
public interface StateMachine {

  /**
   * Applies one committed command. Called on the node's context, one command at a time, in the order of the log, once
   * for each command after {@link #lastApplied()}. It must not block: return the Future of {@code executeBlocking}
   * instead. The next command waits for that Future. If it never completes, the server reports that, and hands its
   * leadership to a healthy server.
   *
   * @param index   the position of the command in the log; it grows, with gaps
   * @param command the bytes that were passed to {@link RaftNode#request}
   * @return the answer for the caller, where null means an empty one; completes when the command is applied, on any
   *     thread
   * @throws CommandFailedException if the state machine refuses the command, and has changed nothing; the Future may
   *     fail with it instead
   */
  Future<Buffer> apply(long index, Buffer command);

  /**
   * The same with the cluster time, for a state machine whose data expires. The node calls this method; a state machine
   * that wraps another one must pass the call on. By default it ignores the time. Implement {@link
   * TimeAwareStateMachine} to write only this overload.
   *
   * @param clusterMillis the cluster time in milliseconds. It is stored in the log with the command, so it is the same
   *                      on every server and in every replay, and it never goes back. It starts at 0 and advances with
   *                      the leader's clock, even between commands. The time without a leader is lost; after a restart,
   *                      or if a new leader inherits commands, more may be. Between two
   *                      commands it never advances by more than the time between their arrivals at the leader, as
   *                      measured by the leaders' clocks
   */
  default Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
    return apply(index, command);
  }

  /**
   * Identifies the application, so that servers of two applications do not form one cluster after their addresses were
   * mixed up. A new server can only join servers whose state machine returns the same text. All versions of an
   * application must therefore return the same. By default it is empty. Asked when the node is created, also by a
   * witness. A {@code RaftSharedData} finds its state machine by this text, so a wrapper must forward it.
   */
  default String application() {
    return "";
  }

  /**
   * The version of this state machine's code. Raise it whenever a command, its effect or its result changes, or a new
   * one is added: the results of servers with different versions are not compared, and {@link #versionReached} tells
   * when all have the new one. Otherwise the first changed server differs from the others, and stops serving. The
   * status shows the version for each server. By default it is 0.
   */
  default int machineVersion() {
    return 0;
  }

  /**
   * All members have had this {@link #machineVersion()} or a higher one, so commands may do what is new in it from now
   * on. The leader notes that in the log: every server is told between the same two commands, in every replay, and
   * after a restore. Until the first call, the version is 0. Called on the node's context.
   *
   * <p>A server that was downgraded gets a version above its own. If it would apply commands differently, it must
   * throw: it then stops before the next command, until it is upgraded.
   */
  default void versionReached(int version) {
  }

  /**
   * When this state machine next needs the cluster time, to let something expire. The leader sends the alarm's command
   * when that time has come, one at a time, and again only if the state still names an alarm that is due. Called on the
   * leader's context after it has applied commands, so it must be quick. Until then, the leader stores the time once a
   * minute, so that a restart loses no more than that. By default there is none.
   */
  default Optional<Alarm> nextAlarm() {
    return Optional.empty();
  }

  /**
   * The events after a number, for {@link ReplicatedMachine#changes}. They must be a part of the state and of its
   * snapshots, so that they have the same numbers on all servers. Called as {@link #query(Buffer)} is.
   *
   * @return a page of bounded size, which begins with event {@code number + 1} or, if that is no longer kept, with a
   *     later one. By default it fails with an {@link UnsupportedOperationException}
   */
  default Future<ChangePage> changesAfter(long number) {
    return Future.failedFuture(new UnsupportedOperationException(getClass().getName()
      + " emits no events: implement StateMachine.changesAfter"));
  }

  /**
   * The codec of this state machine's commands. The leader decodes each command with it, on the node's context, and
   * refuses one that cannot be decoded before it enters the log. A command in the log at which {@link Codec#command}
   * fails must then come from a newer version: the server stops applying until it is upgraded, instead of refusing a
   * command that the others apply. By default there is none.
   */
  default Optional<Codec<?>> commandCodec() {
    return Optional.empty();
  }

  /**
   * A hash of the whole state, equal on all servers with the same state and {@link #machineVersion()}. Servers always
   * compare the results of commands; a digest also reveals differences that no result shows. A server whose digest
   * differs from the majority's stops serving, so the digest must not depend on the order of a {@code HashMap}, or on
   * whether the state was restored. Called on the node's context between two commands, at most about once per second,
   * and less often if it is slow. The next command waits for the Future.
   *
   * @return by default empty, and then it is not called again. A failure is logged, and the node continues
   */
  default Future<OptionalLong> stateDigest() {
    return Future.succeededFuture(OptionalLong.empty());
  }

  /**
   * Whether a command is so urgent that a node accepts it above the limits {@link RaftOptions#getMaxPendingRequests()}
   * and {@link RaftOptions#getMaxPendingBytes()}, because it renews or releases a lock, for example. Such a command may
   * have 1,024 bytes at most, and a node accepts at most 1,024 of them at a time. It has no order with the other
   * commands of its sender. Called on the node's context for most commands of that size, so it should be quick. By
   * default no command is urgent.
   *
   * <p>Send urgent commands from a thread that does not also flood the node, because ordinary commands of that thread
   * use up its reserve. A witness has no state machine to ask, so it has no reserve for them.
   */
  default boolean isUrgent(Buffer command) {
    return false;
  }

  /**
   * Answers a query from the current state, and changes nothing. Called on the node's context, never while a command is
   * being applied. A query runs on one server only, so it need not be deterministic. Neither the next command nor
   * {@link #restore} waits for its Future, so a query on a worker thread must read from a consistent view.
   *
   * @param query the bytes that were passed to {@link RaftNode#read}
   * @return the answer, which must show the state at one moment, now or later. A failure is passed on to the caller,
   *     and the node continues. By default every query fails with an {@link UnsupportedOperationException}
   */
  default Future<Buffer> query(Buffer query) {
    return Future.failedFuture(new UnsupportedOperationException(getClass().getName()
      + " does not support queries: implement StateMachine.query, or read with a command"));
  }

  /**
   * The same with the cluster time. The node calls this method; a state machine that wraps another one must pass the
   * call on. By default it ignores the time.
   *
   * @param clusterMillis this server's estimate: the time of the last command that it has applied, and what has passed
   *                      since while it knew a leader
   */
  default Future<Buffer> query(long clusterMillis, Buffer query) {
    return query(query);
  }

  /**
   * For a state machine that stores its state itself, in a database for example: the index of the last command in that
   * state. Called once, when the node starts. A state machine in memory returns 0, and gets the whole log again after a
   * restart. If the stored state contains a command that was skipped later with {@link RaftNode#skip}, the node says
   * so, and its disk must be replaced: after a further restart, it cannot always tell.
   */
  default Future<Long> lastApplied() {
    return Future.succeededFuture(0L);
  }

  /**
   * Begins a snapshot of the current state, between two commands. Called on the node's context. No command is applied
   * until the returned Future completes, so the state can be captured on a worker, as a checkpoint of a database for
   * example; queries continue. The node then reads the chunks, one at a time, while it applies further commands: all
   * chunks must show the captured state.
   *
   * @return the chunks, of any size; empty for a state machine without snapshots, whose log grows for ever. After a
   *     failure, here or in a chunk, the node warns, keeps its log, and tries again with the next snapshot
   */
  default Future<Optional<ChunkSource>> snapshot() {
    return Future.succeededFuture(Optional.empty());
  }

  /**
   * Replaces the whole state with that of a snapshot, in one step: first read all chunks, then replace the state.
   * Called on the node's context, never while a command is being applied. The chunks contain the bytes of {@link
   * #snapshot()} in the same order, but possibly divided differently.
   *
   * @param index  the last index that the snapshot contains
   * @param chunks must be read to the end
   * @return completes when the state is replaced. A failure stops the node
   */
  default Future<Void> restore(long index, ChunkSource chunks) {
    return Future.failedFuture(new UnsupportedOperationException(getClass().getName() + " does not restore snapshots"));
  }

  /**
   * Whether this state machine never changes the buffer of a command, and keeps no slice of it once it has answered. It
   * then gets a view of the log's memory instead of a copy, which is faster. A change, even during {@code apply}, can
   * reach other servers as part of the command. A view that is kept holds up to a megabyte of other commands in memory.
   * Asked once, when the node is created.
   */
  default boolean borrowsCommands() {
    return false;
  }
}
