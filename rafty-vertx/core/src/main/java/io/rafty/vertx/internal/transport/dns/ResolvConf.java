package io.rafty.vertx.internal.transport.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The DNS settings of the C library, as described in resolv.conf(5).
 *
 * @param servers empty if the system has no such file, or names no server that can be used
 * @param timeout the milliseconds to wait for each response
 */
public record ResolvConf(List<InetSocketAddress> servers, List<String> search, List<String> options, long timeout,
                         boolean recursive) {

  public static final int DNS_PORT = 53;

  /** Reads the settings of this machine. Blocks. */
  static ResolvConf read() {
    return file("/etc/resolv.conf").map(text -> parse(text, file("/proc/sys/kernel/hostname").orElse(""),
      System.getenv())).orElse(new ResolvConf(List.of(), List.of(), List.of(), 5000, true));
  }

  private static Optional<String> file(String name) {
    try {
      return Optional.of(Files.readString(Path.of(name), StandardCharsets.ISO_8859_1));
    } catch (IOException absent) {
      return Optional.empty();
    }
  }

  public static ResolvConf parse(String text, String ownName, Map<String, String> variables) {
    List<String> servers = new ArrayList<>();
    List<String> search = words(ownName.replaceFirst("[^.]*\\.?", ""));
    List<String> options = new ArrayList<>();
    for (String line : text.lines().filter(each -> each.matches("\\w+\\s+[^\\s#;].*")).toList()) {
      List<String> words = words(line.replaceFirst("[#;].*", ""));
      switch (words.get(0)) {
        case "nameserver" -> Stream.of(words.get(1)).filter(NameLookup::isLiteral).forEach(servers::add);
        case "search" -> search = words.subList(1, words.size());
        case "domain" -> search = words.subList(1, 2);
        case "options" -> options.addAll(words.subList(1, words.size()));
        default -> { }
      }
    }
    options.addAll(words(variables.getOrDefault("RES_OPTIONS", "")));
    // an address on an interface that is gone stays unresolved
    return new ResolvConf((servers.isEmpty() ? List.of("127.0.0.1") : servers).stream().limit(3)
      .map(server -> new InetSocketAddress(server, DNS_PORT)).filter(server -> !server.isUnresolved()).toList(),
      variables.containsKey("LOCALDOMAIN") ? words(variables.get("LOCALDOMAIN")) : search, List.copyOf(options),
      1000L * Math.max(1, number(options, "timeout:", 5, 30)), true);
  }

  boolean has(String option) {
    return options.contains(option);
  }

  int attempts() {
    return Math.max(1, number(options, "attempts:", 2, 5));
  }

  /** The names to query, in order, without a trailing dot. */
  public List<String> candidates(String name) {
    if (name.endsWith(".")) {
      return List.of(name.substring(0, name.length() - 1));
    }
    long dots = name.chars().filter(letter -> letter == '.').count();
    List<String> names = new ArrayList<>(dots >= number(options, "ndots:", 1, 15) ? List.of(name) : List.of());
    search.forEach(domain -> names.add((name + "." + domain.replaceFirst("^\\.", "")).replaceFirst("\\.$", "")));
    if (dots > 0 || search.isEmpty() || !has("no-tld-query")) {
      names.add(name);
    }
    return names.stream().distinct().toList();
  }

  private static int number(List<String> options, String name, int otherwise, int most) {
    return Math.min(most, options.stream().filter(option -> option.matches(name + "[0-9]{1,9}"))
      .map(option -> Integer.parseInt(option.substring(name.length()))).reduce(otherwise, (earlier, later) -> later));
  }

  private static List<String> words(String line) {
    return line.isBlank() ? List.of() : List.of(line.strip().split("\\s+"));
  }
}
