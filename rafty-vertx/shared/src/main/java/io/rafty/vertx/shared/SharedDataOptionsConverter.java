package io.rafty.vertx.shared;

/**
 * Has no function.
 *
 * @deprecated {@link SharedDataOptions} reads and writes its JSON itself
 */
@Deprecated
public class SharedDataOptionsConverter {

  public SharedDataOptionsConverter() {
  }
}
