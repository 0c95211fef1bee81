package io.rafty.vertx.examples;

import io.rafty.vertx.input.WrittenText;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The options of a server in the environment, such as {@code RAFTY_CLIENT_PORT} for {@code --client-port}. */
final class ExampleVariables {

  private static final String PREFIX = "RAFTY_";
  /** Kubernetes sets such values for each Service: one named rafty sets {@code RAFTY_PORT}. */
  private static final Pattern SERVICE_LINK = Pattern.compile("\\w*_PORT(_\\d+_\\w+)?=(tcp|udp|sctp)://.*");
  /** A server that exists may have a space in these, so it decides itself whether that is a mistake. */
  private static final Set<String> EXACT = Set.of("id", "data");
  /** Names that people may expect. */
  private static final Map<String, String> MEANT = Map.of("node-id", "id", "data-folder", "data", "data-dir", "data",
    "seeds", "peers", "hostname", "host", "datadir", "data", "data-path", "data", "peer-list", "peers", "tls-dir",
    "tls");

  private ExampleVariables() {
  }

  /**
   * The values of these options, by name. Other variables with the prefix belong to other programs.
   *
   * @param given the options that the command line has
   * @throws UsageException for a variable that is nearly one of these, if that one is missing
   */
  static Map<String, String> read(Set<String> options, Set<String> given, Map<String, String> environment) {
    Map<String, String> values = new TreeMap<>();
    new TreeMap<>(environment).forEach((variable, value) -> {
      String clean = WrittenText.visible(variable).toUpperCase(Locale.ROOT);
      if (!clean.startsWith(PREFIX) || value.isBlank() || SERVICE_LINK.matcher(clean + "=" + value).matches()) {
        return;
      }
      String name = clean.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
      if (options.contains(name) && variable.equals(variable(name))) {
        if (WrittenText.isGarbled(value)) {
          throw new UsageException(WrittenText.notInLocale(variable));
        }
        values.put(name, EXACT.contains(name) ? value : value.strip());
        return;
      }
      for (String option : new TreeSet<>(options)) {
        if ((nearly(name, option) || option.equals(MEANT.get(name))) && !given.contains(option)
          && !environment.containsKey(variable(option))) {
          throw new UsageException("unknown variable " + variable + ": did you mean " + variable(option) + "?");
        }
      }
    });
    return values;
  }

  private static String variable(String option) {
    return PREFIX + option.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** True if the two are equal but for one letter, or for two that are swapped. */
  private static boolean nearly(String one, String other) {
    int start = 0;
    int shorter = Math.min(one.length(), other.length());
    while (start < shorter && one.charAt(start) == other.charAt(start)) {
      start++;
    }
    int end = 0;
    while (end < shorter - start && one.charAt(one.length() - 1 - end) == other.charAt(other.length() - 1 - end)) {
      end++;
    }
    String rest = one.substring(start, one.length() - end);
    String otherRest = other.substring(start, other.length() - end);
    return Math.max(rest.length(), otherRest.length()) <= 1
      || (rest.length() == 2 && new StringBuilder(rest).reverse().toString().equals(otherRest));
  }
}
