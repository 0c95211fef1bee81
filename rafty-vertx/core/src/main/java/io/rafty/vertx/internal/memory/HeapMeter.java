package io.rafty.vertx.internal.memory;

/** Measures a heap. All sizes are in bytes. */
public interface HeapMeter {

  /** A heap that is never measured, as in a simulation. */
  HeapMeter NONE = new HeapMeter() {
    @Override
    public long used() {
      return 0;
    }

    @Override
    public long survived() {
      return 0;
    }

    @Override
    public long survivedMajorCollection() {
      return 0;
    }
  };

  /** The bytes that are in use now, including all garbage. This is the only figure that is cheap to get. */
  long used();

  /** The bytes that were in use after the latest garbage collection. They include the garbage of the old generation. */
  long survived();

  /**
   * The bytes that were in use after the latest collection of the old generation, which may have been long ago. With a
   * concurrent collector, they include garbage: whatever was allocated or died during its cycle.
   */
  long survivedMajorCollection();

  /** For how many milliseconds the garbage collector has paused the process since its start. */
  default long pausedMillis() {
    return 0;
  }
}
