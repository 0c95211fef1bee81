package io.rafty.vertx.http;

import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.HostAndPort;
import java.util.Locale;

/**
 * The address of a server: {@code host:port}, followed by the path of its router if that is not the root.
 *
 * @param host in lower case, because upper and lower case mean the same host
 * @param path empty, or a path that begins with a slash and does not end with one
 */
public record PeerAddress(String host, int port, String path) {

  /**
   * Parses an address.
   *
   * @throws IllegalArgumentException if the address is not valid
   */
  public static PeerAddress parse(String address) {
    int slash = address.indexOf('/');
    String authority = slash < 0 ? address : address.substring(0, slash);
    String path = slash < 0 ? "" : address.substring(slash);
    HostAndPort parsed = HostAndPort.parseAuthority(authority, -1);
    if (parsed == null || parsed.host().isEmpty() || parsed.port() < 1 || parsed.port() > 65_535
      || path.chars().anyMatch(letter -> letter <= ' ' || letter >= 0x7f)) {
      throw new IllegalArgumentException("'" + address.replaceFirst("[^/]*@", "***@") + "' is not an address; write"
        + " host:port, such as localhost:8081, followed by the path of the router if it has one");
    }
    while (path.endsWith("/")) {
      path = path.substring(0, path.length() - 1);
    }
    return new PeerAddress(parsed.host().toLowerCase(Locale.ROOT), parsed.port(), path);
  }

  /**
   * The options of a request to a route of this server.
   *
   * @param connectTimeout the milliseconds within which the connection must be open
   */
  public RequestOptions request(HttpMethod method, String route, long connectTimeout) {
    return new RequestOptions().setMethod(method).setHost(host).setPort(port).setURI(path + route)
      .setConnectTimeout(connectTimeout);
  }
}
