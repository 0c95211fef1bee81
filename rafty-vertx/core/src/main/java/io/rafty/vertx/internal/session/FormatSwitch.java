package io.rafty.vertx.internal.session;

import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * The entry that turns on all formats of release 0.2.0. {@link SessionTable#isSwitched} says whether it is applied.
 *
 * <p>It is a plain envelope for a state machine name that no application can use, so that release 21e07575 stops at it.
 * Its content is the data of an entry without a command, and it counts as such an entry. That lets it open the first
 * term of a cluster whose founders can all read it.
 */
public final class FormatSwitch {

  static final String MACHINE = "formats of release 0.2.0";

  private FormatSwitch() {
  }

  /** The data of the entry, which has the type of a command. It does not advance the cluster's time. */
  public static Buffer command(Buffer note) {
    return new Envelope.Writer(MACHINE).plain(note).toBuffer();
  }

  /** The data of an entry that has no command of the application, and is no configuration; otherwise empty. */
  public static Optional<Buffer> noteIn(LogEntry entry) {
    return switch (entry.type()) {
      case NO_OP -> Optional.of(entry.data());
      case CONFIGURATION -> Optional.empty();
      case COMMAND -> Envelope.read(entry.data())
        .filter(envelope -> envelope.isPlain() && envelope.machine().equals(MACHINE)).map(Envelope::command);
    };
  }

  /** True for a command other than the switch. */
  public static boolean isOtherCommand(LogEntry entry) {
    return entry.type() == EntryType.COMMAND && noteIn(entry).isEmpty();
  }
}
