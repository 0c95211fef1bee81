package io.rafty.vertx.http;

import io.rafty.vertx.internal.options.Addresses;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.util.Optional;

/**
 * The address of a server: {@code host:port}, followed by the path of its router if that is not the root. Two
 * spellings of one address are equal, such as {@code [::1]:80} and {@code [0::1]:80/}.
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
    return of(address).orElseThrow(() -> new IllegalArgumentException("'" + address.replaceFirst("[^/]*@", "***@")
      + "' is not an address; write host:port, such as localhost:8081, followed by the path of the router if it has"
      + " one"));
  }

  /** As {@link #parse}, but empty if the address is not valid. */
  public static Optional<PeerAddress> of(String address) {
    return Addresses.parse(address).filter(parts -> parts.port() >= 1 && parts.port() <= 65_535)
      .map(parts -> new PeerAddress(parts.host(), parts.port(), parts.path()));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PeerAddress that && port == that.port && path.equals(that.path)
      && Addresses.host(host).equals(Addresses.host(that.host));
  }

  @Override
  public int hashCode() {
    return 31 * (31 * Addresses.host(host).hashCode() + port) + path.hashCode();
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
