package io.rafty.vertx.service.state;

import io.rafty.vertx.service.json.ObjectSerializer;

/** A command moves data into a field whose version is not reached. It can be retried once that version is reached. */
public final class EarlyMoveException extends UnstorableException {

  EarlyMoveException(String from, ObjectSerializer.Part to) {
    super("the command takes data out of " + from + " and adds data to " + to.label() + ", which stays empty until all"
      + " members have reached version " + to.since());
  }
}
