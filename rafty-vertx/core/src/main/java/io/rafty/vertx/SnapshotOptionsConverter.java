package io.rafty.vertx;

/** @deprecated has no function: {@link SnapshotOptions} reads and writes its JSON itself */
@Deprecated
public class SnapshotOptionsConverter {

  public SnapshotOptionsConverter() {
  }
}
