package io.rafty.vertx.http;

import io.vertx.core.http.HttpMethod;
import java.util.Map;

/**
 * What a caller asks for. Each retry sends the same call again.
 *
 * @param id names a command; in a read, it names the command whose count is read
 * @param path the path, without parameters
 * @param headers the idempotency key and the conditions
 * @param bodyBytes the length of the payload in the body
 * @param resultBytes the length of the padding in the result
 */
record RouteCall(String id, RouteKind kind, HttpMethod method, String path, Map<String, String> headers, int bodyBytes,
                 int resultBytes, Handling handling) {

  /** What the state machine does with a command. */
  enum Handling {
    APPLY, REFUSE, THROW
  }

  /** How the caller of one attempt behaves. */
  enum Conduct {
    PLAIN,
    /** It does not announce the length of its body. */
    CHUNKED,
    /** It shares an HTTP/2 connection with others. */
    MULTIPLEXED,
    /** It shares that connection, and reads nothing until all requests of the round have their status. */
    SLOW_READER,
    /** It sends the second half of its body when the faults of the round end. */
    SLOW_SENDER,
    /** It disconnects instead of sending the second half of its body. */
    ABORTS
  }

  /** The idempotency key; empty if there is none. */
  String key() {
    return headers.getOrDefault(IdempotencyKey.HEADER, "");
  }

  /** The command, which is also the body of the request. */
  RouteApplication.Add command() {
    return new RouteApplication.Add(id, "b".repeat(bodyBytes), resultBytes, handling);
  }
}
