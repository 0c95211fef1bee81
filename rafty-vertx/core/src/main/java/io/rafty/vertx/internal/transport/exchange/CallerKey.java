package io.rafty.vertx.internal.transport.exchange;

import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.message.ScopedCommand;
import io.rafty.vertx.spi.RaftEndpoint;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency key of one HTTP request, in the forms that a {@link ScopedCommand} has. Clusters store these forms,
 * so the way in which they are computed must never change.
 *
 * @param since an index that was applied before the key was first used; empty if the caller has named none
 */
public record CallerKey(String key, String subjectKey, String unscopedKey, OptionalLong since) {

  public static final String HEADER = "Idempotency-Key";
  public static final String SINCE_HEADER = "Idempotency-Since";

  private static final String INDEX = "[0-9]{1,18}";

  /**
   * The key in the values of the two headers, with an explicit scope or none. It has only one form.
   *
   * @throws MalformedMessageException if a header is not valid
   */
  public static CallerKey of(@Nullable String scope, String key, @Nullable String since) {
    String scoped = scope == null ? valid(key) : scoped(scope, valid(key));
    return new CallerKey(scoped, scoped, scoped, index(since));
  }

  /** The key of a user, whose scope was {@code subject} in release 21e07575, and none before that. */
  public static CallerKey ofUser(String scope, String subject, String key, OptionalLong since) {
    String scoped = scoped(scope, valid(key));
    return new CallerKey(scoped, subject.equals(scope) ? scoped : scoped(subject, key), key, since);
  }

  /** Reads the value of the header {@value #SINCE_HEADER}. */
  public static OptionalLong index(@Nullable String since) {
    if (since != null && !since.matches(INDEX)) {
      throw new MalformedMessageException(SINCE_HEADER + " must be an index of up to 18 digits, not '"
        + since + "'");
    }
    return since == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(since));
  }

  private static String valid(String key) {
    try {
      return FixedLimits.requireCallerKey(key);
    } catch (IllegalArgumentException e) {
      throw new MalformedMessageException(HEADER + ": " + e.getMessage());
    }
  }

  private static String scoped(String scope, String key) {
    return FixedLimits.SCOPED_KEY + digest(scope, key);
  }

  /** A digest fits the limits of a key whatever the prefix is. */
  private static String digest(String prefix, String key) {
    // a key has no spaces, so no two pairs have the same text. A charset would merge unpaired surrogates
    String text = prefix + " " + key;
    ByteBuffer bytes = ByteBuffer.allocate(text.length() * Character.BYTES);
    bytes.asCharBuffer().put(text);
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes.array()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not provide SHA-256", e);
    }
  }

  /** The key of the command at a position of the request, from 0 on. The first command keeps the caller's key. */
  CallerKey at(int position) {
    if (position == 0) {
      return this;
    }
    String derived = FixedLimits.DERIVED_KEY + digest(Integer.toString(position), key);
    return new CallerKey(derived, derived, derived, since);
  }

  /**
   * Sends a command with this key.
   *
   * @param waits false if the caller finds the leader itself
   */
  public Future<Buffer> send(RaftEndpoint endpoint, String machine, boolean waits, Buffer command) {
    return endpoint.request(machine, new ScopedCommand(key, subjectKey, unscopedKey, since, waits, command));
  }
}
