package io.rafty.vertx.protocol.members;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the text of an address says about the place where it leads. */
final class Addresses {

  private static final Pattern HERE = Pattern.compile(
    "(localhost|127\\.[0-9.]+|0\\.0\\.0\\.0|\\[::1?]|\\[(0:){7}[01]])(:[0-9]+)?(/.*)?", Pattern.CASE_INSENSITIVE);

  private static final Pattern WITH_PORT = Pattern.compile("([^/]+):0*([0-9]+)(/.*)?");

  private Addresses() {
  }

  /** True if both addresses lead to the same place, as far as their text shows. */
  static boolean same(String one, String other) {
    return one.equals(other) || normal(one).equals(normal(other));
  }

  /** A form that is equal for all addresses of one place, for comparisons only. Connections use the original. */
  static String normal(String address) {
    Matcher parts = WITH_PORT.matcher(address);
    return parts.matches() ? host(parts.group(1).toLowerCase(Locale.ROOT)) + ":" + address.substring(parts.start(2))
      : address;
  }

  /** A name may end with the dot of the root. A server that listens on localhost does so on 127.0.0.1. */
  private static String host(String written) {
    if (written.matches("\\[[0-9a-f:]+]")) {
      return "[" + groups(written.substring(1, written.length() - 1)) + "]";
    }
    String name = written.endsWith(".") ? written.substring(0, written.length() - 1) : written;
    return name.equals("127.0.0.1") ? "localhost" : name;
  }

  /** All eight groups of an IPv6 address, without leading zeros. */
  private static String groups(String address) {
    long written = Stream.of(address.split(":", -1)).filter(group -> !group.isEmpty()).count();
    return Stream.of(address.replace("::", ":" + "0:".repeat((int) Math.max(0, 8 - written))).split(":", -1))
      .filter(group -> !group.isEmpty()).map(group -> group.replaceFirst("^0+(?=.)", ""))
      .collect(Collectors.joining(":"));
  }

  /** True if the address means the local machine on every server. */
  static boolean meansHere(String address) {
    return HERE.matcher(address).matches() || HERE.matcher(normal(address)).matches();
  }
}
