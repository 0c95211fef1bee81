package io.rafty.vertx.client;

/**
 * An empty class that remains only for compatibility with earlier releases.
 *
 * <p>Internal: applications should not use this type.
 *
 * @deprecated {@link RaftClientOptions} reads and writes its JSON itself
 */
@Deprecated
public class RaftClientOptionsConverter {

  public RaftClientOptionsConverter() {
  }
}
