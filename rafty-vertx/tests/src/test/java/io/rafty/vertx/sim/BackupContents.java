package io.rafty.vertx.sim;

import static io.rafty.vertx.sim.BackupRequests.COMPLETE_BACKUPS;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.storage.snapshots.SnapshotScan;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.log.Leftovers;
import io.rafty.vertx.sim.RequestHistory.Call;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * "The backup contains every command that was acknowledged before the backup started, and the results that are stored
 * for idempotency keys" (Disaster recovery). Each backup is restored on a new server, which must have exactly the state
 * after the entry that the backup names.
 */
final class BackupContents {

  /** A session with this timeout outlasts any run. */
  private static final long LASTING_MILLIS = 600_000;

  /** What a reader has got: the file of a backup, or the data of a snapshot. */
  record Copy(SnapshotMeta meta, Buffer bytes, boolean isFile) {
  }

  /** The check of a copy. */
  interface Check {

    void run(Copy copy);
  }

  /** An acknowledged command with an idempotency key. */
  private record Receipt(String key, long since, Buffer command, Buffer result) {
  }

  private final SimCluster cluster;
  private final RequestHistory history;
  private Optional<Receipt> lastReceipt = Optional.empty();
  private int notes;

  BackupContents(SimCluster cluster, RequestHistory history) {
    this.cluster = cluster;
    this.history = history;
  }

  /** Sends a command with an idempotency key, whose result the following backups must contain. */
  Future<?> writeNote(SimServer server) {
    String key = "note-" + notes++;
    long since = server.state().lastApplied();
    Buffer command = KvCommand.CODEC.encode(KvCommand.put("note", Buffer.buffer(key), KvCommand.ANY));
    return server.node().request(key, since, command)
      .onSuccess(result -> lastReceipt = Optional.of(new Receipt(key, since, command, result)));
  }

  /** Returns the check that a copy contains everything that is acknowledged now. */
  Check expectAcknowledged(Call call) {
    Optional<Receipt> receipt = lastReceipt;
    List<BiConsumer<RestoredServer, RaftNode>> ledgers = cluster.pressure().stream()
      .flatMap(pressure -> pressure.histories().stream()).map(LedgerHistory::expectInBackup).toList();
    return copy -> {
      RestoredServer server = new RestoredServer(0);
      server.restore(copy.meta, copy.isFile ? unpack(call, copy) : copy.bytes);
      RaftNode node = server.newNode(this::newMachines);
      Future<Void> started = server.finish(node.start());
      call.demand(COMPLETE_BACKUPS, started.succeeded(), "cannot be restored: " + started.cause());
      if (started.succeeded()) {
        compareState(call, copy.meta.lastIncludedIndex(), server, node);
        receipt.ifPresent(last -> retry(call, last, server, node));
        ledgers.forEach(check -> check.accept(server, node));
        cluster.coverage().count("backups restored");
      }
    };
  }

  private StateMachines newMachines(SimEnv env) {
    StateMachines usual = StateMachines.of(new Store(KeyValueStateMachine.create(), cluster.isVersioned() ? 1 : 0));
    return cluster.pressure().map(pressure -> pressure.withPromptLedgers(usual, env)).orElse(usual);
  }

  private static Buffer unpack(Call call, Copy copy) {
    Buffer data = Buffer.buffer();
    try {
      SnapshotMeta found = SnapshotScan.of(Leftovers.diskWith("backup", copy.bytes.getBytes()), "backup",
        data::appendBuffer).meta();
      call.demand(COMPLETE_BACKUPS, found.equals(copy.meta), "announces " + copy.meta + ", but contains " + found);
    } catch (IOException | CorruptLogException e) {
      call.demand(COMPLETE_BACKUPS, false, "returns a damaged file: " + e);
    }
    return data;
  }

  private void compareState(Call call, long index, RestoredServer server, RaftNode node) {
    StateMachine model = KeyValueStateMachine.create();
    history.commands().headMap(index, true).forEach(model::apply);
    List<String> keys = history.commands().values().stream().map(command -> KvCommand.CODEC.decode(command).key())
      .distinct().toList();
    for (String key : keys) {
      Buffer query = KvCommand.CODEC.encode(KvCommand.get(key));
      Future<Buffer> found = server.finish(node.read(query));
      call.demand(COMPLETE_BACKUPS, model.query(query).result().equals(found.result()),
        "does not have the value that " + key + " had at entry " + index + ": " + found);
    }
  }

  /**
   * A key may expire, and a server has no results for what its database had applied before its start. The retry must
   * then fail, since it has the index from before the first attempt.
   */
  private void retry(Call call, Receipt receipt, RestoredServer server, RaftNode node) {
    Future<Buffer> again = server.finish(node.request(receipt.key, receipt.since, receipt.command));
    boolean mayFail = cluster.servers().stream().anyMatch(each -> each.options().getSessionTimeout() < LASTING_MILLIS)
      || cluster.hasDatabases() && again.cause() instanceof UnknownOutcomeException;
    call.demand(COMPLETE_BACKUPS, again.succeeded() ? again.result().equals(receipt.result) : mayFail,
      "lacks the result of the key " + receipt.key + ": " + again);
    if (again.succeeded()) {
      cluster.coverage().count("keys retried after a restore");
    }
  }

  /** The key-value store, with the version that it has in the simulated cluster. */
  private record Store(StateMachine store, int machineVersion) implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return store.apply(index, command);
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return store.query(query);
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return store.restore(index, chunks);
    }
  }
}
