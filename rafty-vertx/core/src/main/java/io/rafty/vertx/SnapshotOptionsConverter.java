package io.rafty.vertx;

/**
 * An empty class that remains only for compatibility with earlier releases.
 *
 * <p>Internal: applications should not use this type.
 *
 * @deprecated {@link SnapshotOptions} reads and writes its JSON itself
 */
@Deprecated
public class SnapshotOptionsConverter {

  public SnapshotOptionsConverter() {
  }
}
