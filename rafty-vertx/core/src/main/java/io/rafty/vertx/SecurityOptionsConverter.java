package io.rafty.vertx;

/** @deprecated has no function: {@link SecurityOptions} reads and writes its JSON itself */
@Deprecated
public class SecurityOptionsConverter {

  public SecurityOptionsConverter() {
  }
}
