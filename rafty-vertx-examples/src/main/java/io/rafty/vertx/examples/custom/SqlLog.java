package io.rafty.vertx.examples.custom;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.TermRun;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A log in an SQLite database. It needs the driver {@code org.xerial:sqlite-jdbc}. */
final class SqlLog implements Log {

  private interface Work<T> {
    T run(Connection db) throws SQLException;
  }

  private interface Change {
    void run(Connection db) throws SQLException;
  }

  private final WorkerExecutor worker;
  private final String file;
  private Optional<Future<Void>> closed = Optional.empty();
  // only the worker thread uses the following fields
  private Optional<Connection> connection = Optional.empty();
  private boolean failed;
  private long baseIndex;
  private long lastIndex;

  SqlLog(Vertx vertx, String file) {
    // a single thread carries out the calls in their order
    this.worker = vertx.createSharedWorkerExecutor("sql-log-" + UUID.randomUUID(), 1);
    this.file = file;
  }

  @Override
  public Future<RecoveredLog> open() {
    return worker.executeBlocking(() -> {
      // tag::open[]
      // FULL syncs each commit, and EXCLUSIVE keeps a second process out
      Connection db = DriverManager.getConnection("jdbc:sqlite:" + file
        + "?locking_mode=EXCLUSIVE&journal_mode=WAL&synchronous=FULL");
      connection = Optional.of(db);
      db.setAutoCommit(false);
      update(db, "CREATE TABLE IF NOT EXISTS entry (idx INTEGER PRIMARY KEY, term INTEGER, type TEXT, data BLOB)");
      update(db, "CREATE TABLE IF NOT EXISTS state (id INTEGER PRIMARY KEY, server TEXT, incarnation INTEGER,"
        + " cluster TEXT, term INTEGER, vote TEXT, vote_incarnation INTEGER, base_index INTEGER, base_term INTEGER)");
      update(db, "INSERT OR IGNORE INTO state VALUES (1, '', 0, '', 0, '', 0, 0, 0)");
      db.commit();
      // end::open[]
      return recover(db);
    }, false);
  }

  private RecoveredLog recover(Connection db) throws SQLException {
    List<TermRun> runs = new ArrayList<>();
    try (PreparedStatement query = prepare(db, "SELECT MIN(idx), term, MAX(idx) FROM entry GROUP BY term ORDER BY 1");
         ResultSet row = query.executeQuery()) {
      while (row.next()) {
        runs.add(new TermRun(row.getLong(1), row.getLong(2)));
        lastIndex = row.getLong(3);
      }
    }
    List<LogEntry> configurations = select(db, Long.MAX_VALUE, "WHERE type = 'CONFIGURATION' ORDER BY idx");
    try (PreparedStatement query = prepare(db, "SELECT * FROM state"); ResultSet row = query.executeQuery()) {
      row.next();
      HardState state = new HardState(new ServerId(row.getString("server"), row.getLong("incarnation")),
        row.getString("cluster"), row.getLong("term"),
        new ServerId(row.getString("vote"), row.getLong("vote_incarnation")));
      baseIndex = row.getLong("base_index");
      lastIndex = Math.max(lastIndex, baseIndex);
      return new RecoveredLog(state, baseIndex, row.getLong("base_term"), lastIndex, runs, configurations);
    }
  }

  // tag::append[]
  @Override
  public Future<Void> append(HardState state, List<LogEntry> entries) {
    return transaction(db -> {
      // store the hard state even if there are no entries, as for a vote
      update(db, "UPDATE state SET server = ?, incarnation = ?, cluster = ?, term = ?, vote = ?, vote_incarnation = ?",
        state.server().name(), state.server().incarnation(), state.clusterId(), state.term(),
        state.votedFor().name(), state.votedFor().incarnation());
      if (!entries.isEmpty()) {
        // remove the whole old tail, which may be longer than the new entries
        lastIndex = Math.min(lastIndex, entries.get(0).index() - 1);
        update(db, "DELETE FROM entry WHERE idx > ?", lastIndex);
      }
      for (LogEntry entry : entries) {
        if (entry.index() != ++lastIndex || lastIndex <= baseIndex) {
          throw new SQLException("entry " + entry.index() + " does not continue the log");
        }
        update(db, "INSERT INTO entry VALUES (?, ?, ?, ?)", entry.index(), entry.term(), entry.type().name(),
          entry.data().getBytes());
      }
    });
  }
  // end::append[]

  @Override
  public Future<Void> compact(long index, long term) {
    return transaction(db -> {
      if (index > baseIndex) {
        boolean keepsTail = !select(db, 0, "WHERE idx = ? AND term = ?", index, term).isEmpty();
        update(db, "DELETE FROM entry WHERE idx <= ?", keepsTail ? index : lastIndex);
        update(db, "UPDATE state SET base_index = ?, base_term = ?", index, term);
        baseIndex = index;
        lastIndex = keepsTail ? lastIndex : index;
      }
    });
  }

  private Future<Void> transaction(Change change) {
    return run(db -> {
      failed = true; // after a failed write, every later call must fail too
      change.run(db);
      db.commit();
      failed = false;
      return true;
    }).mapEmpty();
  }

  @Override
  public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
    return run(db -> fromIndex <= baseIndex ? List.of()
      : select(db, maxBytes, "WHERE idx >= ? ORDER BY idx LIMIT ?", fromIndex, maxEntries));
  }

  /** Closing the connection also rolls back a transaction that has failed. */
  @Override
  public Future<Void> close() {
    if (closed.isEmpty()) {
      closed = Optional.of(worker.executeBlocking(() -> {
        failed = true;
        if (connection.isPresent()) {
          connection.get().close();
        }
        return true;
      }, false).eventually(worker::close).mapEmpty());
    }
    return closed.get();
  }

  private <T> Future<T> run(Work<T> work) {
    return closed.isPresent() ? Future.failedFuture("the log is closed") : worker.executeBlocking(() -> {
      if (failed) {
        throw new IllegalStateException("an earlier write to " + file + " has failed");
      }
      try {
        return work.run(connection.orElseThrow());
      } catch (SQLException e) {
        // an IOException makes the node replace the unreadable entries by a snapshot
        throw new IOException(file + ": " + e.getMessage(), e);
      }
    }, false);
  }

  /** Returns at least the first entry, however large it is. */
  private static List<LogEntry> select(Connection db, long maxBytes, String clauses, Object... values)
    throws SQLException {
    List<LogEntry> entries = new ArrayList<>();
    try (PreparedStatement query = prepare(db, "SELECT idx, term, type, data FROM entry " + clauses, values);
         ResultSet row = query.executeQuery()) {
      long bytes = 0;
      while (row.next()) {
        byte[] data = row.getBytes(4);
        LogEntry entry = new LogEntry(row.getLong(1), row.getLong(2), EntryType.valueOf(row.getString(3)),
          data == null ? Buffer.buffer() : Buffer.buffer(data));
        bytes += entry.size();
        if (bytes > maxBytes && !entries.isEmpty()) {
          break;
        }
        entries.add(entry);
      }
    }
    return entries;
  }

  private static void update(Connection db, String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = prepare(db, sql, values)) {
      statement.executeUpdate();
    }
  }

  private static PreparedStatement prepare(Connection db, String sql, Object... values) throws SQLException {
    PreparedStatement statement = db.prepareStatement(sql);
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
    return statement;
  }
}
