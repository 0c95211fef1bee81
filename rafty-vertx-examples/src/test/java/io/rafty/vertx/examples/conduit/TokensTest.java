package io.rafty.vertx.examples.conduit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TokensTest {

  private static final Signer SIGNER = new Signer("s".repeat(32));
  private static final Clock NOW = Clock.fixed(Instant.parse("2030-01-01T00:00:00Z"), ZoneOffset.UTC);

  private final Tokens tokens = new Tokens(SIGNER, NOW);
  private final String token = tokens.issue(7);

  @Test
  void aTokenNamesItsUserUntilItExpires() {
    assertEquals(Optional.of(7L), tokens.verify(token));
    assertEquals(Optional.empty(), new Tokens(SIGNER, Clock.offset(NOW, Tokens.LIFETIME)).verify(token));
  }

  @Test
  void aChangedTokenIsInvalid() {
    String foreign = new Tokens(new Signer("t".repeat(32)), NOW).issue(7);
    for (String wrong : List.of("8" + token.substring(1), token.replace("7.1", "7.2"), "0" + token, foreign, "", "7")) {
      assertEquals(Optional.empty(), tokens.verify(wrong), wrong);
    }
  }

  @Test
  void aShortSecretIsRejected() {
    assertThrows(IllegalArgumentException.class, () -> new Signer("secret"));
  }
}
