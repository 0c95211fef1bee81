package io.rafty.vertx.benchmarks;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The arguments of the command line: {@code name=value}, or {@code name=one,two} where several are allowed. */
final class Choices {

  private final Map<String, String> given = new TreeMap<>();
  private final Map<String, String> asked = new TreeMap<>();

  /**
   * Reads arguments.
   *
   * @throws UsageException for one that has no equals sign
   */
  Choices(List<String> args) {
    for (String arg : args) {
      int equals = arg.indexOf('=');
      if (equals < 1) {
        throw new UsageException("argument '" + arg + "' is not of the form name=value");
      }
      given.put(arg.substring(0, equals), arg.substring(equals + 1));
    }
  }

  String text(String name, String otherwise) {
    asked.put(name, otherwise);
    return given.getOrDefault(name, otherwise);
  }

  /** One or several of the allowed values. */
  List<String> texts(String name, String otherwise, List<String> allowed) {
    List<String> chosen = list(name, otherwise);
    for (String each : chosen) {
      if (!allowed.contains(each)) {
        throw new UsageException(name + " has '" + each + "'; allowed: " + String.join(", ", allowed));
      }
    }
    return chosen;
  }

  boolean yes(String name) {
    return texts(name, "false", List.of("true", "false")).get(0).equals("true");
  }

  int number(String name, int otherwise, int least) {
    return number(name, text(name, Integer.toString(otherwise)), least);
  }

  List<Integer> numbers(String name, String otherwise, int least) {
    return list(name, otherwise).stream().map(each -> number(name, each, least)).toList();
  }

  private List<String> list(String name, String otherwise) {
    List<String> all = Stream.of(text(name, otherwise).split(",")).map(String::strip).filter(each -> !each.isEmpty())
      .toList();
    if (all.isEmpty()) {
      throw new UsageException(name + " is empty; it is '" + otherwise + "' unless given");
    }
    return all;
  }

  private static int number(String name, String text, int least) {
    try {
      int number = Integer.parseInt(text);
      if (number >= least) {
        return number;
      }
    } catch (NumberFormatException e) {
      // reported below
    }
    throw new UsageException(name + " has '" + text + "', which is not a whole number of " + least + " or more");
  }

  /**
   * Refuses unknown names. Call it after reading all arguments, and before anything is measured.
   *
   * @throws UsageException for a name that was never read
   */
  void check() {
    for (String name : given.keySet()) {
      if (!asked.containsKey(name)) {
        throw new UsageException("there is no parameter '" + name + "'; there are, with their defaults: " + asked);
      }
    }
  }
}
