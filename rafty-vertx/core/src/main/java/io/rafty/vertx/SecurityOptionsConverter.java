package io.rafty.vertx;

/** @deprecated does nothing: {@link SecurityOptions} reads and writes its JSON itself */
@Deprecated
public class SecurityOptionsConverter {

  public SecurityOptionsConverter() {
  }
}
