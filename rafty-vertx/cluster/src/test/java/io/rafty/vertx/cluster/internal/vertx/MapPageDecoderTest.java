package io.rafty.vertx.cluster.internal.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Pages reach their caller one at a time. */
class MapPageDecoderTest {

  private final Queue<Runnable> callersTasks = new ArrayDeque<>();
  private final List<Integer> decoded = new ArrayList<>();
  private final MapPageDecoder<String> relay =
    new MapPageDecoder<>(callersTasks::add, text -> decoded.add(Integer.valueOf(text)));

  @Test
  void aMapOfOnePageDoesNotWaitForItsCaller() {
    assertTrue(relay.pass(List.of("1", "2")).succeeded());

    assertTrue(relay.finish().succeeded());
    assertEquals(List.of(1, 2), decoded);
  }

  @Test
  void furtherPagesWaitUntilTheCallerHasDecodedTheOneBefore() {
    relay.pass(List.of("1"));
    Future<Void> second = relay.pass(List.of("2"));
    assertFalse(second.isComplete());

    callersTasks.remove().run();

    assertTrue(second.succeeded());
    assertEquals(List.of(1), decoded);
  }

  @Test
  void aPageThatCannotBeDecodedFailsTheRead() {
    relay.pass(List.of("one"));
    Future<Void> second = relay.pass(List.of("two"));

    callersTasks.remove().run();

    assertInstanceOf(NumberFormatException.class, second.cause());
    assertInstanceOf(NumberFormatException.class, relay.finish().cause());
  }
}
