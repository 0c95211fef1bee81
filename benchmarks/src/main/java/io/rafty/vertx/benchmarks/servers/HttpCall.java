package io.rafty.vertx.benchmarks.servers;

import io.rafty.vertx.benchmarks.contenders.Setup;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/**
 * A request of HTTP/1.1, all in ASCII.
 *
 * @param isJson true if the request declares its body as JSON
 */
public record HttpCall(String method, String path, String body, boolean isJson) {

  private static final int PATIENCE_MILLIS = 10_000;
  private static final String TYPE = "application/octet-stream";
  private static final String JSON = "application/json";

  public HttpCall(String method, String path, String body) {
    this(method, path, body, false);
  }

  /** As it is sent. */
  byte[] bytes() {
    return (method + " " + path + " HTTP/1.1\r\nHost: " + Setup.HOST + "\r\nContent-Length: " + body.length()
      + (isJson ? "\r\nContent-Type: " + JSON : "") + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII);
  }

  /** Sends it once, and returns the body of the answer. Any status but a success is an exception. */
  String send(int port) throws IOException {
    HttpURLConnection call = (HttpURLConnection) URI.create("http://" + Setup.HOST + ":" + port + path).toURL()
      .openConnection(Proxy.NO_PROXY);
    try {
      call.setRequestMethod(method);
      call.setRequestProperty("Accept", "*/*");
      call.setReadTimeout(PATIENCE_MILLIS);
      if (!body.isEmpty()) {
        call.setRequestProperty("Content-Type", isJson ? JSON : TYPE);
        call.setDoOutput(true);
        call.getOutputStream().write(body.getBytes(StandardCharsets.US_ASCII));
      }
      return new String(call.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      call.disconnect();
    }
  }
}
