package io.rafty.vertx.internal.memory;

/** Estimates how many bytes of the heap objects take on a 64-bit JVM. */
public final class ObjectSizes {

  /** The size of a reference in bytes. HotSpot sets the system property only if references are compressed. */
  public static final int REFERENCE = System.getProperty("java.vm.compressedOopsMode") == null ? 8 : 4;

  private static final int HEADER = 12;
  private static final int ARRAY_HEADER = 16;
  private static final long ALIGNMENT = 8;
  /** The size of a G1 region. G1 gives whole regions to an array that is larger than half a region. */
  private static final long REGION = Math.min(32 << 20, Long.highestOneBit(Math.max(1 << 20, HeapShare.heap() / 2048)));
  private static final long STRING = object(1, 6);
  private static final long BUFFER = object(1, 0) + object(3, 40);

  private ObjectSizes() {
  }

  /** The size of an object with the given number of references, and the given bytes of primitive fields. */
  public static long object(int references, int primitiveBytes) {
    return aligned(HEADER + (long) references * REFERENCE + primitiveBytes, ALIGNMENT);
  }

  /** The size of an array whose elements take the given number of bytes. */
  public static long array(long bytes) {
    return aligned(ARRAY_HEADER + bytes, ARRAY_HEADER + bytes > REGION / 2 ? REGION : ALIGNMENT);
  }

  /** The size of a string. It takes two bytes for each character if any of its characters is not in Latin-1. */
  public static long string(String text) {
    int bits = 0;
    for (int i = 0; i < text.length(); i++) {
      bits |= text.charAt(i);
    }
    return text.isEmpty() ? 0 : STRING + array((bits > 0xFF ? 2L : 1L) * text.length());
  }

  /** The size of a Vert.x {@code Buffer} with the given length. */
  public static long buffer(int length) {
    return BUFFER + array(length);
  }

  private static long aligned(long bytes, long unit) {
    return (bytes + unit - 1) & -unit;
  }
}
