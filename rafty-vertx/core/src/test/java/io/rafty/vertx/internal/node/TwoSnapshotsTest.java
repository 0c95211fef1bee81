package io.rafty.vertx.internal.node;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** With a slow disk, the leader sends a second snapshot before the first has replaced the log. */
class TwoSnapshotsTest {

  private static final ServerId ME = new ServerId("a", 1);
  private static final ServerId LEADER = new ServerId("b", 1);
  private static final Configuration MEMBERS = new Configuration("c1", List.of(
    new Member("a", "a:1", MemberRole.VOTER).in(1), new Member("b", "b:1", MemberRole.VOTER).in(1),
    new Member("c", "c:1", MemberRole.VOTER).in(1)));

  /** Delays the results of finished operations until the gate opens. */
  private static final class Gate {

    private final AtomicInteger waiting = new AtomicInteger();
    private volatile Promise<Void> open = Promise.promise();

    Gate() {
      open.complete();
    }

    void shut() {
      open = Promise.promise();
    }

    void open() {
      open.tryComplete();
    }

    <T> Future<T> behind(Future<T> done) {
      waiting.incrementAndGet();
      return open.future().onComplete(opened -> waiting.decrementAndGet()).compose(opened -> done);
    }

    void awaitOperation(String description) {
      until(description, () -> waiting.get() > 0);
    }
  }

  private final Vertx vertx = Vertx.vertx();
  private final Gate appends = new Gate();
  private final Gate commits = new Gate();
  private final Gate newest = new Gate();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Log log() {
    InMemoryLog log = InMemoryLog.create();
    await(log.open());
    await(log.append(new HardState(ME, "c1", 1, ServerId.NONE),
      List.of(new LogEntry(1, 1, EntryType.CONFIGURATION, MEMBERS.toBuffer()))));
    await(log.close());
    return new ForwardingLog(log) {
      @Override
      public Future<Void> append(HardState hardState, List<LogEntry> entries) {
        return appends.behind(super.append(hardState, entries));
      }
    };
  }

  private SnapshotStore store() {
    InMemorySnapshots store = InMemorySnapshots.create();
    return new SnapshotStore() {
      @Override
      public Future<Optional<SnapshotMeta>> open() {
        return store.open();
      }

      @Override
      public Future<Writer> create(SnapshotMeta meta) {
        return store.create(meta).map(writer -> new Writer() {
          @Override
          public Future<Void> write(Buffer chunk) {
            return writer.write(chunk);
          }

          @Override
          public Future<Void> commit() {
            return commits.behind(writer.commit());
          }

          @Override
          public Future<Void> abort() {
            return writer.abort();
          }
        });
      }

      @Override
      public Future<Optional<Reader>> newest() {
        return newest.behind(store.newest());
      }

      @Override
      public Future<Void> close() {
        return store.close();
      }
    };
  }

  private static StateMachine machine() {
    return new StateMachine() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Future.succeededFuture(Buffer.buffer());
      }

      @Override
      public Future<Void> restore(long index, ChunkSource chunks) {
        return chunks.forEach(chunk -> { });
      }
    };
  }

  /** A snapshot without sessions. */
  private static InstallSnapshot piece(long upTo, boolean whole) {
    Buffer data = Buffer.buffer().appendByte((byte) 1).appendLong(1).appendLong(0).appendInt(0).appendInt(0)
      .appendString("state");
    return new InstallSnapshot("c1", ME, 1, LEADER, new SnapshotMeta(upTo, 1, MEMBERS, 1), 0,
      whole ? data : Buffer.buffer(), whole);
  }

  /** The newest snapshot is restored instead of the first, before the log covers it. */
  @Test
  void aSnapshotThatWasRestoredBeforeTheLogCoversItIsNotForgotten() {
    RaftOptions options = new RaftOptions().setNodeId("a").setAddress("a:1").setMinElectionTimeout(60_000)
      .setMaxElectionTimeout(100_000);
    RaftNode node = RaftNode.create(vertx, options, log(), store(), machine(), InProcessPeers.create());
    await(node.start());
    appends.shut();
    await(node.endpoint().installSnapshot(piece(10, false)));
    node.endpoint().installSnapshot(piece(10, true));
    appends.awaitOperation("the first snapshot replaces the log, whose disk is slow");
    commits.shut();
    newest.shut();
    await(node.endpoint().installSnapshot(piece(20, false)));
    node.endpoint().installSnapshot(piece(20, true));
    commits.awaitOperation("the second snapshot is being stored");
    Promise<Void> first = appends.open;
    appends.shut();
    first.complete();
    newest.awaitOperation("the state machine is to restore the newest snapshot");
    node.endpoint().appendEntries(new AppendEntries("c1", ME, 1, LEADER, 10, 1, LongStream.rangeClosed(11, 25)
      .mapToObj(index -> new LogEntry(index, 1, EntryType.NO_OP, Buffer.buffer())).toList(), 25));
    appends.awaitOperation("the leader appends entries after the first snapshot");
    commits.open();
    newest.open();
    appends.open();
    until("all entries are applied", () -> node.state().lastApplied() == 25);
  }
}
