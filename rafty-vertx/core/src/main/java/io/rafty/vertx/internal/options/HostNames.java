package io.rafty.vertx.internal.options;

/** Helpers for the host names and IP addresses in options. */
public final class HostNames {

  private HostNames() {
  }

  /** Returns {@code host:port}, with brackets around an IPv6 address. */
  public static String address(String host, int port) {
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
  }

  /** True for {@code 0.0.0.0} and {@code ::}, at which a server can listen, but not be reached. */
  public static boolean isAllInterfaces(String host) {
    return host.matches("[0.:]+");
  }
}
