package io.rafty.vertx.spi;

import io.rafty.vertx.Configuration;

/** The type of a {@link LogEntry}. */
public enum EntryType {
  /** A command for the state machine. */
  COMMAND,
  /** A {@link Configuration}. Each server uses it as soon as it is in that server's log (dissertation, section 4.1). */
  CONFIGURATION,
  /**
   * The entry with which a leader begins its term, so that it can commit older entries (Raft paper, section 8), or
   * records that its state machine has failed. A log must keep its data, which is often empty.
   */
  NO_OP
}
