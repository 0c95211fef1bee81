package io.rafty.vertx.shared;

/** @deprecated unused: {@link SharedDataOptions} reads and writes its JSON itself */
@Deprecated
public class SharedDataOptionsConverter {

  public SharedDataOptionsConverter() {
  }
}
