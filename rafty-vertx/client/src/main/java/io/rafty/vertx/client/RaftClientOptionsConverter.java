package io.rafty.vertx.client;

/** @deprecated has no function: {@link RaftClientOptions} reads and writes its JSON itself */
@Deprecated
public class RaftClientOptionsConverter {

  public RaftClientOptionsConverter() {
  }
}
