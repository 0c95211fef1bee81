package io.rafty.vertx.cluster;

/** @deprecated has no function: {@link RaftClusterOptions} reads and writes its JSON itself */
@Deprecated
public class RaftClusterOptionsConverter {

  public RaftClusterOptionsConverter() {
  }
}
