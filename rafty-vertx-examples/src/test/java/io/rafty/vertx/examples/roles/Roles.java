package io.rafty.vertx.examples.roles;

import io.rafty.vertx.http.Authentication;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.http.Statuses;
import io.vertx.core.Handler;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A handler for {@code authenticate} that finds the role of a bearer token, and denies what that role does not list.
 *
 * @param byDigest the roles by the SHA-256 digest of their token. Because only digests are compared, the time of a
 *                 lookup reveals nothing about a token. Tokens must be random: this digest is too fast for passwords
 */
record Roles(Map<String, Role> byDigest) implements Handler<RoutingContext> {

  /**
   * Matches a bearer token. The minimum length also prevents a caller without a token from matching the digest of an
   * unset variable.
   */
  private static final Pattern BEARER = Pattern.compile("(?i)Bearer +([!-~]{32,})");

  Roles {
    byDigest = Map.copyOf(byDigest);
    if (!byDigest.keySet().stream().allMatch(digest -> digest.matches("[0-9a-f]{64}"))) {
      // the value is not quoted, because it may be a token
      throw new IllegalArgumentException("a role has an invalid digest: use the 64 lowercase digits from sha256sum");
    }
  }

  @Override
  public void handle(RoutingContext context) {
    Matcher bearer = BEARER.matcher(Objects.requireNonNullElse(context.request().getHeader("Authorization"), ""));
    Role role = bearer.matches() ? byDigest.get(digest(bearer.group(1))) : null;
    if (role == null) {
      context.response().putHeader("WWW-Authenticate", "Bearer");
      Statuses.fail(context, new HttpException(401, "send a known token, as Authorization: Bearer TOKEN"));
    } else if (Routes.hasUtf8Path(context)) { // responds with 400 if the path cannot be decoded
      if (role.allows(context)) {
        Authentication.admit(context); // added by the upgrade step
        context.next();
      } else {
        Statuses.fail(context, new HttpException(403, "the role of this token does not allow this request"));
      }
    }
  }

  static String digest(String token) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM does not provide SHA-256", e);
    }
  }
}
