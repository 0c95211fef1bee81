package io.rafty.vertx.internal.storage;

import java.util.function.Function;

/**
 * The folder of a log or a snapshot store, and a factory for it. A repair uses this to create a new instance.
 *
 * @param create       creates a log or store of the same kind in a folder
 * @param segmentBytes the size of the log's segment files; 0 for a snapshot store
 */
public record StorageLocation<T>(String folder, Function<String, T> create, int segmentBytes) {

  /** A new instance in the same folder, which is not open yet. */
  public T newInstance() {
    return create.apply(folder);
  }
}
