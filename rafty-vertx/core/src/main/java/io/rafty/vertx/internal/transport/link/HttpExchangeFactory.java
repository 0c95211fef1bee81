package io.rafty.vertx.internal.transport.link;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.internal.transport.exchange.ClientExchange;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Creates the exchanges with one server.
 *
 * @param address   {@code host:port}, followed by the path of the router if that is not the root
 * @param authorize adds the current secret to a request, if a secret is configured
 * @param hasLeft   checks whether the host name of a request no longer resolves to the given IP address
 */
public record HttpExchangeFactory(Context context, HttpClient client, String address, PeerLimits limits,
                                  Consumer<RequestOptions> authorize,
                                  BiFunction<RequestOptions, Supplier<String>, Future<Boolean>> hasLeft) {

  ClientExchange stream(ClientExchange.Owner owner) {
    return ClientExchange.stream(context, post("/exchange"), limits.wire().message(), limits.wire().answer(), owner);
  }

  /** A batch cannot negotiate its version. Every server supports this one, which has a checksum. */
  ClientExchange batch(ClientExchange.Owner owner) {
    return ClientExchange.batch(context, post("/batch"), limits.wire(), WireVersion.CHECKSUMS, owner);
  }

  /** A batch that stays empty. It can therefore offer the newest version, and fails if the server is too old. */
  ClientExchange probe(ClientExchange.Owner owner) {
    return ClientExchange.batch(context, post("/batch"), limits.wire(), WireVersion.NEWEST, owner);
  }

  /** True if the server's host name no longer resolves to the address of this open exchange. */
  Future<Boolean> hasMoved(ClientExchange exchange) {
    return hasLeft.apply(post(""), exchange::remoteAddress);
  }

  private RequestOptions post(String route) {
    RequestOptions post = PeerAddress.parse(address).request(HttpMethod.POST, route, limits.connectTimeout())
      .putHeader(HttpHeaderNames.CONTENT_TYPE, Frames.OF_SERVERS);
    authorize.accept(post);
    return post;
  }
}
