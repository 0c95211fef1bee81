package io.rafty.vertx.log.files;

import java.util.function.Function;

/**
 * Where the files of a log or a snapshot store are, and how it was created. A repair needs a new instance.
 *
 * @param create       creates an instance of the same kind in a folder
 * @param segmentBytes the size of the files of a log; 0 for snapshots
 */
public record StorageLocation<T>(String folder, Function<String, T> create, int segmentBytes) {

  /** A new instance in the same folder, which is not open yet. */
  public T newInstance() {
    return create.apply(folder);
  }
}
