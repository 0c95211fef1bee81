package io.rafty.vertx.testkit;

import io.rafty.vertx.Printable;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;

/** Shortens the application's bytes and objects to fit on one line of a message. */
final class ValueAbbreviator {

  private static final int MAX_LENGTH = 160;

  private ValueAbbreviator() {
  }

  /** The bytes around a position. Those that are not printable ASCII are escaped. */
  static String bytes(Buffer bytes, int around) {
    if (bytes.length() == 0) {
      return "(no bytes)";
    }
    int from = Math.max(0, Math.min(around - MAX_LENGTH / 2, bytes.length() - MAX_LENGTH));
    int to = Math.min(bytes.length(), from + MAX_LENGTH);
    StringBuilder text = new StringBuilder();
    for (byte each : bytes.getBytes(from, to)) {
      text.append(each >= ' ' && each <= '~' ? Character.toString(each) : "\\x" + HexFormat.of().toHexDigits(each));
    }
    return to - from == bytes.length() ? text.toString()
      : text + " (bytes " + from + " to " + to + " of " + bytes.length() + ")";
  }

  static String object(Object value) {
    String text = String.valueOf(value);
    return Printable.of(text.length() > MAX_LENGTH ? text.substring(0, MAX_LENGTH) + "..." : text);
  }
}
