package io.rafty.vertx.http.names;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * How the C library asks DNS, as resolv.conf(5) describes it.
 *
 * @param servers empty if the system names none there
 * @param ndots   a name with fewer dots is tried in the search domains first
 */
public record ResolvConf(List<InetSocketAddress> servers, List<String> search, int ndots) {

  public static final int DNS_PORT = 53;

  private static final String NDOTS = "ndots:";

  /** Reads the settings of this machine. Blocks. */
  static ResolvConf read() {
    try {
      return parse(Files.readString(Path.of("/etc/resolv.conf"), StandardCharsets.ISO_8859_1), System.getenv());
    } catch (IOException absent) {
      return parse("", System.getenv());
    }
  }

  public static ResolvConf parse(String text, Map<String, String> variables) {
    List<InetSocketAddress> servers = new ArrayList<>();
    List<String> search = List.of();
    List<String> options = new ArrayList<>();
    for (String line : text.lines().toList()) {
      List<String> words = words(line.replaceFirst("[#;].*", ""));
      if (words.size() < 2) {
        continue;
      }
      String first = words.get(1);
      switch (words.get(0)) {
        case "nameserver" -> {
          if (NameLookup.isLiteral(first)) {
            servers.add(new InetSocketAddress(first, DNS_PORT));
          }
        }
        case "search", "domain" -> search = words.subList(1, words.size());
        case "options" -> options.addAll(words);
        default -> { }
      }
    }
    options.addAll(words(variables.getOrDefault("RES_OPTIONS", "")));
    int ndots = options.stream().filter(option -> option.matches(NDOTS + "[0-9]{1,3}"))
      .map(option -> Integer.parseInt(option.substring(NDOTS.length()))).reduce(1, (earlier, later) -> later);
    List<String> domains = variables.containsKey("LOCALDOMAIN") ? words(variables.get("LOCALDOMAIN")) : search;
    // systemd writes a single dot for no domain
    return new ResolvConf(List.copyOf(servers), domains.stream().filter(each -> !each.equals(".")).toList(), ndots);
  }

  private static List<String> words(String line) {
    return line.isBlank() ? List.of() : List.of(line.strip().split("\\s+"));
  }
}
