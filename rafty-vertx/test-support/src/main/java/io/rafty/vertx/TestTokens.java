package io.rafty.vertx;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Tokens for files of roles. */
public final class TestTokens {

  private TestTokens() {
  }

  /** The token of a caller. */
  public static String token(String caller) {
    return caller + "-" + "x".repeat(32);
  }

  /** What {@code sha256sum} prints for a text. */
  public static String digest(String text) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The line of a caller in a file of roles. */
  public static String line(String caller, String role) {
    return caller + " " + digest(token(caller)) + " " + role + "\n";
  }
}
