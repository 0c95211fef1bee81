package io.rafty.vertx;

/**
 * Has no function.
 *
 * @deprecated {@link SnapshotOptions} reads and writes its JSON itself
 */
@Deprecated
public class SnapshotOptionsConverter {

  public SnapshotOptionsConverter() {
  }
}
