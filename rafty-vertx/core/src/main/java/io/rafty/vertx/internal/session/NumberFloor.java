package io.rafty.vertx.internal.session;

import io.rafty.vertx.internal.spi.BuiltInStateMachine;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;

/**
 * The floors to which a restore or a recovery raises the counters of each {@link BuiltInStateMachine}.
 *
 * <p>They are stored as JSON in a plain envelope, for a state machine name that no application can use. No client can
 * therefore send them.
 *
 * <p>The log index never jumps, because envelopes store it in 48 bits. Instead, the key-value store adds an offset to
 * the index, and a service adds one to the event numbers that readers see. The attributes of each snapshot list all
 * floors, so a state machine that is added later gets the same numbers on every server.
 *
 * @param floor the floor for all numbers but ids
 * @param idFloor the floor for ids
 */
public record NumberFloor(long floor, long idFloor) {

  static final String MACHINE = "numbers after a restore";

  /** The entry that applies these floors. It does not advance the cluster's time. */
  public LogEntry toEntry(long index, long term) {
    Buffer json = JsonObject.of("floor", floor, "idFloor", idFloor).toBuffer();
    return new LogEntry(index, term, EntryType.COMMAND, new Envelope.Writer(MACHINE).plain(json).toBuffer());
  }

  /** Reads the content of an envelope. Throws if it is malformed, so that the server stops. */
  static NumberFloor decode(Buffer body) {
    JsonObject json = CommandVersionCheck.read(body);
    if (json.size() == 2 && json.getValue("floor") instanceof Number floor
      && json.getValue("idFloor") instanceof Number idFloor) {
      return new NumberFloor(floor.longValue(), idFloor.longValue());
    }
    throw new IllegalStateException("this server cannot read the entry of a restore or a recovery: start it with the"
      + " release whose tool has written that entry");
  }
}
