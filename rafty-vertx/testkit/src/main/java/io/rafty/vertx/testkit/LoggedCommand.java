package io.rafty.vertx.testkit;

/** A command at its place in the log, and the version that all members had reached there. */
record LoggedCommand(long index, long clusterMillis, int reached, CommandOrQuery input) {

  @Override
  public String toString() {
    return "entry " + index + ", the command " + input;
  }
}
