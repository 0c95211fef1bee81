package io.rafty.vertx.service.internal.state;

import com.fasterxml.jackson.core.JsonGenerator;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes a JSON document with the state as it was at one moment, a chunk at a time, while commands change the state.
 * When a chunk is full, the rest of each open collection is left out of the text, and inserted at its place later.
 */
public final class SnapshotWriter {

  private static final int CHUNK_BYTES = 32 << 10;
  /** Bounds the recursion of one step. */
  private static final int MAX_DEPTH = 50;
  /**
   * The length of the dummy prefix that is cut from a continued array. The prefix makes the generator write a comma
   * before the next element.
   */
  private static final int CONTINUATION_BYTES = "[0".length();

  /** The remaining elements of a JSON array. At least one element of that array must already have been written. */
  public interface Elements {

    /** Writes the next element, or returns false at the end. */
    boolean writeNext(JsonGenerator out) throws IOException;
  }

  private record Gap(int offset, Elements elements) {
  }

  private final StateStore store;
  private final int number;
  private final Map<StoredCollection, StoredCollection.Frozen> frozen = new HashMap<>();
  /**
   * The parts of the document that are still to be sent, in order. Each part is either JSON bytes or {@link Elements}.
   */
  private final Deque<Object> pending = new ArrayDeque<>();
  private final ByteArrayOutputStream text = new ByteArrayOutputStream();
  private final List<Gap> gaps = new ArrayList<>();
  private boolean closed;

  SnapshotWriter(StateStore store, int number) {
    this.store = store;
    this.number = number;
  }

  /** Begins the document, which may use {@link #write(JsonGenerator, Elements)} and {@link StateStore#writeState}. */
  public void begin(Json.Writing document) {
    render(document, false);
  }

  /** Writes elements now, as far as they fit into the chunk, and the others later. */
  public void write(JsonGenerator out, Elements elements) throws IOException {
    while (text.size() + out.getOutputBuffered() < CHUNK_BYTES
      && out.getOutputContext().getNestingDepth() < MAX_DEPTH) {
      if (!elements.writeNext(out)) {
        return;
      }
    }
    out.flush();
    gaps.add(new Gap(text.size(), elements));
  }

  private void write(JsonGenerator out, StateCollectionSerializer serializer, Object value, TypeSerializer.Rules rules)
      throws IOException {
    StoredCollection stored = serializer.stored(value);
    if (stored == null) {
      // a constructor has replaced the stored collection by an immutable collection, which has no id
      serializer.writeContent(out, StoredCollection.NO_ID, value, rules);
      return;
    }
    out.writeStartArray();
    out.writeNumber(stored.id);
    StoredCollection.Frozen content = frozen(stored);
    write(out, next -> {
      boolean more = content.writeNext(next, rules);
      if (!more) {
        stored.doneInSnapshot = number;
        frozen.remove(stored);
      }
      return more;
    });
    out.writeEndArray();
  }

  /** Returns the content of a collection as this snapshot sees it. The first call freezes that content. */
  StoredCollection.Frozen frozen(StoredCollection stored) {
    return frozen.computeIfAbsent(stored, StoredCollection::freeze);
  }

  private void render(Json.Writing writing, boolean continuation) {
    text.reset();
    gaps.clear();
    store.write(this::write, text, writing);
    byte[] bytes = text.toByteArray();
    int end = continuation ? bytes.length - 1 : bytes.length;
    for (int i = gaps.size() - 1; i >= 0; i--) {
      pending.push(Arrays.copyOfRange(bytes, gaps.get(i).offset, end));
      pending.push(gaps.get(i).elements);
      end = gaps.get(i).offset;
    }
    pending.push(Arrays.copyOfRange(bytes, continuation ? CONTINUATION_BYTES : 0, end));
  }

  /** The next chunk; empty at the end. */
  public Optional<Buffer> next() {
    if (closed) {
      throw new IllegalStateException("the snapshot was aborted, because an Error has interrupted a write, or the"
        + " state was replaced");
    }
    Buffer chunk = Buffer.buffer();
    while (chunk.length() < CHUNK_BYTES / 2 && !pending.isEmpty()) {
      Object next = pending.pop();
      if (next instanceof Elements elements) {
        render(out -> {
          out.writeStartArray();
          out.writeNumber(0);
          write(out, elements);
          out.writeEndArray();
        }, true);
      } else {
        chunk.appendBytes((byte[]) next);
      }
    }
    return chunk.length() == 0 ? Optional.empty() : Optional.of(chunk);
  }

  /** Releases the saved values. */
  public void close() {
    closed = true;
    frozen.clear();
    pending.clear();
    store.ended(this);
  }
}
