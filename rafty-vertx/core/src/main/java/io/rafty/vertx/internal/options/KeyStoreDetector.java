package io.rafty.vertx.internal.options;

import java.util.Locale;

/** Distinguishes key stores from PEM files by their file extension. */
public final class KeyStoreDetector {

  private KeyStoreDetector() {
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
