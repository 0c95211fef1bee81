package io.rafty.vertx.sim.transport;

import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;

/** One part of a request or response. Parts travel over a connection in order. */
sealed interface Part {

  /** The head of a request for that path, or of a response with status 200. */
  record Head(String path, MultiMap headers) implements Part {
  }

  /** Bytes of a body. */
  record Data(Buffer bytes) implements Part {
  }

  /** The end of a body, or of the connection. */
  enum End implements Part { BODY, CONNECTION }

  /** The number of bytes that count against the flow control window. */
  default int length() {
    return this instanceof Data data ? data.bytes().length() : 0;
  }
}
