package io.rafty.vertx.internal.transport.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reusing a buffer depends on Vert.x internals, so each new version of Vert.x must pass this test. */
class RequestBufferPoolTest {

  @BeforeEach
  void thisThreadHasNoSpares() {
    for (int spare = 0; spare < 4; spare++) {
      RequestBufferPool.take(0);
    }
  }

  @Test
  void aBufferIsUsedAgainWithoutItsOldFrames() {
    Buffer sent = RequestBufferPool.take(100).appendString("old frames");
    RequestBufferPool.giveBack(sent);
    Buffer next = RequestBufferPool.take(100);
    assertSame(sent, next);
    assertEquals("new", next.appendString("new").toString());
  }

  @Test
  void aHugeBufferIsNotKept() {
    Buffer huge = RequestBufferPool.take(3 << 20);
    RequestBufferPool.giveBack(huge);
    assertNotSame(huge, RequestBufferPool.take(100));
  }
}
