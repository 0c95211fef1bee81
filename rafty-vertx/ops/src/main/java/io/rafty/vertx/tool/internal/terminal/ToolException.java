package io.rafty.vertx.tool.internal.terminal;

import io.vertx.core.json.JsonObject;

/** The program cannot do what the user wants. The message is for the user. */
public class ToolException extends RuntimeException {

  private final ExitCode code;

  public ToolException(ExitCode code, String message) {
    super(message);
    this.code = code;
  }

  public ToolException(ExitCode code, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  public ExitCode code() {
    return code;
  }

  public JsonObject toJson() {
    return new JsonObject().put("error", code.name()).put("reason", getMessage());
  }
}
