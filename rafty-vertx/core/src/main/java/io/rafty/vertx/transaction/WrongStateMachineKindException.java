package io.rafty.vertx.transaction;

/** Thrown if data written by {@code Service.create} is opened with another kind of state machine, or vice versa. */
public final class WrongStateMachineKindException extends IllegalStateException {

  /** Instructions for moving a service from {@code Service.of} to {@code Service.create}. */
  public static final String MIGRATION = "To move from Service.of to Service.create: stop all writers, run 'rafty"
    + " backup', stop all servers and keep their data folders, run 'rafty restore' into a new folder, start that server"
    + " with Service.create, and let the others join it with empty folders";

  /**
   * Creates the exception. {@code usesCreate} is true if this server uses {@code Service.create} for the named state
   * machine.
   */
  public WrongStateMachineKindException(String name, boolean usesCreate) {
    super(usesCreate ? "this server runs '" + name + "' with Service.create, but its data was not written by"
      + " Service.create: start this server with the state machine that it had before, such as Service.of. " + MIGRATION
      : "the data of '" + name + "' was written by Service.create: start this server with Service.create. There is no"
      + " way back to Service.of, except through the data from before the move. " + MIGRATION);
  }
}
