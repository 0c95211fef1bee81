package io.rafty.vertx.shared;

import io.rafty.vertx.ChunkSource;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes and reads snapshots: a byte for the format; then parts, each with its length in 4 bytes and its kind in one;
 * at the end -1 and the number of parts. Servers with the same state write the same bytes.
 */
final class SharedSnapshot {

  private static final byte FORMAT = 1;
  private static final int END = -1;
  private static final int FULL_BYTES = 64 << 10;

  private static final byte HEAD = 0;
  private static final byte LEASE = 1;
  private static final byte COUNTER = 2;
  private static final byte CLAIM = 3;
  private static final byte ENTRY = 4;
  private static final byte CHANGE = 5;

  private SharedSnapshot() {
  }

  /** Writes the current state. Later commands do not change the snapshot, because its parts are immutable. */
  static ChunkSource of(State state) {
    List<Consumer<Buffer>> parts = parts(state);
    Iterator<Consumer<Buffer>> rest = parts.iterator();
    return new ChunkSource() {

      private Buffer chunk = Buffer.buffer().appendByte(FORMAT);
      private boolean ended;

      @Override
      public Future<Optional<Buffer>> next() {
        if (ended) {
          return Future.succeededFuture(Optional.empty());
        }
        while (rest.hasNext() && chunk.length() < FULL_BYTES) {
          int at = chunk.length();
          rest.next().accept(chunk.appendInt(0));
          chunk.setInt(at, chunk.length() - at - Integer.BYTES);
        }
        if (!rest.hasNext()) {
          ended = true;
          chunk.appendInt(END).appendInt(parts.size());
        }
        Buffer full = chunk;
        chunk = Buffer.buffer();
        return Future.succeededFuture(Optional.of(full));
      }
    };
  }

  private static List<Consumer<Buffer>> parts(State state) {
    List<Consumer<Buffer>> parts = new ArrayList<>();
    long time = state.common().time();
    long revision = state.common().revision();
    long dropped = state.maps().history().dropped();
    parts.add(out -> out.appendByte(HEAD).appendLong(time).appendLong(revision).appendLong(dropped));
    state.leases().all().forEach((id, lease) -> parts.add(out -> out.appendByte(LEASE).appendLong(id)
      .appendLong(lease.ttl()).appendLong(lease.deadline()).appendLong(lease.released())));
    state.counters().forEach((name, value) -> parts.add(out -> Bytes.text(out.appendByte(COUNTER), name)
      .appendLong(value)));
    state.semaphores().all().forEach((name, semaphore) -> semaphore.claims().forEach(claim -> parts.add(out ->
      claim.append(Bytes.text(out.appendByte(CLAIM), name).appendInt(semaphore.permits())))));
    state.maps().all().forEach((map, entries) -> entries.forEach((key, entry) -> parts.add(out ->
      entry.append(Bytes.key(Bytes.text(out.appendByte(ENTRY), map), key)))));
    state.maps().history().changes().forEach(change -> parts.add(out -> change.append(out.appendByte(CHANGE))));
    return parts;
  }

  /** Reads a state. Fails with {@link IllegalArgumentException} if the snapshot is incomplete or damaged. */
  static Future<State> read(ChunkSource chunks) {
    Parser parser = new Parser();
    return chunks.forEach(parser::take).map(done -> parser.whole()).recover(failure -> Future.failedFuture(
      failure instanceof IllegalArgumentException
        ? new IllegalArgumentException("not a snapshot of shared data: " + failure.getMessage(), failure) : failure));
  }

  private static final class Parser {

    private final State state = new State();
    private Buffer rest = Buffer.buffer();
    private boolean begun;
    private boolean ended;
    private int parts;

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
        if (bytes.getByte(at++) != FORMAT) {
          throw new IllegalArgumentException("its format is " + bytes.getByte(0) + " and should be " + FORMAT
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
        case LEASE -> state.leases().add(in.number(), new Leases.Lease(in.number(), in.number(),
          in.number()));
        case COUNTER -> state.add(in.text(), in.number());
        case CLAIM -> {
          String name = in.text();
          state.semaphores().add(in.count(), Semaphores.Claim.read(name, in));
        }
        case ENTRY -> state.maps().add(in.text(), in.key(), Entry.read(in));
        case CHANGE -> state.maps().history().add(Change.read(in));
        default -> throw new IllegalArgumentException("there is no part with the number " + kind);
      }
      in.end();
    }
  }
}
