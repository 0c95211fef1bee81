package io.rafty.vertx.cluster;

/**
 * Has no function.
 *
 * @deprecated {@link RaftClusterOptions} reads and writes its JSON itself
 */
@Deprecated
public class RaftClusterOptionsConverter {

  public RaftClusterOptionsConverter() {
  }
}
