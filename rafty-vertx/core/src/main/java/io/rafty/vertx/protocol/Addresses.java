package io.rafty.vertx.protocol;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the text of an address says about the place where it leads. */
final class Addresses {

  private static final Pattern HERE = Pattern.compile(
    "(localhost|127\\.[0-9.]+|\\[::1]|0\\.0\\.0\\.0|\\[::])(:[0-9]+)?(/.*)?", Pattern.CASE_INSENSITIVE);

  private static final Pattern WITH_PORT = Pattern.compile("([^/]+:[0-9]+)(/.*)?");

  private Addresses() {
  }

  /** True if both addresses lead to the same place. Hosts are compared without regard to case, paths are not. */
  static boolean same(String one, String other) {
    return one.equalsIgnoreCase(other) && normal(one).equals(normal(other));
  }

  /** A form that is equal for all addresses of one place, for comparisons only. Connections use the original. */
  static String normal(String address) {
    Matcher parts = WITH_PORT.matcher(address);
    return parts.matches() ? parts.group(1).toLowerCase(Locale.ROOT) + address.substring(parts.end(1)) : address;
  }

  /** True if the address means the local machine on every server. */
  static boolean meansHere(String address) {
    return HERE.matcher(address).matches();
  }
}
