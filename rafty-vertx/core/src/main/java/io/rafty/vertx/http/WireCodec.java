package io.rafty.vertx.http;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.http.wire.Frames;
import io.rafty.vertx.http.wire.WireFailure;
import io.rafty.vertx.http.wire.WireKind;
import io.rafty.vertx.http.wire.WireVersion;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * Encodes and decodes the messages between servers: the version, the {@link MessageKind}, then its fields in a fixed
 * order. Numbers are big-endian and never negative, enums are sent as ordinals, and texts (UTF-8), bytes and lists are
 * preceded by their length. The data of entries and commands is a slice of the decoded bytes, which must therefore not
 * change afterwards. May be called from any thread.
 */
public final class WireCodec {

  /** The oldest version that this release writes and reads; used for a server whose version is not known yet. */
  public static final int OLDEST = WireVersion.OLDEST;

  /** The newest version in which the fields of a message have changed. Later ones differ only in their frames. */
  public static final int NEWEST = OLDEST;

  /** The content type of one such message, and of a stream of frames. */
  public static final String CONTENT_TYPE = Frames.OF_SERVERS;

  private WireCodec() {
  }

  /** Encodes a message in the oldest version. */
  public static <T> Buffer encode(MessageKind<T> kind, T message) {
    return kind.wire.encode(message);
  }

  /**
   * The bytes of an answer that reports a failure.
   *
   * @deprecated serve a node with {@link RaftRouter}, which encodes its failures
   */
  @Deprecated
  public static Buffer encodeFailure(Throwable failure) {
    return WireKind.FAILURE.encode(WireFailure.of(failure));
  }

  /**
   * Decodes a message of a known type.
   *
   * @throws MalformedMessageException if the bytes are anything else
   */
  public static <T> T decode(MessageKind<T> kind, Buffer bytes) {
    return kind.wire.decode(bytes);
  }

  /**
   * Decodes an answer, which is either a message of this type or a failure.
   *
   * @return the message. Fails with the {@link RejectedException} that the server sent, or with {@link
   *     UnknownOutcomeException} for any other failure of the server
   * @throws MalformedMessageException if the bytes are anything else
   */
  public static <T> Future<T> decodeAnswer(MessageKind<T> kind, Buffer bytes) {
    return kind.wire.decodeAnswer(bytes);
  }

  /**
   * The type of an encoded message.
   *
   * @throws MalformedMessageException if the version or the type is unknown
   */
  public static MessageKind<?> kindOf(Buffer bytes) {
    return MessageKind.of(WireKind.of(bytes));
  }
}
