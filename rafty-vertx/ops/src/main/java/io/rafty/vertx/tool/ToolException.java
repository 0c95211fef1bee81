package io.rafty.vertx.tool;

import io.vertx.core.json.JsonObject;

/** The program cannot do what the user wants. The message is for the user. */
class ToolException extends RuntimeException {

  private final ExitCode code;

  ToolException(ExitCode code, String message) {
    super(message);
    this.code = code;
  }

  ToolException(ExitCode code, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  ExitCode code() {
    return code;
  }

  JsonObject toJson() {
    return new JsonObject().put("error", code.name()).put("reason", getMessage());
  }
}
