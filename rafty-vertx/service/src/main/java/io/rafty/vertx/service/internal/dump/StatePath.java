package io.rafty.vertx.service.internal.dump;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A place in a state, such as {@code articles/42}. As in a JSON pointer, ~1 stands for a slash and ~0 for a tilde. */
public record StatePath(List<String> segments) {

  static final StatePath ROOT = new StatePath(List.of());

  private static final Pattern INVALID_ESCAPE = Pattern.compile("~(?![01])");

  /**
   * Parses a path, which may begin with a slash. The empty text is the whole state.
   *
   * @throws DumpException if the text has an invalid escape
   */
  public static StatePath parse(String text) {
    if (INVALID_ESCAPE.matcher(text).find()) {
      throw new DumpException(DumpException.Kind.INVALID_PATH, "the path '" + text + "' has a tilde that is not"
        + " followed by 0 or 1: within a key, write ~0 for a tilde and ~1 for a slash");
    }
    String relative = text.startsWith("/") ? text.substring(1) : text;
    return relative.isEmpty() ? ROOT : new StatePath(Stream.of(relative.split("/", -1))
      .map(segment -> segment.replace("~1", "/").replace("~0", "~")).toList());
  }

  StatePath child(String segment) {
    return new StatePath(Stream.concat(segments.stream(), Stream.of(segment)).toList());
  }

  /** Returns this path with one segment in place of {@code count} segments. */
  StatePath replace(int from, int count, String segment) {
    return new StatePath(Stream.concat(prefix(from).child(segment).segments.stream(),
      segments.stream().skip((long) from + count)).toList());
  }

  /** The first segments of this path. */
  StatePath prefix(int length) {
    return new StatePath(segments.subList(0, length));
  }

  @Override
  public String toString() {
    return segments.stream().map(segment -> segment.replace("~", "~0").replace("/", "~1"))
      .collect(Collectors.joining("/"));
  }
}
