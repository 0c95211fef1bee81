package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.rafty.vertx.RejectedException.Reason;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Text from elsewhere must not control the terminal of an operator. */
class PrintableTest {

  private static final String ESCAPE = Character.toString(27);
  private static final String RIGHT_TO_LEFT = Character.toString(0x202e);

  @Test
  void invisibleCharactersAreEscaped() {
    assertEquals("server 1, Zürich, 東京", Printable.of("server 1, Zürich, 東京"));
    assertEquals("a\\u001b[2Jb\\u000ac\\u009bd\\u202e\\u2028", Printable.of("a" + ESCAPE + "[2Jb\nc"
      + Character.toString(0x9b) + "d" + RIGHT_TO_LEFT + Character.toString(0x2028)));
  }

  @Test
  void exceptionsOfThisLibraryEscapeWhatTheyQuote() {
    assertEquals("server '\\u001b[1A' said no", new RejectedException(Reason.NO_LEADER, "server '" + ESCAPE
      + "[1A' said no").getMessage());
  }

  @Test
  void onlyMessagesForUsersKeepTheJoiners() {
    String joiners = Character.toString(0x200c) + Character.toString(0x200d);
    assertEquals(joiners + "\\u0000\\u0001\\u000a\\u202e",
      new CommandFailedException(joiners + "\0\1\n" + RIGHT_TO_LEFT).getMessage());
    assertEquals("\\u200c\\u200d", new CommandFailedException(joiners, "a code is for programs").code());
    assertEquals("\\u200c\\u200d", new RejectedException(Reason.NO_LEADER, joiners).getMessage());
  }

  @Test
  void otherExceptionsKeepTheirCausesAndStackTraces() {
    IOException plain = new IOException("no such host");
    assertSame(plain, Printable.of(plain));
    IOException cause = new IOException("no host " + ESCAPE);
    Throwable shown = Printable.of(new IllegalStateException("not reached", cause));
    assertEquals("java.lang.IllegalStateException: not reached", shown.toString());
    assertEquals("java.io.IOException: no host \\u001b", shown.getCause().toString());
    assertEquals(cause.getStackTrace()[0], shown.getCause().getStackTrace()[0]);
  }
}
