package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Entry;
import io.rafty.vertx.shared.internal.format.QuotaCountedItem;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Writes and reads snapshots: a byte for the format; then parts, each with its length in 4 bytes and its kind in one;
 * at the end -1 and the number of parts. Servers with the same state and history write the same bytes. Format 2
 * is written only if there are parts of the kind {@link #GAP}.
 */
public final class SharedSnapshot {

  private static final byte WITHOUT_GAPS = 1;
  private static final byte FORMAT = 2;
  private static final int END = -1;
  private static final int FULL_BYTES = 64 << 10;

  private static final byte HEAD = 0;
  private static final byte LEASE = 1;
  private static final byte COUNTER = 2;
  private static final byte CLAIM = 3;
  private static final byte ENTRY = 4;
  private static final byte CHANGE = 5;
  private static final byte GAP = 6;

  private SharedSnapshot() {
  }

  /**
   * Writes the state as it is now, whatever later commands do. The chunks can be made again from the items, which they
   * share with the state: so a store in memory needs no copy.
   *
   * @param withHistory false to write the recent changes as dropped
   */
  public static ChunkSource of(State state, WorkSlicer pace, boolean withHistory) {
    long time = state.common().time();
    long revision = state.common().revision();
    History history = state.maps().history();
    List<History.Gap> gaps = history.gaps();
    Writer writer = new Writer(pace, gaps.isEmpty() ? WITHOUT_GAPS : FORMAT);
    long dropped = withHistory ? history.dropped() : history.latest();
    writer.add(HEAD, List.of(time), 1, head -> 0,
      (head, out) -> out.appendLong(head).appendLong(revision).appendLong(dropped));
    writer.add(GAP, gaps, gaps.size(), gap -> 0, (gap, out) -> out.appendLong(gap.after()).appendLong(gap.before()));
    writer.add(LEASE, state.leases().all(), (lease, out) -> out.appendLong(lease.id()).appendLong(lease.ttl())
      .appendLong(lease.deadline()).appendLong(lease.released()));
    writer.add(COUNTER, state.counters(),
      (counter, out) -> Bytes.text(out, counter.name()).appendLong(counter.value()));
    writer.add(CLAIM, state.semaphores().all(), Semaphores.Claim::append);
    writer.add(ENTRY, state.maps().freeze(), Entry::append);
    List<Change> changes = history.since(dropped);
    writer.add(CHANGE, changes, changes.size(), Change::size, Change::append);
    return writer;
  }

  /** The parts of one kind that are still to be written. */
  private record Section<T>(byte kind, Iterator<T> rest, ToLongFunction<T> size, BiConsumer<T, Buffer> fields) {

    private void moveTo(Chunk chunk) {
      ArrayList<T> items = new ArrayList<>();
      while (rest.hasNext() && chunk.size < FULL_BYTES) {
        T item = rest.next();
        items.add(item);
        chunk.size += size.applyAsLong(item);
      }
      items.trimToSize();
      chunk.items += items.size();
      chunk.runs.add(run(kind, items, fields));
    }

    /** Static, because a chunk must not keep the rest of the section in memory. */
    private static <T> Consumer<Buffer> run(byte kind, List<T> items, BiConsumer<T, Buffer> fields) {
      return out -> items.forEach(item -> {
        int at = out.length();
        fields.accept(item, out.appendInt(0).appendByte(kind));
        out.setInt(at, out.length() - at - Integer.BYTES);
      });
    }
  }

  /** How to write a chunk. */
  private static final class Chunk {

    private final List<Consumer<Buffer>> runs = new ArrayList<>(1);
    private int items;
    private long size;

    private byte[] bytes() {
      Buffer out = Buffer.buffer((int) size);
      runs.forEach(run -> run.accept(out));
      return out.getBytes();
    }
  }

  private static final class Writer implements ChunkSource {

    private final WorkSlicer pace;
    private final byte format;
    private final Deque<Section<?>> sections = new ArrayDeque<>();
    private int parts;
    private boolean begun;

    private Writer(WorkSlicer pace, byte format) {
      this.pace = pace;
      this.format = format;
    }

    private <T
        extends QuotaCountedItem> void add(byte kind, ImmutableSortedTree<T> items, BiConsumer<T, Buffer> fields) {
      add(kind, items, items.size(), QuotaCountedItem::size, fields);
    }

    private <T> void add(byte kind, Iterable<T> items, int count, ToLongFunction<T> size,
                         BiConsumer<T, Buffer> fields) {
      sections.add(new Section<>(kind, items.iterator(), size, fields));
      parts += count;
    }

    @Override
    public Future<Optional<Buffer>> next() {
      if (sections.isEmpty()) {
        return Future.succeededFuture(Optional.empty());
      }
      Chunk chunk = new Chunk();
      if (!begun) {
        begun = true;
        // a copy, because a chunk must not keep this writer in memory
        byte first = format;
        chunk.runs.add(out -> out.appendByte(first));
      }
      while (!sections.isEmpty() && chunk.size < FULL_BYTES) {
        sections.peek().moveTo(chunk);
        if (!sections.peek().rest.hasNext()) {
          sections.remove();
        }
      }
      if (sections.isEmpty()) {
        int all = parts;
        chunk.runs.add(out -> out.appendInt(END).appendInt(all));
      }
      Buffer bytes = InMemorySnapshots.reproducible(chunk::bytes);
      return pace.spend(WorkSlicer.units(chunk.items, bytes.length())).map(Optional.of(bytes));
    }
  }

  /**
   * Reads a snapshot into an empty state. Fails with {@link IllegalArgumentException} if it is incomplete or damaged.
   */
  public static Future<State> read(ChunkSource chunks, State empty, WorkSlicer pace) {
    Parser parser = new Parser(empty);
    ChunkSource paced = () -> pace.spend(parser.takeWork()).compose(rested -> chunks.next());
    return paced.forEach(parser::take).map(done -> parser.whole()).recover(failure -> Future.failedFuture(
      failure instanceof IllegalArgumentException
        ? new IllegalArgumentException("not a snapshot of shared data: " + failure.getMessage(), failure) : failure));
  }

  private static final class Parser {

    private final State state;
    private Buffer rest = Buffer.buffer();
    private boolean begun;
    private boolean ended;
    private int parts;
    private int work;

    private Parser(State state) {
      this.state = state;
    }

    /** The units of work since the last call. */
    private int takeWork() {
      int units = work;
      work = 0;
      return units;
    }

    /** The state, when all chunks were read. */
    private State whole() {
      if (!ended) {
        throw new IllegalArgumentException("it ends too early");
      }
      return state;
    }

    private void take(Buffer chunk) {
      Buffer bytes = rest.length() == 0 ? chunk : rest.appendBuffer(chunk);
      int at = 0;
      if (!begun && bytes.length() > 0) {
        begun = true;
        byte format = bytes.getByte(at++);
        if (format != WITHOUT_GAPS && format != FORMAT) {
          throw new IllegalArgumentException("its format is " + format + " and should be 1 or " + FORMAT
            + ": start the server with the version that wrote it");
        }
      }
      while (bytes.length() - at >= 2 * Integer.BYTES) {
        int length = bytes.getInt(at);
        at += Integer.BYTES;
        if (ended || length < END) {
          throw new IllegalArgumentException("a part has the length " + length + (ended ? " after the end" : ""));
        }
        if (length == END) {
          end(bytes.getInt(at));
          at += Integer.BYTES;
        } else if (bytes.length() - at >= length) {
          part(new Bytes.In(bytes.slice(at, at + length)));
          at += length;
          work += WorkSlicer.units(2, length);
        } else {
          at -= Integer.BYTES;
          break;
        }
      }
      if (ended && at < bytes.length()) {
        throw new IllegalArgumentException("there are bytes after its end");
      }
      rest = bytes.getBuffer(at, bytes.length());
    }

    private void end(int count) {
      if (count != parts) {
        throw new IllegalArgumentException("it has " + parts + " parts and should have " + count);
      }
      ended = true;
    }

    private void part(Bytes.In in) {
      parts++;
      byte kind = in.octet();
      switch (kind) {
        case HEAD -> {
          state.common().restore(in.number(), in.number());
          state.maps().history().droppedUpTo(in.number());
        }
        case LEASE -> state.leases().add(new Leases.Lease(in.number(), in.number(), in.number(), in.number()));
        case COUNTER -> state.add(new State.Count(in.text(), in.number()));
        case CLAIM -> state.semaphores().add(Semaphores.Claim.read(in));
        case ENTRY -> state.maps().add(Entry.read(in));
        case CHANGE -> state.maps().history().add(Change.read(in));
        case GAP -> state.maps().history().add(new History.Gap(in.number(), in.number()));
        default -> throw new IllegalArgumentException("there is no part with the number " + kind);
      }
      in.end();
    }
  }
}
