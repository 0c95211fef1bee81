package io.rafty.vertx.service.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Writes documents with one Jackson generator for each thread, because a new generator costs more than small JSON. */
public final class ReusedGenerator {
  private static final int KEPT_BYTES = 4 << 10;

  private final JsonFactory factory;
  private final FastThreadLocal<@Nullable Output> idle = new FastThreadLocal<>();

  /** Creates generators with the limits of that factory. */
  public ReusedGenerator(JsonFactory factory) {
    this.factory = factory;
  }

  /** Returns the bytes of one value. {@code sizeCheck} may throw, so that a huge value is never in memory as JSON. */
  public byte[] write(Json.Writing writing, IntConsumer sizeCheck) throws IOException {
    Output output = idle.get();
    // a codec of the application may write another document meanwhile, and a failure leaves the generator unusable
    idle.set(null);
    output = output == null ? new Output(factory) : output;
    output.sizeCheck = sizeCheck;
    writing.to(output.generator);
    output.generator.flush();
    byte[] document = output.take();
    idle.set(output);
    return document;
  }

  private static final class Output extends OutputStream {
    private final JsonGenerator generator;
    private byte[] bytes = new byte[KEPT_BYTES];
    private int size;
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
      int needed = Math.addExact(size, length);
      sizeCheck.accept(needed);
      if (needed > bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.max(needed, 2 * bytes.length));
      }
      System.arraycopy(more, from, bytes, size, length);
      size += length;
    }

    private byte[] take() {
      byte[] document = Arrays.copyOf(bytes, size);
      bytes = bytes.length > KEPT_BYTES ? new byte[KEPT_BYTES] : bytes;
      size = 0;
      return document;
    }
  }
}
