package io.rafty.vertx.http;

import static io.rafty.vertx.TestTokens.digest;
import static io.rafty.vertx.TestTokens.line;
import static io.rafty.vertx.TestTokens.token;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.http.CallerRole.Keys;
import io.rafty.vertx.http.CallerRole.Machine;
import io.rafty.vertx.http.CallerRole.Right;
import io.rafty.vertx.http.CallerRole.WholeGroup;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A file of roles means what its author sees, or its error names the line and never a token. */
class RolesFileTest {

  private static final String TOKEN = token("shop");
  private static final String SECRET = "s".repeat(32);
  private static final String HEX_TOKEN = "0123456789abcdef".repeat(4);

  private static Roles parse(String text) {
    return Roles.of("roles", Buffer.buffer(text
      .replace("<digest>", digest(TOKEN)).replace("<upper>", digest(TOKEN).toUpperCase(Locale.ROOT))
      .replace("<other>", digest(token("other"))).replace("<echo>", digest(TOKEN + "\n"))
      .replace("<windows>", digest(TOKEN + "\r\n")).replace("<empty>", digest("")).replace("<secret>", digest(SECRET))
      .replace("<token>", TOKEN).replace("<hex>", HEX_TOKEN)), List.of(SECRET));
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop <digest> writer machine", "\ufeff# callers\r\n\r\nshop <digest> writer machine\r\n",
    "\ufeffshop\t<upper>\twriter\tmachine\t", "  shop <digest>  - writer machine # since May\r",
    "shop <other> *- <digest> *- writer machine", "shop <other>,<digest>, <digest> writer machine",
    "shop\u00a0<echo> writer machine\n#old <other> operator", "shop <windows> writer machine"})
  void aFileMayBeSavedInManyWays(String text) {
    assertEquals(Optional.of(new CallerRole("shop", false, List.of(new Right("", new Machine(""), true)))),
      parse(text).find(TOKEN));
  }

  @Test
  void aLineMayHaveRightsOfEveryKind() {
    CallerRole role = parse("shop <digest> reader machine:prices a/machine kv:* writer group:b a/kv:x/y:z%20+#*")
      .find(TOKEN).orElseThrow();

    assertEquals(List.of(new Right("", new Machine("prices"), false), new Right("a", new Machine(""), false),
      new Right("", new Keys(""), false), new Right("b", new WholeGroup(), true),
      new Right("a", new Keys("x/y:z +#"), true)), role.rights());
  }

  @Test
  void neitherADigestNorAShortTokenIsACredential() {
    Roles roles = parse(line("shop", "operator") + "short " + digest("abc") + " operator");

    assertEquals("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad", digest("abc"));
    assertEquals(Optional.of(new CallerRole("shop", true, List.of())), roles.find(TOKEN));
    for (String wrong : List.of(digest(TOKEN), "abc", "", TOKEN + "x")) {
      assertEquals(Optional.empty(), roles.find(wrong), wrong);
    }
  }

  @Test
  void theLastCallerCanBeRevoked() {
    assertEquals(Optional.empty(), parse("# shop <digest> operator").find(TOKEN));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    <hex> operator                        | has a mistake in word 1; expected: the caller's name
    shop: <digest> operator               | has a mistake in word 1; expected: the caller's name
    <token>                               | ends too early; expected: the digest of a token
    shop <token> operator                 | has a mistake in word 2; expected: the digest of a token
    shop <digest>0 operator               | has a mistake in word 2; expected: the digest of a token
    shop <digest>                         | ends too early; expected: another digest
    shop <digest> <token> operator        | has a mistake in word 3; expected: another digest
    shop <digest> admin                   | has a mistake in word 3; expected: another digest
    shop <digest> operator group:a        | has a mistake in word 4; expected: the end of the line
    shop <digest> writer                  | ends too early; expected: machine,
    shop <digest> writer reader machine   | has a mistake in word 4; expected: machine,
    shop <digest> writer machine stock    | has a mistake in word 5; expected: machine,
    shop <digest> writer machine operator | has a mistake in word 5; expected: machine,
    shop <digest> writer <token>          | has a mistake in word 4; expected: machine,
    shop <digest> writer */machine        | has a mistake in word 4; expected: machine,
    shop <digest> writer group:           | has a mistake in word 4; expected: machine,
    shop <digest> writer a/group:b        | has a mistake in word 4; expected: machine,
    shop <digest> writer machine:         | has a mistake in word 4; expected: machine:NAME
    shop <digest> writer machine:<token>= | has a mistake in word 4; expected: machine:NAME
    shop <digest> writer kv               | has a mistake in word 4; expected: kv:PREFIX*
    shop <digest> writer kv:team/         | has a mistake in word 4; expected: kv:PREFIX*
    shop <digest> writer kv:*/a*          | has a mistake in word 4; expected: kv:PREFIX*
    shop <digest> writer kv:5%*           | has a mistake in word 4; expected: kv:PREFIX*
    shop <empty> operator                 | has the digest of an empty token
    shop <secret> reader machine          | has the digest of a secret
    shop <other> operator                 | has a digest of line 1
    other <digest> operator               | names the same caller as line 1
    """)
  void anErrorNamesTheLineAndTheCauseButNoWord(String wrong, String cause) {
    IllegalArgumentException error =
      assertThrows(IllegalArgumentException.class, () -> parse(line("other", "operator") + "\n" + wrong));

    String message = String.valueOf(error.getMessage());
    assertTrue(message.startsWith("file 'roles', line 3 " + cause), message);
    assertFalse(message.contains(TOKEN) || message.matches(".*\\p{XDigit}{16}.*"), message);
    assertNull(error.getCause());
  }
}
