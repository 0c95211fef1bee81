package io.rafty.vertx.explore;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.raft.Ready;

/** A message or an answer in flight. Its text is its name in a trace. */
sealed interface Flight {

  /** Equal for equal flights. Below {@link Fingerprint#EPOCH}, so that the protocol can carry it. */
  long number();

  /** The request itself, or the request that is answered. */
  Request asked();

  /** The machine it comes from. */
  int sender();

  /**
   * A message of a server, to the machine that has the address when it arrives.
   *
   * @param reads how many reads had arrived at the sender's process when it sent the message
   */
  record Request(long number, int machine, int boot, Life from, Ready.Send send, int reads) implements Flight {

    Request(int machine, int boot, Life from, Ready.Send send, int reads) {
      this(Fingerprint.number(machine, boot, from, send, reads), machine, boot, from, send, reads);
    }

    @Override
    public Request asked() {
      return this;
    }

    @Override
    public int sender() {
      return machine;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Request same && same.number == number;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(number);
    }

    @Override
    public String toString() {
      return machine + ">" + send.address() + " " + Shapes.text(send) + (reads == 0 ? "" : " after read " + reads);
    }
  }

  /** An answer, on the connection of the request: it reaches the process that asked, or none. */
  record Answer(long number, Request asked, int sender, Life from, ServerId name, Ready.Reply reply)
    implements Flight {

    Answer(Request asked, int sender, Life from, ServerId name, Ready.Reply reply) {
      this(Fingerprint.number(asked.number(), from.number(), reply), asked, sender, from, name, reply);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Answer same && same.number == number;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(number);
    }

    @Override
    public String toString() {
      return asked + ": life " + from.number() + " says " + Shapes.text(reply);
    }
  }
}
