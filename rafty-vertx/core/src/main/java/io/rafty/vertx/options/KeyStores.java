package io.rafty.vertx.options;

import java.util.Locale;

/** Tells key stores from PEM files by the endings of their names, for options and for those who read the files. */
public final class KeyStores {

  private KeyStores() {
  }

  /** True for a PKCS #12 store or a Java key store, and false for PEM. */
  public static boolean isStore(String file) {
    String name = file.toLowerCase(Locale.ROOT);
    return name.endsWith(".p12") || name.endsWith(".pfx") || isJks(file);
  }

  /** True for a Java key store. */
  public static boolean isJks(String file) {
    return file.toLowerCase(Locale.ROOT).endsWith(".jks");
  }
}
