package io.rafty.vertx.internal.transport.wire;

import io.rafty.vertx.http.MalformedMessageException;

/**
 * Agrees on the version of the messages that two servers write to each other. Each message contains its version, and
 * a server reads all versions that it knows. It writes nothing until both ends of an exchange have named their newest
 * version in this header, and then the newest version that both know. So servers of two releases understand each other,
 * whichever of them opens the exchange.
 */
public final class WireVersion {

  /**
   * In the request for an exchange, the newest version that the client knows; in the answer, the version that both
   * write.
   */
  public static final String HEADER = "X-Raft-Version";

  /** The oldest version that this release writes and reads. */
  public static final int OLDEST = 1;

  /** The newest version that this release writes and reads. */
  public static final int NEWEST = 3;

  /** The first version whose {@link Frames} have a checksum. */
  public static final int CHECKSUMS = 2;

  /** The first version that has batches of commands. */
  public static final int BATCHES = 3;

  private static final String NUMBER = "[0-9]{1,3}";

  private WireVersion() {
  }

  /**
   * The version that both servers can write. A client without the header knows only version 1.
   *
   * @throws MalformedMessageException if there is no such version
   */
  public static int agree(String offered) {
    int newest = offered == null ? 1 : number(offered);
    if (newest < OLDEST) {
      throw new MalformedMessageException("a server that knows only message versions up to '" + offered + "' cannot"
        + " talk to this server, which " + known() + ": upgrade the older server first, through an intermediate release"
        + " if necessary");
    }
    return Math.min(newest, NEWEST);
  }

  /**
   * The version in a server's answer. A server without the header knows only version 1.
   *
   * @throws MalformedMessageException if this server cannot write that version
   */
  public static int agreed(String answered) {
    int version = answered == null ? 1 : number(answered);
    if (version < OLDEST || version > NEWEST) {
      throw new MalformedMessageException("the server wants message version '" + answered + "', but this side "
        + known() + ": upgrade the older of the two first, through an intermediate release if necessary");
    }
    return version;
  }

  /**
   * Refuses a server that has named its newest version, if that shows a release before 21e07575. Such a server would
   * stop at entries that it cannot read, or apply a retry twice. Only streams and empty batches name that version.
   *
   * @return the same version
   * @throws MalformedMessageException if the version is too old
   */
  public static int ofRecentServer(int version) {
    if (version < BATCHES) {
      throw new MalformedMessageException("a server that knows only message version " + version + " is too old to join"
        + " servers of this release: upgrade that server to release 21e07575 first, as the changelog describes");
    }
    return version;
  }

  /** The known versions, for error messages. */
  static String known() {
    return "knows " + OLDEST + " to " + NEWEST;
  }

  private static int number(String text) {
    return text.matches(NUMBER) ? Integer.parseInt(text) : 0;
  }
}
