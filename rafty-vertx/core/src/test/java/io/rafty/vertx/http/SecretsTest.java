package io.rafty.vertx.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {

  private static final String SECRET = "0123456789abcdef".repeat(2);
  private static final char BYTE_ORDER_MARK = 0xfeff;

  private static Secrets inAFile(String content) {
    return Secrets.of("secret", Buffer.buffer(content));
  }

  @Test
  void serversAgreeOnASecretHoweverTheirFilesWereWritten() {
    List<String> files = List.of(SECRET, BYTE_ORDER_MARK + SECRET + " \r\n", "\"" + SECRET + "\"", "SECRET=" + SECRET,
      "RAFTY_SECRET='" + SECRET + "'");
    for (String one : files) {
      String sent = new String(inAFile(one).first().orElseThrow(), StandardCharsets.UTF_8);
      files.forEach(other -> assertTrue(inAFile(other).has(sent), one + " at " + other));
      assertFalse(inAFile(one).has(sent.replace('0', '1')));
    }
  }

  @Test
  void filesWithByteOrderMarksMayBeConcatenated() {
    String other = "f".repeat(32);
    Secrets secrets = inAFile(BYTE_ORDER_MARK + SECRET + "\r\n" + BYTE_ORDER_MARK + other + "\r\n");
    assertTrue(secrets.has(SECRET) && secrets.has(other));
  }

  @ParameterizedTest
  @ValueSource(chars = {0, 0x1a, 0x1b, 0x7f, 0x85})
  void aSecretWithAControlCharacterIsRejectedWithoutBeingQuoted(char control) {
    for (String file : List.of(control + SECRET, SECRET + control + SECRET, SECRET + control + "\n")) {
      String message = assertThrows(IllegalArgumentException.class, () -> inAFile(file)).getMessage();
      assertTrue(message.startsWith("file 'secret' ") && !message.contains(SECRET), message);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE"})
  void aSecretInUtf16IsRejected(Charset charset) {
    Buffer file = Buffer.buffer((SECRET + "\r\n").getBytes(charset));
    String message = assertThrows(IllegalArgumentException.class, () -> Secrets.of("secret", file)).getMessage();
    assertTrue(message.startsWith("file 'secret' ") && message.contains("save it as UTF-8"), message);
  }

  @Test
  void aCommentOrAVariableIsNoSecret() {
    for (String file : List.of("#".repeat(40) + "\n" + SECRET, SECRET + "\n#" + SECRET, "${" + "A".repeat(32) + "}")) {
      String message = assertThrows(IllegalArgumentException.class, () -> inAFile(file)).getMessage();
      assertTrue(message.contains("would be used as a secret") && !message.contains(SECRET), message);
    }
    assertTrue(inAFile("#" + SECRET).has("#" + SECRET) && inAFile("'#" + SECRET + "'\n" + SECRET).has("#" + SECRET));
  }

  @Test
  void whatIsLeftOfASecretIsNeverShort() {
    Secrets secrets = inAFile("A".repeat(31) + "=b");
    assertFalse(secrets.has("b") || secrets.has("") || secrets.has("B".repeat(31) + "=b"));
  }
}
