package io.rafty.vertx.internal.transport.exchange;

import io.vertx.core.MultiMap;
import io.vertx.core.internal.net.RFC3986;
import io.vertx.ext.web.RoutingContext;
import java.util.Arrays;
import java.util.regex.Pattern;

/** The path of a route, such as {@code /kv/:key}. It matches as Vert.x does, but without a regular expression. */
final class PathTemplate {

  private static final Pattern PLAIN_PATH = Pattern.compile("(/([\\w.~-]+|:\\w+))++");

  /** Plain text, or the name of a parameter. */
  private record Segment(String text, boolean isParameter) {

    static Segment parse(String text) {
      return text.startsWith(":") ? new Segment(text.substring(1), true) : new Segment(text, false);
    }
  }

  private final Segment[] segments;

  PathTemplate(String path) {
    segments = Arrays.stream(path.substring(1).split("/")).map(Segment::parse).toArray(Segment[]::new);
  }

  static boolean supports(String path) {
    return PLAIN_PATH.matcher(path).matches();
  }

  /** Compares a normalized path from a position on. A parameter is never empty, and a trailing slash is ignored. */
  boolean matches(String path, int start) {
    int position = start;
    for (Segment segment : segments) {
      if (!path.startsWith("/", position)) {
        return false;
      }
      int from = position + 1;
      position = segmentEnd(path, from);
      boolean matches = segment.isParameter() ? position > from
        : position - from == segment.text().length() && path.startsWith(segment.text(), from);
      if (!matches) {
        return false;
      }
    }
    return position >= path.length() - 1;
  }

  /**
   * Sets the parameters of a path that {@link #matches}.
   *
   * @throws IllegalArgumentException if a parameter or the query has an invalid escape
   */
  void setParameters(RoutingContext context, String path, int start) {
    int position = start;
    for (Segment segment : segments) {
      int from = position + 1;
      position = segmentEnd(path, from);
      if (segment.isParameter()) {
        // this is the router's own decoder, because a guard must see exactly the value that the route will get
        String value = RFC3986.decodeURIComponent(path.substring(from, position), false);
        context.pathParams().put(segment.text(), value);
        MultiMap parameters = context.request().params();
        if (!parameters.contains(segment.text())) {
          parameters.add(segment.text(), value);
        }
      }
    }
  }

  private static int segmentEnd(String path, int from) {
    int slash = path.indexOf('/', from);
    return slash < 0 ? path.length() : slash;
  }
}
