package io.rafty.vertx;

/**
 * Has no function.
 *
 * @deprecated {@link SecurityOptions} reads and writes its JSON itself
 */
@Deprecated
public class SecurityOptionsConverter {

  public SecurityOptionsConverter() {
  }
}
