package io.rafty.vertx.client;

/**
 * Has no function.
 *
 * @deprecated {@link RaftClientOptions} reads and writes its JSON itself
 */
@Deprecated
public class RaftClientOptionsConverter {

  public RaftClientOptionsConverter() {
  }
}
