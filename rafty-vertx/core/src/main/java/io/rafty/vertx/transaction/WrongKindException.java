package io.rafty.vertx.transaction;

/** The data was written by {@code Service.create}, and this server has another state machine, or the reverse. */
public final class WrongKindException extends IllegalStateException {

  /** How a service moves from one kind to the other. */
  public static final String MIGRATION = "To move from Service.of to Service.create: stop all writers, run 'rafty"
    + " backup', stop all servers and keep their data folders, run 'rafty restore' into a new folder, start that server"
    + " with Service.create, and let the others join it with empty folders";

  /** Creates the failure of a server that does, or does not, use {@code Service.create} for that state machine. */
  public WrongKindException(String name, boolean usesCreate) {
    super(usesCreate ? "this server runs '" + name + "' with Service.create, but its data was not written by"
      + " Service.create: start this server with the state machine that it had before, such as Service.of. " + MIGRATION
      : "the data of '" + name + "' was written by Service.create: start this server with Service.create. There is no"
      + " way back to Service.of, except through the data from before the move. " + MIGRATION);
  }
}
