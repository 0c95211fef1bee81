package io.rafty.vertx.cluster;

/** @deprecated unused: {@link RaftClusterOptions} reads and writes its JSON itself */
@Deprecated
public class RaftClusterOptionsConverter {

  public RaftClusterOptionsConverter() {
  }
}
