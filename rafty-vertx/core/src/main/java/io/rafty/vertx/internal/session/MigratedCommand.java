package io.rafty.vertx.internal.session;

import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * A command of release af37554 in a migrated log, together with that release's decision on it. That release had
 * different session rules, and each server is migrated independently, from its own snapshot. Applying these commands
 * leaves exactly the sessions that a migrated snapshot has, so that all servers decide alike afterwards.
 *
 * <p>The command is stored in a plain envelope, for a state machine name that no application can use. No client can
 * therefore send such a command, and a release that does not know it stops there instead of diverging. The envelope
 * holds a byte of flags, the id and expiry of a key if there is one, and the command.
 *
 * @param key the idempotency key that the command has used up, or has found expired
 * @param command the command for the unnamed state machine; empty if it was not applied
 */
public record MigratedCommand(Optional<Key> key, Optional<Buffer> command) {

  static final String MACHINE = "migrated from af37554";

  private static final int APPLIED_FLAG = 1;
  private static final int KEYED_FLAG = 2;
  private static final int KEY_BYTES = 3 * Long.BYTES;

  /**
   * An idempotency key. A snapshot of af37554 does not say when it was last used, so its session counts as last used at
   * time 0, with {@code expires} as its timeout.
   *
   * @param expires the cluster's time after which the key is forgotten
   */
  public record Key(SessionId id, long expires) {
  }

  /**
   * An envelope whose only effect is to store the cluster time. Released versions understand no other envelope for this
   * purpose.
   */
  public static Envelope onlyTime() {
    return new Envelope.Writer(MACHINE).plain(Buffer.buffer(new byte[1]));
  }

  /** True for an envelope of {@link #onlyTime}. It is the only kind of migrated command that a server may forward. */
  public static boolean isOnlyTime(Envelope envelope) {
    return envelope.isPlain() && envelope.machine().equals(MACHINE) && envelope.command().equals(onlyTime().command());
  }

  /** Encodes this command as the data of a log entry. */
  public Buffer envelope(long time) {
    Buffer body = Buffer.buffer(1 + KEY_BYTES + command.map(Buffer::length).orElse(0))
      .appendByte((byte) ((command.isPresent() ? APPLIED_FLAG : 0) | (key.isPresent() ? KEYED_FLAG : 0)));
    key.ifPresent(used -> body.appendLong(used.id().high()).appendLong(used.id().low()).appendLong(used.expires()));
    command.ifPresent(body::appendBuffer);
    return new Envelope.Writer(MACHINE).plain(body).stamp(time).toBuffer();
  }

  /** Reads the content of an envelope; empty if it is malformed. */
  static Optional<MigratedCommand> decode(Buffer body) {
    int flags = body.length() == 0 ? -1 : body.getByte(0);
    int start = (flags & KEYED_FLAG) == 0 ? 1 : 1 + KEY_BYTES;
    if ((flags & ~(APPLIED_FLAG | KEYED_FLAG)) != 0 || body.length() < start) {
      return Optional.empty();
    }
    Optional<Key> key = (flags & KEYED_FLAG) == 0 ? Optional.empty()
      : Optional.of(new Key(new SessionId(body.getLong(1), body.getLong(9)), body.getLong(17)));
    return Optional.of(new MigratedCommand(key,
      (flags & APPLIED_FLAG) == 0 ? Optional.empty() : Optional.of(body.getBuffer(start, body.length()))));
  }
}
