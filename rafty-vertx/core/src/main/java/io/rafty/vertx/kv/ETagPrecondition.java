package io.rafty.vertx.kv;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.http.MalformedMessageException;
import io.vertx.core.MultiMap;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The headers {@code If-Match} and {@code If-None-Match} of a request (RFC 9110, section 13.1), as lists of entity tags
 * or {@code *}. A list is empty if the header is missing.
 */
record ETagPrecondition(List<String> match, List<String> noneMatch) {

  private static final String EXISTING = "*";
  private static final ETagPrecondition NONE = new ETagPrecondition(List.of(), List.of());
  private static final Pattern TAG = Pattern.compile("\\G[ \\t,]*(\\*|(?:W/)?\"[^\"]*\")[ \\t]*(?:,[ \\t,]*|$)");

  /** Throws {@link MalformedMessageException} if a header has something else than entity tags. */
  static ETagPrecondition of(MultiMap headers) {
    return headers.contains(HttpHeaderNames.IF_MATCH) || headers.contains(HttpHeaderNames.IF_NONE_MATCH)
      ? new ETagPrecondition(tags(headers, "If-Match"), tags(headers, "If-None-Match")) : NONE;
  }

  private static List<String> tags(MultiMap headers, String name) {
    if (!headers.contains(name)) {
      return List.of();
    }
    String list = String.join(",", headers.getAll(name));
    List<String> tags = new ArrayList<>();
    Matcher tag = TAG.matcher(list);
    int end = 0;
    while (tag.find()) {
      tags.add(tag.group(1));
      end = tag.end();
    }
    if (tags.isEmpty() || end < list.length()) {
      throw new MalformedMessageException(name + " must be * or ETags in double quotes, such as \"7\"");
    }
    return List.copyOf(tags);
  }

  static String tag(long version) {
    return "\"" + version + "\"";
  }

  /** The condition as the expected version of a {@link KvCommand}; empty if one version cannot express it. */
  OptionalLong asVersion() {
    if (match.isEmpty() && noneMatch.isEmpty()) {
      return OptionalLong.of(KvCommand.ANY);
    } else if (match.isEmpty() && noneMatch.contains(EXISTING)) {
      return OptionalLong.of(KvCommand.ABSENT);
    }
    return noneMatch.isEmpty() && match.size() == 1 && match.get(0).matches("\"[1-9][0-9]{0,17}\"")
      ? OptionalLong.of(Long.parseLong(match.get(0).replace("\"", ""))) : OptionalLong.empty();
  }

  /** {@code If-Match} compares strongly, so a weak tag never matches. */
  boolean matches(long version) {
    return match.isEmpty()
      || (version != KvCommand.ABSENT && (match.contains(EXISTING) || match.contains(tag(version))));
  }

  boolean matchesNone(long version) {
    return version == KvCommand.ABSENT
      || noneMatch.stream().noneMatch(tag -> tag.equals(EXISTING) || tag.endsWith(tag(version)));
  }
}
