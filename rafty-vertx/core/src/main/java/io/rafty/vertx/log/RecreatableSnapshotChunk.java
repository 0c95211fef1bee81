package io.rafty.vertx.log;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The bytes of a snapshot chunk, with a function that recreates them. A chunk passes through the node as a {@link
 * Buffer}, which only Vert.x can implement, so this class is the Netty buffer inside it.
 */
final class RecreatableSnapshotChunk extends UnpooledHeapByteBuf {

  private final Supplier<byte[]> source;

  private RecreatableSnapshotChunk(byte[] bytes, Supplier<byte[]> source) {
    super(UnpooledByteBufAllocator.DEFAULT, bytes, bytes.length);
    this.source = source;
  }

  /**
   * Creates a buffer with the bytes that {@code source} returns. The buffer is read-only, so that its content always
   * equals what the source would recreate.
   */
  static Buffer of(Supplier<byte[]> source) {
    return BufferInternal.buffer(new RecreatableSnapshotChunk(source.get(), source).asReadOnly());
  }

  /** The function that recreates the bytes of a buffer; empty unless the buffer is one complete chunk of this class. */
  static Optional<Supplier<byte[]>> sourceOf(Buffer buffer) {
    ByteBuf bytes = buffer instanceof BufferInternal internal ? internal.getByteBuf() : null;
    while (bytes != null && !(bytes instanceof RecreatableSnapshotChunk)) {
      bytes = bytes.unwrap();
    }
    return bytes instanceof RecreatableSnapshotChunk chunk && chunk.capacity() == buffer.length()
      ? Optional.of(chunk.source)
      : Optional.empty();
  }
}
