package io.rafty.vertx.testkit;

import io.vertx.core.buffer.Buffer;

/**
 * A command or a query.
 *
 * @param machine the name of the state machine that it is for
 * @param label   how messages show it
 */
record CommandOrQuery(String machine, Buffer bytes, String label) {

  static CommandOrQuery of(String machine, Buffer bytes) {
    return new CommandOrQuery(machine, bytes.copy(), ValueAbbreviator.bytes(bytes, 0));
  }

  @Override
  public String toString() {
    return machine.isEmpty() ? label : label + " for '" + machine + "'";
  }
}
