package io.rafty.vertx.http;

import io.rafty.vertx.input.WrittenText;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The callers in a file of roles, by the SHA-256 digests of their tokens. Because only digests are compared, the time
 * of a lookup reveals nothing about a token.
 */
final class Roles {

  static final Roles NONE = new Roles(Map.of());

  /** The digest may be that of a file with the token, or of the output of echo. */
  private static final List<String> LINE_ENDS = List.of("", "\n", "\r\n");

  private final Map<String, CallerRole> byDigest;

  private Roles(Map<String, CallerRole> byDigest) {
    this.byDigest = byDigest;
  }

  /**
   * Parses a file. It may have no callers, so that the last one can be revoked.
   *
   * @param secrets those of the server. None may be a token, because no role could limit its holder
   */
  static Roles of(String path, Buffer file, List<String> secrets) {
    List<String> lines = WrittenText.ofFile(path, file.getBytes()).lines().toList();
    List<String> ofNothing = digests("").toList();
    List<String> ofSecrets = secrets.stream().flatMap(Roles::digests).toList();
    Map<String, CallerRole> byDigest = new HashMap<>();
    Map<String, Integer> numbers = new HashMap<>();
    for (int number = 1; number <= lines.size(); number++) {
      RoleLine line = new RoleLine(path, number, lines.get(number - 1));
      if (line.isEmpty()) {
        continue;
      }
      String name = line.readName();
      List<String> digests = line.readDigests();
      CallerRole role = line.readRole(name);
      Integer first = numbers.putIfAbsent(name, number);
      if (first != null) {
        throw line.mistake("names the same caller as line " + first + ": put all its digests and rights on one line");
      }
      for (String digest : digests) {
        CallerRole other = byDigest.putIfAbsent(digest, role);
        if (ofNothing.contains(digest)) {
          throw line.mistake("has the digest of an empty token: compute it again, with the token in the variable");
        } else if (ofSecrets.contains(digest)) {
          throw line.mistake("has the digest of a secret, which has rights of its own: give the caller a new token");
        } else if (other != null && !other.equals(role)) {
          throw line.mistake("has a digest of line " + numbers.get(other.name()) + ": give each caller its own token");
        }
      }
    }
    return new Roles(byDigest);
  }

  /** The caller of a token. A short token has none, because it could be guessed from its digest. */
  Optional<CallerRole> find(String token) {
    return token.length() < Secrets.SHORTEST ? Optional.empty()
      : digests(token).filter(byDigest::containsKey).findFirst().map(byDigest::get);
  }

  private static Stream<String> digests(String token) {
    return LINE_ENDS.stream().map(end -> digest(token + end));
  }

  private static String digest(String token) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not provide SHA-256", e);
    }
  }
}
