package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;

import io.rafty.vertx.internal.transport.exchange.MemoryLimit;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.RouteRequest;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.internal.transport.wire.WireVersion;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.util.concurrent.atomic.AtomicInteger;

/** A client that sends queries, reads no response, and disconnects while the server still holds those responses. */
final class DesertingClient {

  private static final Buffer QUERY = new RouteApplication.Add("none", "", 4_000, RouteCall.Handling.APPLY).toJson();
  /** More than the write queue of a stream holds, so that the server also keeps responses in its own buffer. */
  private static final long ENOUGH_BYTES = 256 << 10;
  /** With little memory, or after it has stopped reading, the server never holds enough bytes. */
  private static final int MAX_QUERIES = 80;

  private final HttpClient client;
  private final int port;

  DesertingClient(RouteCluster cluster, RouteCluster.Server server) {
    // with HTTP/1.1, the kernel would take megabytes of responses
    this.client = cluster.vertx.createHttpClient(new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2)
      .setHttp2ClearTextUpgrade(false).setInitialSettings(new Http2Settings().setInitialWindowSize(1024)));
    this.port = server.port();
  }

  /**
   * Sends the queries in one stream, or as single requests.
   *
   * @param hasAmpleMemory true if the server has no reason to drop a response
   */
  void desert(boolean usesStream, boolean hasAmpleMemory) {
    long heldBefore = MemoryLimit.UNREAD.held();
    HttpClientRequest first = await(newRequest());
    if (usesStream) {
      first.setChunked(true).putHeader("Content-Type", Frames.OF_CLIENTS)
        .putHeader(WireVersion.HEADER, Integer.toString(WireVersion.NEWEST))
        .write(frame(1, WireMessageType.GREETING, (long) Integer.MAX_VALUE));
    }
    AtomicInteger sent = new AtomicInteger();
    until("the server holds unread responses", () -> {
      int number = sent.incrementAndGet();
      if (usesStream) {
        first.write(frame(1 + number, WireMessageType.ROUTE_REQUEST, new RouteRequest("", 0, 0, 0, QUERY)));
      } else {
        newRequest().onSuccess(request -> request.end(QUERY));
      }
      long held = MemoryLimit.UNREAD.held() - heldBefore;
      return held >= ENOUGH_BYTES || (number >= MAX_QUERIES && (held > 0 || !hasAmpleMemory));
    });
    await(client.close());
  }

  private Future<HttpClientRequest> newRequest() {
    return client.request(HttpMethod.POST, port, RouteCluster.HOST, "/query")
      .onSuccess(request -> request.exceptionHandler(lost -> { }).response().onSuccess(DesertingClient::ignore));
  }

  private static void ignore(HttpClientResponse response) {
    response.exceptionHandler(lost -> { }).pause();
  }

  private static <T> Buffer frame(long id, WireMessageType<T> type, T message) {
    Buffer frame = Buffer.buffer();
    Frames.append(frame, WireVersion.NEWEST, id, type, message);
    return frame;
  }
}
