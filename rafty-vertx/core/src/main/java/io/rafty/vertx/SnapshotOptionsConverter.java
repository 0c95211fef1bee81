package io.rafty.vertx;

/** @deprecated does nothing: {@link SnapshotOptions} reads and writes its JSON itself */
@Deprecated
public class SnapshotOptionsConverter {

  public SnapshotOptionsConverter() {
  }
}
