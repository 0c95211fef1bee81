package io.rafty.vertx;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/**
 * The requests to a replicated state machine: to that of a {@link RaftNode}, or to another one in the same log, see
 * {@link RaftNode#machine}. May be called from any thread. Each request ends in one of the ways that {@link RaftNode}
 * describes. A command or query is copied, so its buffer may be reused at once.
 */
public interface ReplicatedMachine {

  /**
   * Replicates a command and applies it once. A follower forwards it to the leader; if no leader is known, the command
   * waits for one, as all requests do. While the outcome is unknown, after a change of leader for example, the node
   * sends the command again with the same number in its session. If {@link RaftOptions#getSessionTimeout()} is 0, it
   * sends the command only once, and in no order.
   *
   * <p>The command never takes effect after a command that this node gets later for the same state machine, so there is
   * no need to wait for its result. It may fail while a later one succeeds. Commands with a key, {@link
   * StateMachine#isUrgent urgent} commands and reads have no such order.
   *
   * @return the answer of the state machine, once a quorum has the command on disk and the leader has applied it.
   *     Otherwise fails as {@link RaftNode} describes, at the latest after {@link RaftOptions#getRequestTimeout()} plus
   *     a heartbeat interval
   */
  Future<Buffer> request(Buffer command);

  /**
   * Replicates a command and applies it once, however many requests use the same key, on any server; each gets the
   * answer of the first. This is for a caller that may lose the answer, and sends the command again later. A key is
   * remembered for at least {@link RaftOptions#getSessionTimeout()} after its last use, and for about twice that at
   * most. Its answer is dropped when 100,000 other keys and sessions were used since: the outcome is then unknown.
   *
   * @param key 1 to 255 printable ASCII characters without spaces; used for one command only
   * @return as {@link #request(Buffer)}. Fails with {@link RejectedException.Reason#KEY_REUSED} if the key was used for
   *     another command, with {@link OverloadCause#KEYS} if the cluster could not remember it, and with {@link
   *     IllegalArgumentException} if the key is not valid
   */
  Future<Buffer> request(String key, Buffer command);

  /**
   * As {@link #request(String, Buffer)}, for a caller that may have used the key before, on another server or long ago.
   * If the key may have been forgotten since, the command is rejected, so that it is not applied twice.
   *
   * @param since an index that some server had applied before the key was first used, such as {@link
   *              NodeState#lastApplied()} at that time; 0 if none is known
   * @return as {@link #request(String, Buffer)}. Fails with {@link RejectedException.Reason#KEY_EXPIRED} if keys that
   *     were used after that index are forgotten: this request has changed nothing, but an earlier one may have
   */
  Future<Buffer> request(String key, long since, Buffer command);

  /**
   * Answers a query from a state that contains every command acknowledged before the call, on any server, and every
   * state that an earlier {@code read} has shown: a linearizable read. It writes nothing to the log. A majority
   * confirms that the leader still leads, once for all waiting reads (dissertation, section 6.4); with {@link
   * RaftOptions#isLeaseReads()}, the leader relies on clocks instead. This server answers as soon as it has applied
   * what was committed by then.
   *
   * @return the answer of {@link StateMachine#query}. Fails with the failure of that method, or with {@link
   *     RejectedException}, at the latest after {@link RaftOptions#getRequestTimeout()}. A read changes nothing, so it
   *     never fails with {@link UnknownOutcomeException}
   */
  Future<Buffer> read(Buffer query);

  /**
   * Answers a query from a state that contains every command acknowledged at least {@code maxAgeMillis} before the
   * call, by this server's clock. The state may lack later commands, and may be older than one that another server has
   * shown. If this server has confirmed a read within that time, it answers alone; otherwise this is a {@link #read}.
   *
   * @param maxAgeMillis the allowed age of the answer; 0 or less is the same as {@link #read}
   * @return as {@link #read}
   */
  Future<Buffer> readStale(Buffer query, long maxAgeMillis);

  /**
   * Answers a query from the current state of this server. The cluster has been in that state, but it may be of any
   * age. This works without a leader, and on a server that is cut off from all others. After a clean restart, the state
   * is at least as new as before; after a crash, it may be older. A server that has no state yet waits for a leader,
   * and rejects the read when the request timeout is over.
   *
   * @return as {@link #read}
   */
  Future<Buffer> readLocal(Buffer query);

  /**
   * Asks all members, except witnesses, for the {@link StateMachine#machineVersion()} of this state machine. A member
   * that names none, or lacks the state machine, counts as 0.
   *
   * @return the lowest version. A member that does not answer counts with the {@link #reachedVersion()}, and so do all
   *     while no leader is known
   */
  Future<Integer> lowestVersion();

  /**
   * The version that all members have reached, as {@link StateMachine#versionReached} was told on this server. It is a
   * part of the replicated state, so no other server is asked.
   */
  default Future<Integer> reachedVersion() {
    return Future.succeededFuture(0);
  }

  /**
   * Streams the events that commands have emitted, in order and each once, as this server applies them: see {@link
   * StateMachine#changesAfter}. A reader that continues with the number of its last event misses none, on any server.
   *
   * <p>The stream begins when it gets a handler, and is released by {@code handler(null)}. Handlers run on the caller's
   * context, or without one on the node's. A paused stream holds one page of events at most. It ends when the caller's
   * verticle is undeployed. It fails with {@link ChangesLostException} if the reader is too far behind, or if a
   * service cannot read an event. It fails with {@link RejectedException} if this server stops, has no state, or knows
   * no leader for the request timeout, and with what any other codec or the handler throws. An exception handler that
   * is set late still gets the failure.
   *
   * @param after the number of the last event that the reader has; 0 for none
   * @throws IllegalArgumentException if that number is negative
   */
  default <E> ReadStream<NumberedChange<E>> changes(long after, Codec<E> events) {
    throw new UnsupportedOperationException(getClass().getName() + " does not support change streams");
  }

  /** The same state machine, with typed commands and results. */
  default <C, R> TypedNode<C, R> typed(Codec<C> commands, Codec<R> results) {
    return new TypedNode<>(this, commands, results);
  }

  /** The name of the state machine; empty for that of the node itself. */
  String name();

  /** The node that the requests go to. */
  RaftNode node();
}
