package io.rafty.vertx.shared;

/**
 * An empty class that remains only for compatibility with earlier releases.
 *
 * @deprecated {@link SharedDataOptions} reads and writes its JSON itself
 */
@Deprecated
public class SharedDataOptionsConverter {

  public SharedDataOptionsConverter() {
  }
}
