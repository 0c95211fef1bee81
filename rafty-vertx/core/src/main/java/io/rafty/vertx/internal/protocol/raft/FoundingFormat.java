package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Member;
import io.vertx.core.buffer.Buffer;

/**
 * Lets a new cluster use the newest formats from its first term on, if all its founders can read them. Neither the
 * messages between founders nor the first entry have a field for that, and servers of the previous release must still
 * read both. So a founder names its level in {@link Member#since} of its offer, which is otherwise unused. If all
 * offers have this server's level, the cluster's id ends with that level, and so tells whichever founder leads first.
 *
 * @param level the format level of this server
 * @param command opens the first term of such a cluster, in place of an entry without a command
 */
public record FoundingFormat(int level, Buffer command) {

  /** The member as a fresh server offers it to a founder. */
  public Member offer(Member self) {
    return self.since(level);
  }

  public boolean isOfferedBy(Member founder) {
    return founder.since() == level;
  }

  /** The end of the id of a cluster whose founders all have this level. */
  public String idSuffix() {
    return "_" + level;
  }
}
