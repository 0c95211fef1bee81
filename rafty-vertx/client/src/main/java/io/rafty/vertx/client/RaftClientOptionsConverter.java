package io.rafty.vertx.client;

/**
 * An empty class that remains only for compatibility with earlier releases.
 *
 * @deprecated {@link RaftClientOptions} reads and writes its JSON itself
 */
@Deprecated
public class RaftClientOptionsConverter {

  public RaftClientOptionsConverter() {
  }
}
