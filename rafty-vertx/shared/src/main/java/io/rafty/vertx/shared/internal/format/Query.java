package io.rafty.vertx.shared.internal.format;

import io.vertx.core.buffer.Buffer;

/** A query that a server answers from its copy of the shared state. */
public sealed interface Query {

  /** The most bytes of a long poll, which stays in memory: a name, a prefix and some numbers. */
  int LARGEST = 2 * Limits.NAME_BYTES + 64;

  /** The revision and value of an entry. */
  record Get(String map, String key) implements Query {
  }

  /** The number of entries of a map. */
  record Size(String map) implements Query {
  }

  /** The first of the pages with the entries whose keys have this prefix, and the revision of the state. */
  record Entries(String map, String prefix) implements Query {
  }

  /** The same for the keys of a map, without its values. */
  record Keys(String map) implements Query {
  }

  /** The page after the one that has named this cursor or, if it is not {@code wanted}, the end of the cursor. */
  record More(long cursor, boolean wanted) implements Query {
  }

  /** The {@code StateCapacityUsage} of the state, as the value. */
  record Measure() implements Query {
  }

  /** The value of a counter. */
  record Count(String counter) implements Query {
  }

  /** The holders of a semaphore: their tokens as revisions, their data as values. */
  record Holders(String name) implements Query {
  }

  /** As {@link Holders}, with the number of requests that wait. */
  record Claims(String name) implements Query {
  }

  /** A long poll for the changes of a map after a revision. A new poll with the same {@code poller} replaces it. */
  record Changes(long poller, long revision, String map, String prefix) implements Query {
  }

  /**
   * A long poll for the token of a claim: answered when the permit is granted, or the claim no longer exists.
   *
   * @param revision the revision at which the claim was made; a server that is not there yet waits for it
   */
  record Token(long poller, ClaimId claim, long revision) implements Query {
  }

  /** Ends a long poll. */
  record Forget(long poller) implements Query {
  }

  /** The revision of the latest change. */
  record Revision() implements Query {
  }

  /** The cluster's time and, as the value, when the next lease or entry expires. */
  record Clock() implements Query {
  }

  /** The query as bytes. */
  default Buffer encode() {
    Buffer out = Buffer.buffer().appendByte(Command.FORMAT);
    switch (this) {
      case Get it -> Bytes.key(Bytes.text(out.appendByte((byte) 0), it.map), it.key);
      case Size it -> Bytes.text(out.appendByte((byte) 1), it.map);
      case Entries it -> Bytes.key(Bytes.text(out.appendByte((byte) 2), it.map), it.prefix);
      case Count it -> Bytes.text(out.appendByte((byte) 3), it.counter);
      case Holders it -> Bytes.text(out.appendByte((byte) 4), it.name);
      case Changes it -> Bytes.key(
        Bytes.text(out.appendByte((byte) 5).appendLong(it.poller).appendLong(it.revision), it.map), it.prefix);
      case Token it -> Bytes.text(out.appendByte((byte) 6).appendLong(it.poller).appendLong(it.claim.lease())
        .appendLong(it.claim.ticket()).appendLong(it.revision), it.claim.name());
      case Forget it -> out.appendByte((byte) 7).appendLong(it.poller);
      case Clock _ -> out.appendByte((byte) 8);
      case Revision _ -> out.appendByte((byte) 9);
      case Keys it -> Bytes.text(out.appendByte((byte) 10), it.map);
      case More it -> out.appendByte((byte) 11).appendLong(it.cursor).appendByte((byte) (it.wanted ? 1 : 0));
      case Measure _ -> out.appendByte((byte) 12);
      case Claims it -> Bytes.text(out.appendByte((byte) 13), it.name);
    }
    return out;
  }

  private static Token token(long poller, long lease, long ticket, long revision, String name) {
    return new Token(poller, new ClaimId(lease, ticket, name), revision);
  }

  /** Reads a query. Fails with {@link IllegalArgumentException} if the bytes are not a query. */
  static Query decode(Buffer bytes) {
    Bytes.In in = new Bytes.In(bytes).ofFormat(Command.FORMAT);
    byte kind = in.octet();
    Query query = switch (kind) {
      case 0 -> new Get(in.text(), in.key());
      case 1 -> new Size(in.text());
      case 2 -> new Entries(in.text(), in.key());
      case 3 -> new Count(in.text());
      case 4 -> new Holders(in.text());
      case 5 -> new Changes(in.number(), in.number(), in.text(), in.key());
      case 6 -> token(in.number(), in.number(), in.number(), in.number(), in.text());
      case 7 -> new Forget(in.number());
      case 8 -> new Clock();
      case 9 -> new Revision();
      case 10 -> new Keys(in.text());
      case 11 -> new More(in.number(), in.octet() != 0);
      case 12 -> new Measure();
      case 13 -> new Claims(in.text());
      default -> throw new IllegalArgumentException("there is no query with the number " + kind);
    };
    in.end();
    if ((query instanceof Changes || query instanceof Token) && bytes.length() > LARGEST) {
      throw new IllegalArgumentException("a long poll must have at most " + LARGEST + " bytes, not " + bytes.length());
    }
    return query;
  }
}
