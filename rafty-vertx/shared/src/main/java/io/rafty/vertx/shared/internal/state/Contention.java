package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.Printable;
import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Limits;
import io.vertx.core.buffer.Buffer;

/**
 * Why a request has to wait.
 *
 * @param holder  the name of the oldest holder
 * @param token   its fencing token
 * @param holders the number of holders
 * @param others  the number of other requests that wait
 * @param ahead   how many of those will be served first
 */
public record Contention(String holder, long token, int holders, int others, int ahead) {

  /** For a claim that waits, which it does only while all permits are held. */
  static Contention of(Semaphores.Claim oldest, int others, int ahead) {
    String name = oldest.data().getString(0, Math.min(oldest.data().length(), Limits.NAME_BYTES));
    return new Contention(name, oldest.token(), oldest.permits(), others, ahead);
  }

  public Buffer encode() {
    return Bytes.text(Buffer.buffer(), holder).appendLong(token).appendInt(holders).appendInt(others).appendInt(ahead);
  }

  public static Contention decode(Buffer bytes) {
    Bytes.In in = new Bytes.In(bytes);
    return new Contention(in.text(), in.number(), in.count(), in.count(), in.count());
  }

  public String describe() {
    return "it is held by '" + Printable.of(holder) + "' with token " + token
      + (holders > 1 ? " and by " + (holders - 1) + " more" : "") + "; "
      + (others == 0 ? "no other request waits"
      : others + (others == 1 ? " other request waits, " : " other requests wait, ") + ahead + " ahead of this one");
  }
}
