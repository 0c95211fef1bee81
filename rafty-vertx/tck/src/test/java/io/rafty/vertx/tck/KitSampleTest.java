package io.rafty.vertx.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.runner.JUnitCore;
import org.junit.runner.Request;
import org.junit.runner.Result;

/** A few of Vert.x's tests for CI. The profile {@code trials} runs them all. */
@Tag("full")
class KitSampleTest {

  @TestFactory
  List<DynamicTest> passes() {
    return List.of(
      test(EventBusTrial.class, "testPublishString"),
      test(EventBusTrial.class, "testReplyString"),
      test(NodeInfoTrial.class, "testFailedFutureForUnknownNode"),
      test(AsyncMapTrial.class, "testMapPutGetSerializableObject"),
      test(CounterTrial.class, "testIncrementAndGet"),
      test(LockTrial.class, "testLockReleasedForKilledNode"),
      test(HaTrial.class, "testSimpleFailover"));
  }

  private static DynamicTest test(Class<?> kit, String method) {
    return DynamicTest.dynamicTest(method, () -> {
      Result result = new JUnitCore().run(Request.method(kit, method));
      if (!result.wasSuccessful()) {
        throw new AssertionError(method, result.getFailures().get(0).getException());
      }
      assertEquals(1, result.getRunCount());
    });
  }
}
