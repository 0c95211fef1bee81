package io.rafty.vertx.shared;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.shared.MapChange.Kind;
import io.rafty.vertx.shared.SharedReply.Status;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The replicated state of locks, semaphores, elections, counters, maps and the service registry. Create a node with it,
 * and a {@link RaftSharedData} on each server to use it. The state is kept in memory, within the limits of {@link
 * SharedDataOptions}.
 *
 * <p>Leases and map entries expire by the cluster's time, which is part of the log: at the same command on every
 * server, and only when a command is applied. A command that cannot be decoded changes nothing, and its answer says so.
 */
public final class SharedStateMachine implements StateMachine {

  private final LongPolls polls = new LongPolls();
  private State state = new State();

  private SharedStateMachine() {
  }

  /** Creates a state machine with an empty state. */
  public static SharedStateMachine create() {
    return new SharedStateMachine();
  }

  @Override
  public String application() {
    return "rafty shared data";
  }

  /** As {@link #apply(long, long, Buffer)}, without advancing the time. */
  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    return apply(index, state.common().time(), command);
  }

  @Override
  public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
    long before = state.common().revision();
    Buffer reply = decode(command).map(readable -> state.apply(clusterMillis, readable)).orElseGet(() -> {
      state.advance(clusterMillis);
      return SharedReply.of(Status.BAD_COMMAND);
    }).encode();
    polls.touched(state, before, new ArrayList<>(state.common().touched()));
    return Future.succeededFuture(reply);
  }

  /** Renewals and releases are urgent: a server must not lose its locks because it is busy with other commands. */
  @Override
  public boolean isUrgent(Buffer command) {
    return Command.isUrgent(command);
  }

  private static Optional<Command> decode(Buffer bytes) {
    try {
      return Optional.of(Command.decode(bytes));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Answers a query of {@link RaftSharedData}; a long poll is answered when there is something to report. */
  @Override
  public Future<Buffer> query(Buffer bytes) {
    Query query;
    try {
      query = Query.decode(bytes);
    } catch (IllegalArgumentException e) {
      return Future.succeededFuture(SharedReply.of(Status.BAD_COMMAND).encode());
    }
    if (query instanceof Query.Changes changes) {
      return polls.ask(state, changes);
    } else if (query instanceof Query.Token token) {
      return polls.ask(state, token);
    }
    return Future.succeededFuture(answer(query).encode());
  }

  private SharedReply answer(Query query) {
    if (query instanceof Query.Get get) {
      Optional<Entry> entry = state.maps().get(get.map(), get.key());
      return new SharedReply(Status.OK, entry.map(Entry::revision).orElse(0L), entry.map(Entry::value), List.of());
    } else if (query instanceof Query.Size size) {
      return SharedReply.of(Status.OK, state.maps().map(size.map()).size());
    } else if (query instanceof Query.Entries entries) {
      return entries(entries.map(), entries.prefix());
    } else if (query instanceof Query.Keys keys) {
      return keys(keys.map());
    } else if (query instanceof Query.Count count) {
      return SharedReply.of(Status.OK, state.counter(count.counter()));
    } else if (query instanceof Query.Holders holders) {
      return holders(holders.name());
    } else if (query instanceof Query.Revision) {
      return SharedReply.of(Status.OK, state.common().revision());
    } else if (query instanceof Query.Forget forget) {
      polls.forget(state, forget.poller());
      return SharedReply.of(Status.OK);
    }
    return new SharedReply(Status.OK, state.common().time(),
      state.nextDue().map(due -> Buffer.buffer().appendLong(due)), List.of());
  }

  private SharedReply entries(String map, String prefix) {
    List<Change> found = new ArrayList<>();
    for (Map.Entry<String, Entry> each : state.maps().from(map, prefix).entrySet()) {
      if (!each.getKey().startsWith(prefix)) {
        break;
      }
      found.add(new Change(Kind.PUT, map, each.getKey(), each.getValue().revision(),
        Optional.of(each.getValue().value())));
    }
    return new SharedReply(Status.OK, state.common().revision(), Optional.empty(), found);
  }

  private SharedReply keys(String map) {
    return new SharedReply(Status.OK, state.common().revision(), Optional.empty(), state.maps().map(map).keySet()
      .stream().map(key -> new Change(Kind.PUT, "", key, 0, Optional.empty())).toList());
  }

  private SharedReply holders(String name) {
    List<Change> holders = state.semaphores().claims(name).stream().filter(Semaphores.Claim::isGranted)
      .map(claim -> new Change(Kind.PUT, "", "", claim.token(), Optional.of(claim.data()))).toList();
    return new SharedReply(Status.OK, state.common().revision(), Optional.empty(), holders);
  }

  /** Taken immediately: its parts are immutable, and their number is limited. */
  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return Future.succeededFuture(Optional.of(SharedSnapshot.of(state)));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    return SharedSnapshot.read(chunks).map(restored -> {
      long before = state.common().revision();
      state = restored;
      polls.replaced(state, before);
      return null;
    });
  }
}
