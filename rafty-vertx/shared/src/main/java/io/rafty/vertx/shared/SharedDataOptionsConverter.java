package io.rafty.vertx.shared;

/**
 * An empty class that remains only for compatibility with earlier releases.
 *
 * <p>Internal: applications should not use this type.
 *
 * @deprecated {@link SharedDataOptions} reads and writes its JSON itself
 */
@Deprecated
public class SharedDataOptionsConverter {

  public SharedDataOptionsConverter() {
  }
}
