package io.rafty.vertx.cluster;

/**
 * An empty class that remains only for compatibility with earlier releases.
 *
 * <p>Internal: applications should not use this type.
 *
 * @deprecated {@link RaftClusterOptions} reads and writes its JSON itself
 */
@Deprecated
public class RaftClusterOptionsConverter {

  public RaftClusterOptionsConverter() {
  }
}
