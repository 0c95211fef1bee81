package io.rafty.vertx.tool.internal.recovery;

import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import java.util.Comparator;

/**
 * A surviving server, as its operator names it: {@code id=host:port@term:index}.
 *
 * @param term  the term of the last entry in its log
 * @param index the index of the last entry in its log
 */
public record Survivor(String id, String address, long term, long index) {

  /** Matches the comma between two survivors, but none in an id: it follows an index. */
  static final String SEPARATOR = "(?<=@[0-9]{1,19}:[0-9]{1,19}),";

  /**
   * The best survivor comes first: the one with the most up-to-date log, as in an election (Raft paper, section 5.4.1),
   * so that as little as possible is lost. If logs are equal, the lower id comes first, so that the result is the same
   * on every server.
   */
  static final Comparator<Survivor> BEST_FIRST = Comparator.comparingLong(Survivor::term)
    .thenComparingLong(Survivor::index).reversed().thenComparing(Survivor::id);

  public static Survivor parse(String text) {
    int at = text.lastIndexOf('@');
    int equals = text.lastIndexOf('=', at);
    int colon = text.lastIndexOf(':');
    try {
      if (equals > 0 && at > equals + 1 && colon > at) {
        String address = text.substring(equals + 1, at);
        PeerAddress.parse(address);
        return new Survivor(text.substring(0, equals), address,
          Long.parseLong(text.substring(at + 1, colon)), Long.parseLong(text.substring(colon + 1)));
      }
    } catch (IllegalArgumentException e) {
      // reported below
    }
    throw new ToolException(ExitCode.USAGE, "'" + text + "' should be id=host:port@term:index, as 'rafty recover FOLDER"
      + " --dry-run' prints it on that server");
  }

  /** True if this log ends later than the other one: it has entries that the other one lacks. */
  boolean endsAfter(Survivor other) {
    return term > other.term || term == other.term && index > other.index;
  }

  @Override
  public String toString() {
    return id + "=" + address + "@" + term + ":" + index;
  }
}
