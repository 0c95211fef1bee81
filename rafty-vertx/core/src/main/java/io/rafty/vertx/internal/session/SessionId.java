package io.rafty.vertx.internal.session;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.random.RandomGenerator;

/**
 * Identifies a session by 128 bits: random bits drawn by the server that makes its commands, or the digest of a name.
 * No server assigns them, so a session begins with its first command.
 */
public record SessionId(long high, long low) {

  private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(SessionId::sha256);

  /** The id of a new session. */
  public static SessionId draw(RandomGenerator random) {
    return new SessionId(random.nextLong(), random.nextLong());
  }

  /** The id of the session that belongs to an idempotency key. It has one command. */
  public static SessionId ofKey(String key) {
    ByteBuffer digest = digest(key.getBytes(StandardCharsets.UTF_8));
    return new SessionId(digest.getLong(0), digest.getLong(Long.BYTES));
  }

  /** The id of an external client's session. Its name contains a space, so no key can have the same id. */
  public static SessionId ofClient(String name) {
    return ofKey("client " + name);
  }

  static ByteBuffer digest(byte[] bytes) {
    return ByteBuffer.wrap(SHA_256.get().digest(bytes));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not provide SHA-256", e);
    }
  }
}
