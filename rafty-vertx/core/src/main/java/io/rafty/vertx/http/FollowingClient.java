package io.rafty.vertx.http;

import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.RequestOptions;
import java.time.Duration;

/** Sends each request to the present address of its host. Connections are pooled by address, so none is stale. */
record FollowingClient(HttpClient client, NameResolver names) implements HttpClient {

  @Override
  public Future<HttpClientRequest> request(RequestOptions request) {
    return NameLookup.isLiteral(request.getHost()) ? client.request(request) : names.direct(request)
      .compose(directed -> client.request(directed).onFailure(unreached -> names.failed(directed)));
  }

  @Override
  public Future<Void> shutdown(Duration timeout) {
    return client.shutdown(timeout);
  }
}
