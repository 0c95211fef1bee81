package io.rafty.vertx.internal.storage.entries;

import io.netty.buffer.ByteBuf;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;

/**
 * A buffer together with its backing array. Using the array directly is faster: each access to a {@link Buffer} or a
 * {@code VarHandle} passes several layers of checks, which cost more than the rest of a command's work, and take the
 * JIT compiler long to optimize. Numbers are big-endian.
 */
public final class ArrayBackedBuffer {

  private final Buffer buffer;
  private final byte[] array;
  private final int start;
  private final int end;

  private ArrayBackedBuffer(Buffer buffer, ByteBuf inside) {
    this.buffer = buffer;
    this.array = inside.array();
    this.start = inside.arrayOffset();
    this.end = start + inside.readableBytes();
  }

  /** The bytes of a buffer, which must not change afterwards. They are copied only if they are not in an array. */
  public static ArrayBackedBuffer of(Buffer buffer) {
    ByteBuf inside = inside(buffer);
    return inside.hasArray() ? new ArrayBackedBuffer(buffer, inside) : of(Buffer.buffer(buffer.getBytes()));
  }

  /** A zero-filled buffer with a length of at least 1. It starts at position 0 of the array. */
  public static ArrayBackedBuffer allocate(int length) {
    return of(Buffer.buffer(length).setByte(length - 1, (byte) 0));
  }

  /**
   * Empties a buffer that {@link Buffer#buffer(int)} has created, and returns its capacity. This depends on how Vert.x
   * wraps its memory, so check the buffer's length afterwards.
   */
  public static int clear(Buffer buffer) {
    return inside(buffer).unwrap().clear().capacity();
  }

  private static ByteBuf inside(Buffer buffer) {
    return ((BufferInternal) buffer).getByteBuf();
  }

  public Buffer buffer() {
    return buffer;
  }

  public byte[] array() {
    return array;
  }

  /** The position of the first byte in the array. */
  public int start() {
    return start;
  }

  /** The position after the last byte. */
  public int end() {
    return end;
  }

  public int length() {
    return end - start;
  }

  /** The bytes between two positions of the array, without a copy. */
  public Buffer slice(int from, int to) {
    return from == to ? Buffer.buffer() : buffer.slice(from - start, to - start);
  }

  /** A copy of the bytes between two positions, which does not keep the array in memory. */
  public Buffer copy(int from, int to) {
    return Buffer.buffer(to - from).appendBytes(array, from, to - from);
  }

  public static long longAt(byte[] array, int at) {
    return ((long) intAt(array, at) << 32) | (intAt(array, at + Integer.BYTES) & 0xFFFFFFFFL);
  }

  public static int intAt(byte[] array, int at) {
    return (array[at] << 24) | ((array[at + 1] & 0xFF) << 16) | ((array[at + 2] & 0xFF) << 8) | (array[at + 3] & 0xFF);
  }

  public static void putLong(byte[] array, int at, long value) {
    putInt(array, at, (int) (value >>> 32));
    putInt(array, at + Integer.BYTES, (int) value);
  }

  public static void putInt(byte[] array, int at, int value) {
    array[at] = (byte) (value >>> 24);
    array[at + 1] = (byte) (value >>> 16);
    array[at + 2] = (byte) (value >>> 8);
    array[at + 3] = (byte) value;
  }
}
