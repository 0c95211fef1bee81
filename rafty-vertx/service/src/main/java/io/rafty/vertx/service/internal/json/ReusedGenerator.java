package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.FastThreadLocal;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes documents with one Jackson generator for each thread, because creating a generator costs more than writing a
 * small document.
 */
public final class ReusedGenerator {
  private static final int KEPT_BYTES = 4 << 10;
  /**
   * The size of a chunk. It is far below half of the G1 collector's smallest region, because G1 allocates whole regions
   * for any larger array.
   */
  private static final int CHUNK_BYTES = 64 << 10;

  private final JsonFactory factory;
  private final FastThreadLocal<@Nullable Output> idle = new FastThreadLocal<>();

  /** Creates generators with the limits of that factory. */
  public ReusedGenerator(JsonFactory factory) {
    this.factory = factory;
  }

  /**
   * Encodes one value. {@code sizeCheck} is called with the number of bytes written so far, and may throw, so that the
   * JSON of a huge value is never completely in memory.
   */
  public byte[] write(Json.Writing writing, IntConsumer sizeCheck) throws IOException {
    Output output = fill(writing, sizeCheck, Integer.MAX_VALUE);
    byte[] document = output.take();
    idle.set(output);
    return document;
  }

  /**
   * Like {@link #write}, for a value that may be large. The result consists of small chunks, so it needs neither a
   * large array nor spare capacity.
   */
  Buffer writeInChunks(Json.Writing writing, IntConsumer sizeCheck) throws IOException {
    Output output = fill(writing, sizeCheck, CHUNK_BYTES);
    Buffer document = output.takeChunks();
    idle.set(output);
    return document;
  }

  private Output fill(Json.Writing writing, IntConsumer sizeCheck, int chunkBytes) throws IOException {
    Output output = idle.get();
    // remove the generator from the thread's cache while it is in use, because an application's codec may write another
    // document meanwhile, and because a failure leaves the generator unusable
    idle.set(null);
    output = output == null ? new Output(factory) : output;
    output.sizeCheck = sizeCheck;
    output.chunkBytes = chunkBytes;
    writing.to(output.generator);
    output.generator.flush();
    return output;
  }

  private static final class Output extends OutputStream {
    private final JsonGenerator generator;
    /** The chunks that precede {@link #bytes}. */
    private final List<byte[]> chunks = new ArrayList<>();
    private byte[] bytes = new byte[KEPT_BYTES];
    private int size;
    private int sizeWithChunks;
    private int chunkBytes;
    private IntConsumer sizeCheck = any -> { };

    private Output(JsonFactory factory) throws IOException {
      this.generator = factory.createGenerator(this).setRootValueSeparator(null);
    }

    @Override
    public void write(int single) {
      write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] more, int from, int length) {
      sizeWithChunks = Math.addExact(sizeWithChunks, length);
      sizeCheck.accept(sizeWithChunks);
      if (size + length > chunkBytes) {
        chunks.add(Arrays.copyOf(bytes, size));
        size = 0;
      }
      if (size + length > bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.max(size + length, 2 * bytes.length));
      }
      System.arraycopy(more, from, bytes, size, length);
      size += length;
    }

    private byte[] take() {
      byte[] document = Arrays.copyOf(bytes, size);
      bytes = bytes.length > KEPT_BYTES ? new byte[KEPT_BYTES] : bytes;
      size = 0;
      sizeWithChunks = 0;
      return document;
    }

    private Buffer takeChunks() {
      if (chunks.isEmpty()) {
        return Buffer.buffer(take());
      }
      chunks.add(take());
      Buffer document = BufferInternal.buffer(Unpooled.wrappedBuffer(chunks.toArray(byte[][]::new)));
      chunks.clear();
      return document;
    }
  }
}
