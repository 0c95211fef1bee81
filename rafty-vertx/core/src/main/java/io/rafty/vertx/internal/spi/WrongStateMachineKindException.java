package io.rafty.vertx.internal.spi;

/** Thrown if data written by {@code Service.create} is opened with another kind of state machine, or vice versa. */
public final class WrongStateMachineKindException extends IllegalStateException {

  /** The steps that convert the data of {@code Service.of}, which existed up to release f0f00534. */
  public static final String MIGRATION = "To convert the data of Service.of: run the old program on all servers, with"
    + " their data folders and its old rafty-vertx (Service.of exists up to release f0f00534). Stop all writers, and"
    + " run 'rafty backup'. Stop all servers, and keep their data folders. Run 'rafty restore' into a new folder, and"
    + " start only the new program, with Service.create, on that folder. Then let the other servers join it with"
    + " the new program and new, empty folders";

  /**
   * Creates the exception. {@code usesCreate} is true if this server uses {@code Service.create} for the named state
   * machine.
   */
  public WrongStateMachineKindException(String name, boolean usesCreate) {
    super(usesCreate ? "this server runs '" + name + "' with Service.create, but its data was not written by"
      + " Service.create: start this server with the program that it had before. " + MIGRATION
      : "the data of '" + name + "' was written by Service.create: start this server with Service.create");
  }
}
