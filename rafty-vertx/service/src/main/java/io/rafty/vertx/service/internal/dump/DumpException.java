package io.rafty.vertx.service.internal.dump;

/** The state cannot be dumped as requested. The message says why, and what to do. */
public final class DumpException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** What is wrong. */
  public enum Kind {
    /** The path is not well formed. */
    INVALID_PATH,
    /** The state has nothing at the path, or the path cannot be followed without a schema. */
    NOT_FOUND,
    /** The snapshot belongs to another kind of state machine. */
    NOT_A_SERVICE,
    /** The snapshot belongs to a service, but this release cannot read it. */
    UNREADABLE
  }

  private final Kind kind;

  DumpException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
