package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.input.WrittenText;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.RequestOptions;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The secrets in one file. The first one is sent, all are accepted. They never appear in logs. */
final class Secrets {

  static final String SCHEME = "Bearer";
  static final int SHORTEST = 32;
  /** What a file of variables puts around a value. */
  private static final Pattern DRESSED = Pattern.compile("(?:[A-Z_]+=)?([\"']?)(.{" + SHORTEST + ",}?)\\1");
  private static final String VARIABLE = "\\$[{(][A-Z_0-9]+[})]";

  static final Secrets NONE = new Secrets(List.of());

  private final List<byte[]> all;
  private final List<byte[]> bare;

  private Secrets(List<byte[]> all) {
    this.all = all;
    this.bare = all.stream().map(secret -> bare(new String(secret, StandardCharsets.UTF_8))).toList();
  }

  /** A secret is sent as it is written, and accepted with or without quotes and the name of a variable. */
  private static byte[] bare(String secret) {
    Matcher parts = DRESSED.matcher(secret);
    return (parts.matches() ? parts.group(2) : secret).getBytes(StandardCharsets.UTF_8);
  }

  /** Parses a file. The error message never quotes the file. */
  static Secrets of(String path, Buffer file) {
    List<String> lines = WrittenText.ofFile(path, file.getBytes()).lines().map(WrittenText::visible)
      .filter(line -> !line.isEmpty()).toList();
    if (lines.isEmpty() || !lines.stream().allMatch(Secrets::isGood)) {
      throw new IllegalArgumentException("file '" + path + "' must have one secret per line, of at least " + SHORTEST
        + " printable ASCII characters without spaces: create one with openssl rand -hex " + SHORTEST);
    }
    if (lines.stream().anyMatch(line -> (line.startsWith("#") && lines.size() > 1) || line.matches(VARIABLE))) {
      throw new IllegalArgumentException("file '" + path + "' has a comment, or a variable that was not replaced, which"
        + " would be used as a secret: remove that line. Put a secret that begins with # in quotes");
    }
    return new Secrets(lines.stream().map(line -> line.getBytes(StandardCharsets.UTF_8)).toList());
  }

  /** Only such secrets are long enough and can be sent in a header. */
  private static boolean isGood(String line) {
    return line.length() >= SHORTEST && line.chars().allMatch(letter -> letter > ' ' && letter < 0x7f);
  }

  /** The secret to send. */
  Optional<byte[]> first() {
    return all.stream().findFirst();
  }

  /** Adds the first secret to a request, if there is one. */
  void authorize(RequestOptions request) {
    first().ifPresent(secret -> request.putHeader(HttpHeaderNames.AUTHORIZATION,
      SCHEME + " " + new String(secret, StandardCharsets.US_ASCII)));
  }

  /** Each secret as it is written, and without quotes and the name of a variable. */
  Stream<String> spellings() {
    return Stream.concat(all.stream(), bare.stream()).map(secret -> new String(secret, StandardCharsets.UTF_8));
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** The secret that a request has sent as a bearer token. */
  static Optional<String> bearer(HttpServerRequest request) {
    return credentials(request, SCHEME);
  }

  /** What follows the scheme in the header {@code Authorization}; empty for another scheme. */
  static Optional<String> credentials(HttpServerRequest request, String scheme) {
    return Optional.ofNullable(request.getHeader(HttpHeaderNames.AUTHORIZATION))
      .filter(header -> header.regionMatches(true, 0, scheme + " ", 0, scheme.length() + 1))
      .map(header -> header.substring(scheme.length()).trim());
  }

  /** True if the text is one of the secrets. The time this takes does not reveal how much is right. */
  boolean has(String candidate) {
    return has(all, candidate.getBytes(StandardCharsets.UTF_8)) || has(bare, bare(candidate));
  }

  private static boolean has(List<byte[]> secrets, byte[] bytes) {
    boolean found = false;
    for (byte[] secret : secrets) {
      found |= MessageDigest.isEqual(secret, bytes);
    }
    return found;
  }
}
