package io.rafty.vertx.http;

import io.vertx.core.buffer.Buffer;

/**
 * What differs between the requests of a {@link RouteExchange}. The numbers are those of {@link
 * io.rafty.vertx.message.ClientCommand}, and 0 for a query.
 *
 * @param key  the idempotency key; empty for a command of the exchange's session, and for a query
 * @param body the command or query
 */
public record RouteRequest(String key, long number, long lowest, long since, Buffer body) {

  /** The most bytes of a message besides its body. */
  static final int OVERHEAD = 512;

  static void write(WireWriter out, RouteRequest message) {
    out.number(message.number);
    out.number(message.lowest);
    out.number(message.since);
    if (message.number == 0) {
      out.text(message.key);
    }
    out.bytes(message.body);
  }

  static RouteRequest read(WireReader in) {
    long number = in.number("number");
    long lowest = in.number("lowest");
    long since = in.number("since");
    return new RouteRequest(number == 0 ? in.text("key") : "", number, lowest, since, in.copy("body"));
  }
}
