package io.rafty.vertx.session;

import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/** Helps tests to inspect envelopes. */
public final class Envelopes {

  private Envelopes() {
  }

  /** Repeated commands have the same identity; a plain command has none. */
  public static Optional<String> identity(Buffer data) {
    EnvelopeHead head = new EnvelopeHead().of(data);
    return switch (head.kind()) {
      case Envelope.NUMBERED -> Optional.of("number " + head.number() + " of session " + head.session());
      case Envelope.KEYED -> Optional.of("the command of key " + head.session());
      default -> Optional.empty();
    };
  }

  /** The session of a numbered command. */
  public static Optional<SessionId> session(Buffer data) {
    EnvelopeHead head = new EnvelopeHead().of(data);
    return head.kind() == Envelope.NUMBERED ? Optional.of(head.session()) : Optional.empty();
  }

  /** Writes the cluster's time into the bytes of an envelope. */
  public static void stamp(Buffer data, long time) {
    data.setBuffer(0, Envelope.read(data).orElseThrow().stamp(time).toBuffer());
  }
}
