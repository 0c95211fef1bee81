package io.rafty.vertx.service.state;

import io.rafty.vertx.service.json.ObjectSerializer;

/**
 * Thrown if a command moves data into a field whose version not all members have reached. The command can be retried
 * once they have.
 */
public final class EarlyMoveException extends UnstorableException {

  EarlyMoveException(String from, ObjectSerializer.Part to) {
    super("the command takes data out of " + from + " and adds data to " + to.label() + ", which stays empty until all"
      + " members have reached version " + to.since());
  }
}
