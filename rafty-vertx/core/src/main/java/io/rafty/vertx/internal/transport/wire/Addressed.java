package io.rafty.vertx.internal.transport.wire;

import io.vertx.core.buffer.Buffer;

/** A message with the name of the group that it is for. */
public record Addressed(String group, Buffer message) {

  static void write(WireWriter out, Addressed addressed) {
    out.text(addressed.group);
    out.rest(addressed.message);
  }

  static Addressed read(WireReader in) {
    return new Addressed(in.text("group"), in.rest());
  }
}
