package io.rafty.vertx.examples.conduit;

import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Issues and verifies tokens of the form {@code USER.EXPIRY.SIGNATURE}. Any server can verify them without a read. */
record Tokens(Signer signer, Clock clock) {

  static final Duration LIFETIME = Duration.ofDays(7);

  private static final Pattern FORMAT = Pattern.compile("([0-9]{1,18})\\.([0-9]{1,18})\\.[0-9a-f]+");

  String issue(long user) {
    return token(user, clock.instant().plus(LIFETIME).getEpochSecond());
  }

  /** The id of the user, unless the token is forged or has expired. */
  Optional<Long> verify(String token) {
    Matcher parts = FORMAT.matcher(token);
    if (!parts.matches()) {
      return Optional.empty();
    }
    long user = Long.parseLong(parts.group(1));
    long expiry = Long.parseLong(parts.group(2));
    boolean valid = Signer.areEqual(token, token(user, expiry)) && clock.instant().getEpochSecond() < expiry;
    return valid ? Optional.of(user) : Optional.empty();
  }

  private String token(long user, long expiry) {
    String claims = user + "." + expiry;
    return claims + "." + signer.sign("token " + claims);
  }
}
