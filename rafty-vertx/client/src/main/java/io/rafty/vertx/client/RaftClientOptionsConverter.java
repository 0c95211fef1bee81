package io.rafty.vertx.client;

/** @deprecated unused: {@link RaftClientOptions} reads and writes its JSON itself */
@Deprecated
public class RaftClientOptionsConverter {

  public RaftClientOptionsConverter() {
  }
}
