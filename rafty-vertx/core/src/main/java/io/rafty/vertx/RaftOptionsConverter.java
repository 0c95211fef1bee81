package io.rafty.vertx;

/** @deprecated does nothing: {@link RaftOptions} reads and writes its JSON itself */
@Deprecated
public class RaftOptionsConverter {

  public RaftOptionsConverter() {
  }
}
