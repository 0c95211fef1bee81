package io.rafty.vertx.testkit;

/** A command at its place in the log. */
record Command(long index, long clusterMillis, Input input) {

  @Override
  public String toString() {
    return "entry " + index + ", the command " + input;
  }
}
