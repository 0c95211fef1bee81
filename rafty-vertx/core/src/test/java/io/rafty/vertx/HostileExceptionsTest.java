package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.ext.web.handler.HttpException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** No exception of an application can hang a server, or flood its log or its responses. */
class HostileExceptionsTest {

  private static final String FLOOD = "begin" + Character.toString(0x7f).repeat(900_000) + "advice";
  private static final int MAX_ESCAPED_CHARS = 6 * Failures.MAX_TEXT_CHARS;

  private static String logged(Throwable failure) {
    StringWriter text = new StringWriter();
    Printable.of(failure).printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  private static long exceptionsIn(String log) {
    return log.lines().filter(line -> line.contains("IllegalStateException")).count();
  }

  @Test
  void aCycleOfCausesEnds() {
    Throwable inner = new IllegalStateException("inner");
    Throwable outer = new IllegalStateException("outer", inner);
    inner.initCause(outer);
    assertEquals(2, exceptionsIn(logged(outer)));
    assertFalse(SnapshotStore.mayWorkLater(outer));
  }

  @Test
  void aLongChainOfCausesDoesNotOverflowTheStack() {
    Throwable chain = new IOException("root");
    for (int i = 0; i < 20_000; i++) {
      chain = new IllegalStateException("wrapper", chain);
    }
    assertEquals(Failures.MAX_EXCEPTIONS, exceptionsIn(logged(chain)));
  }

  @Test
  void suppressedExceptionsCountTowardsTheSameLimit() {
    List<IllegalStateException> all = IntStream.range(0, 100).mapToObj(i -> new IllegalStateException("n" + i))
      .toList();
    all.forEach(each -> all.stream().filter(other -> other != each).forEach(each::addSuppressed));
    assertEquals(Failures.MAX_EXCEPTIONS, exceptionsIn(logged(all.get(0))));
  }

  @Test
  void aSuppressedExceptionIsEscaped() {
    Throwable failure = new IllegalStateException("plain");
    failure.addSuppressed(new IOException("also plain"));
    assertSame(failure, Printable.of(failure));
    failure.addSuppressed(new IOException("a\nforged line"));
    assertTrue(logged(failure).contains("Suppressed: java.io.IOException: a\\u000aforged line"), logged(failure));
  }

  @Test
  void anExceptionThatCannotDescribeItselfIsNamedByItsClass() {
    Throwable recursive = new IllegalStateException() {
      @Override
      public String getMessage() {
        return "nested: " + this;
      }
    };
    assertEquals(recursive.getClass().getName(), Printable.of(recursive).toString());
    assertEquals(recursive.getClass().getName(), Statuses.bodyOf(recursive).getString("reason"));
  }

  @Test
  void anExceptionWhoseCauseAndStackTraceCannotBeReadIsLoggedWithoutThem() {
    Throwable failure = new IllegalStateException("own text") {
      @Override
      public Throwable getCause() {
        throw new UnsupportedOperationException();
      }

      @Override
      public StackTraceElement[] getStackTrace() {
        throw new UnsupportedOperationException();
      }
    };
    assertTrue(logged(new IOException("outer", failure)).contains("own text"));
    assertEquals(List.of(failure), Failures.causes(failure).toList());
  }

  @Test
  void aLongTextKeepsOnlyItsBeginningAndItsEnd() {
    HealthConditions conditions = new HealthConditions((kind, subject, detail, figure) -> { });
    conditions.set(HealthConditionKind.JOB_BLOCKED, FLOOD);
    for (String text : List.of(Printable.of(new IllegalArgumentException(FLOOD)).toString(),
      new MalformedMessageException(FLOOD).getMessage(), new CommandFailedException(FLOOD).getMessage(),
      new UnknownOutcomeException(FLOOD).getMessage(), conditions.all().get(0).detail(),
      Statuses.bodyOf(new IllegalStateException(FLOOD)).getString("reason"),
      Statuses.bodyOf(new HttpException(400, FLOOD)).getString("reason"))) {
      assertTrue(text.length() <= MAX_ESCAPED_CHARS, "length " + text.length());
      assertTrue(text.contains("begin") && text.contains(" characters omitted] ") && text.endsWith("advice"));
    }
  }

  @Test
  void aTextWithinTheLimitStaysAndNoCharacterIsSplit() {
    String longest = "x".repeat(Failures.MAX_TEXT_CHARS);
    assertSame(longest, Failures.shorten(longest));
    String shortened = Failures.shorten("x" + Character.toString(0x1f600).repeat(5_000) + "x");
    assertEquals(shortened, Printable.of(shortened));
    assertSame(shortened, Failures.shorten(shortened));
  }
}
