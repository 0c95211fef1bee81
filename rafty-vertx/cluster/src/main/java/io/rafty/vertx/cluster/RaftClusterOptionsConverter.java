package io.rafty.vertx.cluster;

/**
 * An empty class that remains only for compatibility with earlier releases.
 *
 * @deprecated {@link RaftClusterOptions} reads and writes its JSON itself
 */
@Deprecated
public class RaftClusterOptionsConverter {

  public RaftClusterOptionsConverter() {
  }
}
