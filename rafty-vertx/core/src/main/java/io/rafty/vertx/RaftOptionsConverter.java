package io.rafty.vertx;

/**
 * Has no function.
 *
 * @deprecated {@link RaftOptions} reads and writes its JSON itself
 */
@Deprecated
public class RaftOptionsConverter {

  public RaftOptionsConverter() {
  }
}
