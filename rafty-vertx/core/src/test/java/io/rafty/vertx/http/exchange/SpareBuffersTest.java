package io.rafty.vertx.http.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Emptying a buffer depends on the inside of Vert.x, so a new version must pass this test. */
class SpareBuffersTest {

  @BeforeEach
  void thisThreadHasNoSpares() {
    for (int spare = 0; spare < 4; spare++) {
      SpareBuffers.take(0);
    }
  }

  @Test
  void aBufferIsUsedAgainWithoutItsOldFrames() {
    Buffer sent = SpareBuffers.take(100).appendString("old frames");
    SpareBuffers.giveBack(sent);
    Buffer next = SpareBuffers.take(100);
    assertSame(sent, next);
    assertEquals("new", next.appendString("new").toString());
  }

  @Test
  void aHugeBufferIsNotKept() {
    Buffer huge = SpareBuffers.take(3 << 20);
    SpareBuffers.giveBack(huge);
    assertNotSame(huge, SpareBuffers.take(100));
  }
}
