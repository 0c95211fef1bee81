package io.rafty.vertx.internal.options;

import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses, normalizes and compares server addresses, without resolving names. */
public final class Addresses {

  private static final Pattern HERE = Pattern.compile(
    "(localhost|127\\.[0-9.]+|0\\.0\\.0\\.0|\\[::1?]|\\[(0:){7}[01]])(:[0-9]+)?(/.*)?", Pattern.CASE_INSENSITIVE);

  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]+){3}|\\[(0:){7}1]");

  private static final Pattern ADDRESS =
    Pattern.compile("(\\[[^]/]+]|[\\w.~!$&'()*+,;=%-]+):0*([0-9]{1,5})((?:/[!-~]*?)??)/*");

  /** The parts of an address. The host is in lower case, and the path does not end with a slash. */
  public record Parts(String host, int port, String path) {
  }

  private Addresses() {
  }

  /** Parses an address. Returns empty unless the text is {@code host:port}, optionally followed by a path. */
  public static Optional<Parts> parse(String address) {
    return Optional.of(ADDRESS.matcher(address)).filter(Matcher::matches).map(parts ->
      new Parts(parts.group(1).toLowerCase(Locale.ROOT), Integer.parseInt(parts.group(2)),
        withOneSlash(parts.group(3))));
  }

  private static String withOneSlash(String path) {
    return path.startsWith("//") ? path.replaceFirst("^/+", "/") : path;
  }

  /** True if both addresses are equal after normalization. */
  public static boolean same(String one, String other) {
    if (isPlain(one) && isPlain(other) && one.startsWith("localhost:") == other.startsWith("localhost:")) {
      return one.equals(other);
    }
    return one.equals(other) || normal(one).equals(normal(other));
  }

  /**
   * The normalized form, for comparisons only. Connections use the original address. Servers compare hashes of this
   * form, so it must not change between releases.
   */
  public static String normal(String address) {
    return isPlain(address) && !address.startsWith("127.0.0.1:") ? address
      : parse(address).map(parts -> host(parts.host()) + ":" + parts.port() + parts.path()).orElse(address);
  }

  /**
   * True if the address is normalized already. This avoids parsing the usual spelling, because servers without a leader
   * compare addresses at each heartbeat.
   */
  private static boolean isPlain(String address) {
    for (int i = 0; i < address.length(); i++) {
      char c = address.charAt(i);
      if ((c < 'a' || c > 'z') && (c < '0' || c > ':') && c != '.' && c != '-' && c != '/') {
        return false;
      }
    }
    return !address.contains(":0") && !address.contains(".:") && !address.contains("//") && !address.endsWith("/");
  }

  /**
   * Normalizes a host: removes a trailing dot, and expands an IPv6 address. It also maps 127.0.0.1 to localhost,
   * because a server on localhost listens at that address.
   */
  public static String host(String written) {
    if (written.startsWith("[") && written.matches("\\[[0-9a-f:]+]") && NetUtil.isValidIpV6Address(written)) {
      return "[" + NetUtil.getByName(written.substring(1, written.length() - 1)).getHostAddress() + "]";
    }
    String name = written.endsWith(".") ? written.substring(0, written.length() - 1) : written;
    return name.equals("127.0.0.1") ? "localhost" : name;
  }

  /** True if the host of the address is {@code localhost}, or an IP address of the loopback. Resolves no names. */
  public static boolean isLoopback(String address) {
    return parse(address).map(parts -> host(parts.host())).filter(host -> LOOPBACK.matcher(host).matches()).isPresent();
  }

  /** True if the address means the local machine on every server. */
  public static boolean isLocalEverywhere(String address) {
    return HERE.matcher(address).matches() || HERE.matcher(normal(address)).matches();
  }
}
