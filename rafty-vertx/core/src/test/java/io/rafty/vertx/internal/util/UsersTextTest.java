package io.rafty.vertx.internal.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.WrittenLog;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The text of users stays text in advised commands and in log lines. */
class UsersTextTest {

  @Test
  void aShellWordIsQuotedUnlessItIsPlain() {
    assertEquals("node-1.eu:80", ShellWord.operand("node-1.eu:80"));
    for (String text : List.of("", "a b", "a;b", "$(a)", "`a`", "a*", "~a", "#a", "=a", "a\n", "a\\", "[::1]:80")) {
      assertEquals("'" + text + "'", ShellWord.of(text));
    }
    assertEquals("'it'\\''s'", ShellWord.of("it's"));
    assertEquals("-- '-a'", ShellWord.operand("-a"));
  }

  @Test
  void everyLogLineIsEscapedAndBounded() {
    Vertx vertx = Vertx.vertx();
    try (WrittenLog log = WrittenLog.open()) {
      Env.of(vertx).log(Env.Level.INFO, "short text\n\u001b[2J", Optional.empty());
      assertEquals(List.of("INFO short text\\u000a\\u001b[2J"), log.with("short text"));
      Env.of(vertx).log(Env.Level.INFO, "long text" + "\u007f".repeat(900_000), Optional.empty());
      assertTrue(log.with("long text").get(0).length() < 65_000);
    } finally {
      vertx.close().await();
    }
  }
}
