package io.rafty.vertx;

/** @deprecated has no function: {@link RaftOptions} reads and writes its JSON itself */
@Deprecated
public class RaftOptionsConverter {

  public RaftOptionsConverter() {
  }
}
