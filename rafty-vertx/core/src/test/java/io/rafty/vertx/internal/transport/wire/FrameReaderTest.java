package io.rafty.vertx.internal.transport.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.message.CommandRequest;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameReaderTest {

  /** The reader sometimes pauses, as a server does whose limits are reached. */
  @ParameterizedTest(name = "pieces of up to {0} bytes")
  @ValueSource(ints = {1, 7, 1_500, 70_000})
  void framesComeOutWholeHoweverTheNetworkCutsThem(int largest) {
    SplittableRandom random = new SplittableRandom(largest);
    List<CommandRequest> sent = new ArrayList<>();
    Buffer stream = Buffer.buffer();
    for (int id = 1; id <= 60; id++) {
      byte[] body = new byte[random.nextInt(id % 10 == 0 ? 20_000 : 200)];
      random.nextBytes(body);
      sent.add(new CommandRequest("c", CommandRequest.Kind.COMMAND, Buffer.buffer(body), 1));
      Frames.append(stream, 1 + id % 2, id, WireMessageType.COMMAND_REQUEST, sent.get(id - 1));
    }
    FrameReader frames = new FrameReader(1 << 20);
    List<CommandRequest> received = new ArrayList<>();
    for (int at = 0; at < stream.length(); ) {
      int end = Math.min(stream.length(), at + random.nextInt(largest + 1));
      frames.add(stream.getBuffer(at, end));
      at = end;
      while ((at == stream.length() || random.nextInt(4) > 0) && frames.next()) {
        received.add(WireMessageType.COMMAND_REQUEST.decode(frames.message()));
        assertEquals(received.size(), frames.id());
      }
    }
    assertEquals(sent, received);
    assertEquals(0, frames.held());
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1 << 20})
  void anAnnouncedLengthTakesNoMemory(int length) {
    FrameReader frames = new FrameReader(1 << 20);
    frames.add(Buffer.buffer().appendInt(length).appendLong(1));
    assertFalse(frames.next());
    assertEquals(12, frames.held());
  }
}
