package io.rafty.vertx.sim;

import io.rafty.vertx.RaftNode;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/** The client of a state machine that appends numbers to a list. {@link LedgerHistory} checks its responses. */
interface Ledger {

  /** The length of the list and a digest of its numbers, which together identify a state. */
  record Mark(int length, long digest) {

    static final Mark EMPTY = new Mark(0, 0);

    Mark after(int number) {
      return new Mark(length + 1, 1_000_003 * digest + number + 1);
    }
  }

  /** The guarantees that a read can ask for. */
  enum Consistency { LINEARIZABLE, STALE, LOCAL }

  /** The age that a stale read allows. It is below the delays of slow links, so that a wrong age has an effect. */
  long STALE_MILLIS = 100;

  /** Appends a number. The result is padded with that many bytes. */
  Future<Mark> append(RaftNode node, Optional<String> key, int number, int paddingBytes);

  Future<Mark> read(RaftNode node, Consistency consistency);

  /** Reads the whole list from the node's local state. */
  Future<List<Integer>> numbers(RaftNode node);
}
