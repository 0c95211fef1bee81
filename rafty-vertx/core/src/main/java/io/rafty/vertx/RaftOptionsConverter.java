package io.rafty.vertx;

/**
 * An empty class that remains only for compatibility with earlier releases.
 *
 * @deprecated {@link RaftOptions} reads and writes its JSON itself
 */
@Deprecated
public class RaftOptionsConverter {

  public RaftOptionsConverter() {
  }
}
