package io.rafty.vertx.input;

import io.rafty.vertx.internal.options.ShellSyntaxDetector;
import java.io.File;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads environment variables or system properties, as scripts, env files and Kubernetes supply them. An empty value
 * counts as not set, because that is what a script passes on for an undefined variable. Invalid input causes an
 * {@link IllegalArgumentException} that names the setting. Immutable.
 *
 * <p>Spaces and quotes around a value are removed. A list is written as {@code a,b} or as {@code ["a","b"]}. A comment,
 * an unexpanded {@code $NAME} and a slightly misspelled name are rejected. A value in single quotes may contain {@code
 * #} and {@code $}, and the path of an existing file or folder is always accepted.
 */
public final class Settings {

  /**
   * Matches the variables that Kubernetes sets for each Service. For example, a Service named rafty sets
   * {@code RAFTY_PORT}.
   */
  private static final Pattern SERVICE_LINK =
    Pattern.compile("\\w*_(SERVICE_(HOST|PORT\\w*)=.*|PORT_\\d+_\\w+=.*|PORT=(tcp|udp|sctp)://.*)");
  private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"|'[^']*'");

  private final Map<String, String> given = new TreeMap<>();
  private final Set<String> empty = new TreeSet<>();

  private Settings(Iterable<String> names, UnaryOperator<String> values) {
    for (String name : names) {
      String value = values.apply(name);
      // commas alone count as empty: they remain when a list is built from variables that are all unset
      if (unquoted(value).matches("[\\s,]*")) {
        empty.add(WrittenText.visible(name));
      } else if (!SERVICE_LINK.matcher(name + "=" + value).matches()) {
        given.putIfAbsent(WrittenText.visible(name), value);
      }
    }
  }

  /** Creates settings from variables, such as those of {@link System#getenv()}. */
  public static Settings of(Map<String, String> variables) {
    return new Settings(variables.keySet(), name -> variables.getOrDefault(name, ""));
  }

  /** Creates settings from properties, such as those of {@link System#getProperties()}. */
  public static Settings of(Properties properties) {
    return new Settings(properties.stringPropertyNames(), name -> properties.getProperty(name, ""));
  }

  /**
   * The value without surrounding spaces and quotes. Rejects unexpanded shell syntax, unless a file or folder has
   * exactly that name.
   */
  public Optional<String> text(String name) {
    Optional<String> text = exact(name).map(WrittenText::visible);
    if (text.filter(Settings::hasShellSyntax).filter(odd -> !new File(unquoted(odd)).exists()).isPresent()) {
      throw new IllegalArgumentException(name + " is '" + text.get() + "', with a quote, a comment or an unexpanded"
        + " variable: write only the value, or put it in single quotes if you mean that literal text");
    }
    return text.map(Settings::unquoted);
  }

  /** Returns the value unchanged. Use this for secrets, and for the names of things that may already exist. */
  public Optional<String> exact(String name) {
    if (WrittenText.isGarbled(given.getOrDefault(name, ""))) {
      throw new IllegalArgumentException(WrittenText.notInLocale(name));
    } else if (given.getOrDefault(name, "").matches("(?s).*\\r[\\w.]+=.*")) {
      throw new IllegalArgumentException(name + " also contains the following lines of its file: save the file with LF"
        + " line endings");
    }
    return Optional.ofNullable(given.get(name));
  }

  /** The names that are set and start with this prefix, ignoring case. */
  public List<String> names(String prefix) {
    return beginningWith(prefix, given.keySet());
  }

  /** The names with an empty value, which count as not set, that start with this prefix, ignoring case. */
  public List<String> emptyNames(String prefix) {
    return beginningWith(prefix, empty);
  }

  /** Both {@link #names} and {@link #emptyNames}, in alphabetical order. */
  public List<String> allNames(String prefix) {
    return Stream.concat(names(prefix).stream(), emptyNames(prefix).stream()).distinct().sorted().toList();
  }

  private static List<String> beginningWith(String prefix, Set<String> names) {
    return names.stream().filter(name -> name.regionMatches(true, 0, prefix, 0, prefix.length())).toList();
  }

  /**
   * If this variable is not set, rejects any variable that differs from it in case or by one letter, or whose name is
   * in {@code others}.
   */
  public void refuseMisspelt(String name, List<String> others) {
    for (String written : given.containsKey(name) ? List.<String>of() : given.keySet()) {
      if (isMisspelling(written, name, others)) {
        throw new IllegalArgumentException("unknown variable " + written + ": did you mean " + name + "?");
      }
    }
  }

  /** True if the written name differs from {@code name} only in case or by one letter, or is in {@code others}. */
  public static boolean isMisspelling(String written, String name, List<String> others) {
    String upper = written.toUpperCase(Locale.ROOT);
    return others.contains(upper) || (upper.startsWith(name.replaceFirst("_.*", "_")) && nearly(upper, name));
  }

  /**
   * Splits a list into its items. The list may be written as {@code a, b}, as {@code ["a", "b"]}, or on several lines.
   */
  public static List<String> list(String text) {
    return Stream.of(unquoted(text).replaceFirst("^\\[(.*)]$", "$1").split("[,\\r\\n]", -1)).map(Settings::unquoted)
      .filter(item -> !item.isEmpty()).toList();
  }

  /** Parses the integer value of a setting or a flag, and checks its range. */
  public static long whole(String name, String text, long min, long max) {
    return Optional.of(unquoted(text)).filter(digits -> digits.matches("[-+]?\\d+")).map(BigInteger::new)
      .filter(number -> number.bitLength() < Long.SIZE).map(BigInteger::longValue).filter(n -> n >= min && n <= max)
      .orElseThrow(() -> new IllegalArgumentException(name + " is '" + text + "'; allowed: " + min + " to " + max));
  }

  private static boolean hasShellSyntax(String text) {
    return QUOTED.matcher(text).matches() ? text.startsWith("\"") && ShellSyntaxDetector.hasVariable(text)
      : text.matches("(?s)[\"'#\\p{Pi}].*") || ShellSyntaxDetector.isIn(text);
  }

  private static String unquoted(String written) {
    String text = WrittenText.visible(written);
    return QUOTED.matcher(text).matches() ? text.substring(1, text.length() - 1) : text;
  }

  /** True if two names are equal, or differ by one letter or by two swapped letters. Case-sensitive. */
  public static boolean nearly(String one, String other) {
    if (!one.isEmpty() && other.startsWith(one.substring(0, 1))) {
      return nearly(one.substring(1), other.substring(1));
    } else if (!one.isEmpty() && other.endsWith(one.substring(one.length() - 1))) {
      return nearly(one.substring(0, one.length() - 1), other.substring(0, other.length() - 1));
    }
    return Math.max(one.length(), other.length()) <= 1
      || (one.length() == 2 && other.contentEquals(new StringBuilder(one).reverse()));
  }
}
