package io.rafty.vertx.testkit;

import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/**
 * What a state machine has said.
 *
 * @param bytes the result, or the message of a refusal
 */
record MachineResponse(boolean refused, Buffer bytes) {

  static MachineResponse of(@Nullable Buffer result) {
    return new MachineResponse(false, result == null ? Buffer.buffer() : result.copy());
  }

  static MachineResponse refusal(@Nullable String message) {
    return new MachineResponse(true, Buffer.buffer(String.valueOf(message)));
  }

  /** Two lines, one for each answer, that show the place where they begin to differ. */
  String beside(String who, MachineResponse other, String whoElse) {
    int at = 0;
    while (at < Math.min(bytes.length(), other.bytes.length()) && bytes.getByte(at) == other.bytes.getByte(at)) {
      at++;
    }
    int width = Math.max(who.length(), whoElse.length());
    return line(who, width, at) + other.line(whoElse, width, at);
  }

  private String line(String who, int width, int at) {
    return "\n  " + who + ":" + " ".repeat(1 + width - who.length()) + (refused ? "fails with " : "")
      + MessageExcerpts.bytes(bytes, at);
  }
}
