package io.rafty.vertx.http;

import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.RequestOptions;
import java.time.Duration;
import java.util.function.Supplier;

/** The client for one long request, which remembers where its host name has led. It belongs to one context. */
final class Destination implements HttpClient {

  private final HttpClient client;
  private Supplier<Future<Boolean>> outdated = () -> Future.succeededFuture(false);

  Destination(HttpClient client) {
    this.client = client;
  }

  @Override
  public Future<HttpClientRequest> request(RequestOptions request) {
    return client.request(request).map(connected -> {
      if (client instanceof FollowingClient following && !NameLookup.isLiteral(request.getHost())) {
        String address = connected.connection().remoteAddress().hostAddress();
        outdated = () -> following.names().hasLeft(request, address);
      }
      return connected;
    });
  }

  /** True if the name leads to other addresses by now. */
  Future<Boolean> isOutdated() {
    return outdated.get();
  }

  @Override
  public Future<Void> shutdown(Duration timeout) {
    return client.shutdown(timeout);
  }
}
