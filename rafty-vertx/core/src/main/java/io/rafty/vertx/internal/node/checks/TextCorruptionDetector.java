package io.rafty.vertx.internal.node.checks;

import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes commands that a log or a transport has converted to text and back, without knowing the originals. The
 * header of most commands is not valid UTF-8, so a single command that arrives with such a header proves that binary
 * data is preserved.
 */
public final class TextCorruptionDetector {

  private boolean keepsBinaryData;
  private Optional<LogEntry> suspect = Optional.empty();

  /** True if the entry is a command that would not survive as text. */
  static boolean isBinaryCommand(LogEntry entry) {
    return entry.type() == EntryType.COMMAND && !Buffer.buffer(entry.data().toString()).equals(entry.data());
  }

  /** Looks at more entries from the same source. */
  public TextCorruptionDetector inspect(List<LogEntry> entries) {
    if (!keepsBinaryData) {
      keepsBinaryData = entries.stream().anyMatch(TextCorruptionDetector::isBinaryCommand);
      suspect = keepsBinaryData ? Optional.empty() : suspect.or(() -> entries.stream()
        .filter(entry -> entry.type() == EntryType.COMMAND && Envelope.hasReplacementCharacter(entry.data()))
        .findFirst());
    }
    return this;
  }

  /** The first command with traces of a conversion; empty once any command has arrived with binary data. */
  public Optional<LogEntry> firstCorrupted() {
    return suspect;
  }
}
