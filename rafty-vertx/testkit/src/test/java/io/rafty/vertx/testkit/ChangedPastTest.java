package io.rafty.vertx.testkit;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The check explains why replicas differ if new code changes the effect of commands before its version is reached. */
class ChangedPastTest {

  /** Appends each command to a text. Version 1 also appends a mark, and does not wait for that version. */
  private static final class HastyBoard implements StateMachine {

    private final int version;
    private Buffer posts = Buffer.buffer();

    HastyBoard(int version) {
      this.version = version;
    }

    @Override
    public int machineVersion() {
      return version;
    }

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      posts.appendBuffer(command).appendString(version == 0 ? "" : "!");
      return Future.succeededFuture(Buffer.buffer());
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(posts.copy())));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      posts = Buffer.buffer();
      return chunks.forEach(posts::appendBuffer);
    }
  }

  @Test
  @Tag("full")
  void theCheckFindsAVersionThatChangesTheStateTooEarly() {
    StateMachineCheck check = StateMachineCheck.create(server -> new HastyBoard(0))
      .upgradeTo(server -> new HastyBoard(1)).commands(random -> Buffer.buffer("hello")).commandsPerSeed(20);
    String message = assertThrows(StateMachineError.class, check::run).getMessage();
    assertTrue(message.contains("the new version gives old commands another effect"), message);
  }
}
