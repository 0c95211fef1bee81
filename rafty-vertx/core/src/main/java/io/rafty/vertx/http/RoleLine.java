package io.rafty.vertx.http;

import io.rafty.vertx.StateMachines;
import io.rafty.vertx.http.CallerRole.Keys;
import io.rafty.vertx.http.CallerRole.Machine;
import io.rafty.vertx.http.CallerRole.Right;
import io.rafty.vertx.http.CallerRole.WholeGroup;
import io.rafty.vertx.input.WrittenText;
import io.rafty.vertx.internal.transport.wire.GroupName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads one line of a file of roles, from left to right. An error gives the position of a word but never quotes it,
 * because it may be a token.
 *
 * <pre>
 * line     = NAME DIGEST... ("operator" | (("reader" | "writer") resource...)...)
 * resource = [GROUP "/"] KIND [":" VALUE]
 * </pre>
 */
final class RoleLine {

  private static final Pattern SEPARATOR = Pattern.compile("[\\s\\h,]+");
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
  private static final Pattern DIGEST = Pattern.compile("[0-9A-Fa-f]{64}");
  /** What sha256sum prints after the digest of its standard input. */
  private static final Pattern OF_INPUT = Pattern.compile("\\*?-");
  private static final Pattern ACCESS = Pattern.compile("reader|writer");
  private static final Pattern RESOURCE = Pattern.compile("(?:([^/:]+)/)?([a-z]+)(?::(.*))?");
  private static final String RESOURCES = "machine, machine:NAME or kv:PREFIX*, each perhaps after GROUP/, or"
    + " group:NAME";

  private final String place;
  private final List<String> words;
  private int position;

  RoleLine(String path, int number, String text) {
    this.place = "file '" + path + "', line " + number;
    this.words = SEPARATOR.splitAsStream(WrittenText.visible(text)).filter(word -> !word.isEmpty())
      .takeWhile(word -> !word.startsWith("#")).toList();
  }

  boolean isEmpty() {
    return words.isEmpty();
  }

  String readName() {
    if (!isAt(NAME) || isAt(DIGEST)) {
      throw expected("the caller's name: up to 64 ASCII letters, digits and . _ @ -, and no digest");
    }
    return words.get(position++);
  }

  List<String> readDigests() {
    List<String> digests = new ArrayList<>();
    while (isAt(DIGEST)) {
      digests.add(words.get(position++).toLowerCase(Locale.ROOT));
      position += isAt(OF_INPUT) ? 1 : 0;
    }
    if (digests.isEmpty()) {
      throw expected("the digest of a token: the 64 digits from printf %s \"$token\" | sha256sum");
    }
    return digests;
  }

  CallerRole readRole(String name) {
    if (position < words.size() && words.get(position).equals("operator")) {
      if (++position < words.size()) {
        throw expected("the end of the line, because an operator has all rights");
      }
      return new CallerRole(name, true, List.of());
    }
    if (!isAt(ACCESS)) {
      throw expected("another digest of 64 digits, or a role: operator, reader or writer");
    }
    List<Right> rights = new ArrayList<>();
    while (isAt(ACCESS)) {
      boolean writes = words.get(position++).equals("writer");
      do {
        rights.add(right(writes));
      } while (++position < words.size() && !isAt(ACCESS));
    }
    return new CallerRole(name, false, List.copyOf(rights));
  }

  private Right right(boolean writes) {
    Matcher parts = RESOURCE.matcher(position < words.size() ? words.get(position) : "");
    if (!parts.matches() || (parts.group(1) != null && !GroupName.isValid(parts.group(1)))) {
      throw expected(RESOURCES);
    }
    String group = Objects.requireNonNullElse(parts.group(1), "");
    String value = Objects.requireNonNullElse(parts.group(3), "");
    return switch (parts.group(2)) {
      case "machine" ->
        new Right(group, new Machine(parts.group(3) == null ? StateMachines.UNNAMED : machine(value)), writes);
      case "kv" -> new Right(group, new Keys(prefix(value)), writes);
      case String kind when kind.equals("group") && group.isEmpty() && GroupName.isValid(value) ->
        new Right(value, new WholeGroup(), writes);
      default -> throw expected(RESOURCES);
    };
  }

  private String machine(String value) {
    try {
      return StateMachines.checkName(value);
    } catch (IllegalArgumentException quotesTheValue) {
      throw expected("machine:NAME with the name of one state machine, or machine alone for the one without a name");
    }
  }

  /** The star is required, so that a prefix that was left out or cut off does not open more keys. */
  private String prefix(String value) {
    if (!value.matches("([^*%]|%\\p{XDigit}{2})*+\\*")) {
      throw expected("kv:PREFIX* with one * at its end. In the prefix, write a space, a comma, * and % as in a URL");
    }
    return Target.decode(value.substring(0, value.length() - 1));
  }

  private boolean isAt(Pattern pattern) {
    return position < words.size() && pattern.matcher(words.get(position)).matches();
  }

  private IllegalArgumentException expected(String what) {
    return mistake((position < words.size() ? "has a mistake in word " + (position + 1) : "ends too early")
      + "; expected: " + what);
  }

  IllegalArgumentException mistake(String what) {
    return new IllegalArgumentException(place + " " + what);
  }
}
