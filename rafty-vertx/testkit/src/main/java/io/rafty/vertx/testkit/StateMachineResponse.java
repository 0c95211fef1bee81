package io.rafty.vertx.testkit;

import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/**
 * A state machine's response to a command or query.
 *
 * @param bytes the result, or the message of a rejection
 */
record StateMachineResponse(boolean refused, Buffer bytes) {

  static StateMachineResponse of(@Nullable Buffer result) {
    return new StateMachineResponse(false, result == null ? Buffer.buffer() : result.copy());
  }

  static StateMachineResponse refusal(@Nullable String message) {
    return new StateMachineResponse(true, Buffer.buffer(String.valueOf(message)));
  }

  /** Formats both responses, one per line, around the first byte at which they differ. */
  String beside(String who, StateMachineResponse other, String whoElse) {
    int at = 0;
    while (at < Math.min(bytes.length(), other.bytes.length()) && bytes.getByte(at) == other.bytes.getByte(at)) {
      at++;
    }
    int width = Math.max(who.length(), whoElse.length());
    return line(who, width, at) + other.line(whoElse, width, at);
  }

  private String line(String who, int width, int at) {
    return "\n  " + who + ":" + " ".repeat(1 + width - who.length()) + (refused ? "fails with " : "")
      + ValueAbbreviator.bytes(bytes, at);
  }
}
