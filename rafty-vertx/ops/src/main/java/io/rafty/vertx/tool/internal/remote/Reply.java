package io.rafty.vertx.tool.internal.remote;

import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/** How a request to a server ended, and what to tell the user if it failed. */
public sealed interface Reply {

  /** Longer answers are cut off, and so are not understood. */
  int MAX_BYTES = 16 << 20;

  Server server();

  /** What is wrong and what to do, if this is not the answer that was wanted. */
  ToolException failure();

  /** The body of a successful answer, if the reader understands it. */
  <T> Optional<T> as(Function<JsonObject, T> reader);

  /** True if the request was certainly not carried out. */
  boolean rejected();

  /** True if the request was not carried out, but may succeed in a moment. */
  boolean temporary();

  static Reply of(Server server, HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    try (InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
      return new Answer(server, status, body == null ? new JsonObject()
        : object(new String(body.readNBytes(MAX_BYTES), StandardCharsets.UTF_8)));
    } finally {
      connection.disconnect();
    }
  }

  /** Empty unless the text is a JSON object. */
  static JsonObject object(String text) {
    try {
      return new JsonObject(text);
    } catch (DecodeException | ClassCastException e) {
      return new JsonObject();
    }
  }

  /** An HTTP response. Its body is empty unless it is a JSON object. */
  record Answer(Server server, int status, JsonObject body) implements Reply {

    @Override
    public <T> Optional<T> as(Function<JsonObject, T> reader) {
      try {
        return status == 200 ? Optional.ofNullable(reader.apply(body)) : Optional.empty();
      } catch (RuntimeException notOurs) {
        return Optional.empty();
      }
    }

    @Override
    public boolean rejected() {
      return status >= 300 && status < 500 || status == 501 || temporary();
    }

    /** A 503 without a reason comes from a gateway, which may have passed the request on. */
    @Override
    public boolean temporary() {
      return status == 503 && body.containsKey("reason");
    }

    @Override
    public ToolException failure() {
      String reason = String.valueOf(body.getValue("reason", "no reason given"));
      if ("NO_SUCH_GROUP".equals(body.getValue("error"))) {
        return new ToolException(ExitCode.UNAVAILABLE, "there is no group " + server
          + ": 'rafty status' without --group lists the groups");
      }
      return switch (status) {
        case 200 -> new ToolException(ExitCode.UNAVAILABLE, server + " does not respond like a rafty-vertx server:"
          + " check the address");
        case 400 -> new ToolException(ExitCode.USAGE, server + " rejects the request: " + reason);
        case 401 -> new ToolException(ExitCode.DENIED, server + " denies access, because the credentials are missing or"
          + " wrong: give an operator's secret, or the servers' only secret, with --secret-file, or other credentials"
          + " with --header");
        case 403 -> new ToolException(ExitCode.DENIED, server + " denies access: " + reason);
        case 404, 405 -> new ToolException(ExitCode.UNAVAILABLE, server + " has no such route (" + status + "): name"
          + " the port for clients, followed by the path of the router if it has one"
          + (server.address().path().contains("/groups/") ? "; if the server has no groups, leave out --group" : ""));
        case 409 -> new ToolException(ExitCode.REFUSED, reason + ". Nothing was changed; see 'rafty status'");
        case 503 -> new ToolException(ExitCode.UNAVAILABLE, server + ": " + reason + "; see 'rafty status'");
        default -> new ToolException(ExitCode.UNAVAILABLE, server + " responded with status " + status + ": " + reason);
      };
    }
  }

  /** No HTTP response; {@code sent} says whether a change may have reached the server. */
  record Silence(Server server, Throwable cause, boolean sent) implements Reply {

    @Override
    public <T> Optional<T> as(Function<JsonObject, T> reader) {
      return Optional.empty();
    }

    @Override
    public boolean rejected() {
      return !sent;
    }

    @Override
    public boolean temporary() {
      return !sent;
    }

    @Override
    public ToolException failure() {
      String message = String.valueOf(cause.getMessage());
      if (cause instanceof ConnectException) {
        return unavailable("does not respond: start it, or name a running server with --servers or RAFTY_SERVERS");
      } else if (cause instanceof UnknownHostException) {
        return unavailable("has an unknown host: check --servers or RAFTY_SERVERS");
      } else if (cause instanceof TimeoutException || cause instanceof SocketTimeoutException) {
        return unavailable(
          "does not respond before the timeout: name another server with --servers, or raise --timeout");
      } else if (cause.getCause() instanceof CertificateException || message.contains("hostname")) {
        return new ToolException(ExitCode.DENIED, server + " has a certificate that is not trusted ("
          + message.replaceFirst(".*Exception: ", "") + "): check --ca, and use a host that the certificate names");
      } else if (cause instanceof SSLException && message.contains("certificate")) {
        return new ToolException(ExitCode.DENIED, server + " requires a certificate that it trusts: give --key and"
          + " --cert");
      }
      return unavailable("sent no response (" + message + "): " + (server.tls()
        ? "if it requires a certificate, give --key and --cert; if it has no TLS, write http://" + server
        : "if it uses TLS, give --ca"));
    }

    private ToolException unavailable(String what) {
      return new ToolException(ExitCode.UNAVAILABLE, server + " " + what, cause);
    }
  }
}
