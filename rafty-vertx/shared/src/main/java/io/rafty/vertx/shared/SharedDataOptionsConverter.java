package io.rafty.vertx.shared;

/** @deprecated has no function: {@link SharedDataOptions} reads and writes its JSON itself */
@Deprecated
public class SharedDataOptionsConverter {

  public SharedDataOptionsConverter() {
  }
}
