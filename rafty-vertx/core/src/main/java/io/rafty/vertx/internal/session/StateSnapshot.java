package io.rafty.vertx.internal.session;

import io.rafty.vertx.ChunkSource;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The states of all state machines of a node in one snapshot: the number of machines with a name; for each of them the
 * name and the chunks of its state; then the state of the machine without a name, up to the end.
 */
final class StateSnapshot {

  static final int END = -1;

  private StateSnapshot() {
  }

  /** Joins snapshots that began at the same moment. */
  static ChunkSource of(SortedMap<String, ChunkSource> named, ChunkSource unnamed) {
    List<ChunkSource> parts = new ArrayList<>();
    parts.add(ChunkSource.of(Buffer.buffer().appendInt(named.size())));
    named.forEach((name, state) -> {
      parts.add(ChunkSource.of(Buffer.buffer().appendByte((byte) name.length()).appendString(name)));
      parts.add(new Framed(state));
    });
    parts.add(unnamed);
    return new JoinedChunks(parts);
  }

  /** Restores the state of a machine. Fails if this server has no machine of that name. */
  interface Restorer {

    Future<Void> restore(String name, ChunkSource state);
  }

  /** Restores all states, one after the other. */
  static Future<Void> read(ChunkSource chunks, String unnamed, Restorer restorer) {
    Cut cut = new Cut(chunks);
    return cut.exactly(Integer.BYTES).compose(count -> named(cut, count.getInt(0), restorer))
      .compose(done -> restorer.restore(unnamed, cut::rest));
  }

  private static Future<Void> named(Cut cut, int left, Restorer restorer) {
    if (left < 0) {
      throw new IllegalStateException("the snapshot has an invalid number of states: " + left);
    }
    if (left == 0) {
      return Future.succeededFuture();
    }
    return cut.exactly(Byte.BYTES).compose(length -> cut.exactly(length.getUnsignedByte(0))).compose(name -> {
      Part state = new Part(cut);
      // a state machine need not read its state to the end, or at all
      return restorer.restore(name.toString(), state).compose(done -> state.forEach(unread -> { }));
    }).compose(done -> named(cut, left - 1, restorer));
  }

  /** The state of one machine: each chunk preceded by its length, and {@link #END} at the end. */
  private static final class Framed implements ChunkSource {

    private final ChunkSource state;
    private boolean over;

    private Framed(ChunkSource state) {
      this.state = state;
    }

    /** Skips empty chunks, so that each chunk has at least one byte. */
    @Override
    public Future<Optional<Buffer>> next() {
      if (over) {
        return Future.succeededFuture(Optional.empty());
      }
      Buffer framed = Buffer.buffer();
      return state.forEachWhile(piece -> {
        if (piece.length() > 0) {
          framed.appendInt(piece.length()).appendBuffer(piece);
        }
        return piece.length() == 0;
      }).map(done -> {
        over = framed.length() == 0;
        return Optional.of(over ? framed.appendInt(END) : framed);
      });
    }

    @Override
    public void close() {
      state.close();
    }
  }

  /** A source from which any number of bytes can be taken. */
  private static final class Cut {

    private final ChunkSource source;
    private Buffer held = Buffer.buffer();
    private int position;

    private Cut(ChunkSource source) {
      this.source = source;
    }

    /** The remaining data, chunk by chunk. */
    private Future<Optional<Buffer>> rest() {
      return position == held.length() ? source.next() : some(held.length()).map(Optional::of);
    }

    /** Takes exactly {@code count} bytes. */
    private Future<Buffer> exactly(int count) {
      return count == 0 ? Future.succeededFuture(Buffer.buffer()) : some(count).compose(begun ->
        begun.length() == count ? Future.succeededFuture(begun)
          : exactly(count - begun.length()).map(more -> Buffer.buffer().appendBuffer(begun).appendBuffer(more)));
    }

    /** Takes the bytes that are available, at least one and at most {@code most}. */
    private Future<Buffer> some(int most) {
      if (position == held.length()) {
        return source.next().compose(piece -> {
          held = piece.orElseThrow(() -> new IllegalStateException("the snapshot is truncated: it ends in the middle of"
            + " a state"));
          position = 0;
          return some(most);
        });
      }
      int begin = position;
      position = begin + Math.min(most, held.length() - begin);
      // a copy, because the receiver may append to it
      return Future.succeededFuture(held.getBuffer(begin, position));
    }
  }

  /** The state of one machine as a source of its own, which ends before the whole snapshot does. */
  private static final class Part implements ChunkSource {

    private final Cut cut;
    /** The bytes left in the current chunk; {@link #END} after the last one. */
    private int left;

    private Part(Cut cut) {
      this.cut = cut;
    }

    @Override
    public Future<Optional<Buffer>> next() {
      if (left == END) {
        return Future.succeededFuture(Optional.empty());
      }
      if (left == 0) {
        return cut.exactly(Integer.BYTES).compose(length -> {
          left = length.getInt(0);
          if (left < 1 && left != END) {
            throw new IllegalStateException("the snapshot has a piece of " + left + " bytes");
          }
          return next();
        });
      }
      return cut.some(left).map(piece -> {
        left -= piece.length();
        return Optional.of(piece);
      });
    }
  }
}
