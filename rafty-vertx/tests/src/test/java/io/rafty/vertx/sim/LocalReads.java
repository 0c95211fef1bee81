package io.rafty.vertx.sim;

/** The invariant that the reads of a server do not go back in time across a clean restart. */
final class LocalReads {

  private final SimServer server;
  /** The index of the last command that a read has seen. It survives a clean restart, but not a crash. */
  private long seen;
  private boolean logFailed;
  private boolean closed;

  LocalReads(SimServer server) {
    this.server = server;
  }

  /** Records that the server is opening its log. */
  void opening() {
    if (!closed || logFailed) {
      seen = 0;
    } else if (seen > 0) {
      server.cluster().coverage().count("clean restarts after a read");
    }
    closed = false;
    logFailed = false;
  }

  /** Records that the log could not store its last applied index. */
  void logFailed() {
    logFailed = true;
  }

  void logClosed() {
    closed = true;
  }

  /** Records that the server now has an empty disk. */
  void forget() {
    seen = 0;
  }

  /** Checks a read that sees the state after the command or snapshot at that index. */
  void read(long index) {
    long before = seen;
    seen = index;
    if (index < before && server.cluster().queryAtStart().isPresent()) {
      server.cluster().judges().observe(server, () -> {
        throw new Violation("local reads", server.id() + " reads the state after entry " + index + ", but had read"
          + " that after entry " + before + " before its clean restart");
      });
    }
  }
}
