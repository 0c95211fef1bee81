package io.rafty.vertx;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A server's name together with the incarnation of its data. A machine that has lost its disk may return with the same
 * name, but it has forgotten its votes and the entries that it acknowledged: for Raft it is another server. The same is
 * true of an old machine that returns after it was replaced. Votes and acknowledgements therefore count for an
 * incarnation, not for a name.
 *
 * @param name        the id in the server's options, unique in its cluster: {@link RaftOptions#getNodeId()}
 * @param incarnation a random number that is chosen when the server starts with an empty disk, and stored there; 0 if
 *                    it is not known
 */
public record ServerId(String name, long incarnation) {

  /** The value for "no server". */
  public static final ServerId NONE = new ServerId(Member.NO_ID, 0);

  /** The largest incarnation: every language can read it exactly from JSON. */
  public static final long LARGEST_INCARNATION = (1L << 53) - 1;

  /**
   * No value may be null.
   *
   * @throws IllegalArgumentException if the incarnation is negative or too large
   */
  public ServerId {
    Objects.requireNonNull(name, "name");
    if (incarnation < 0 || incarnation > LARGEST_INCARNATION) {
      throw new IllegalArgumentException("incarnation " + incarnation + " of server '" + name + "' must be 0 to "
        + LARGEST_INCARNATION);
    }
  }

  /** Written out, since each message is checked with it, and the generated method takes long to link and compile. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ServerId id && incarnation == id.incarnation && name.equals(id.name);
  }

  @Override
  public int hashCode() {
    return 31 * name.hashCode() + Long.hashCode(incarnation);
  }

  /** The name and incarnation, so that messages show which of two servers with one name they mean. */
  @Override
  public String toString() {
    return incarnation == 0 ? name : name + "#" + Long.toString(incarnation, Character.MAX_RADIX);
  }
}
