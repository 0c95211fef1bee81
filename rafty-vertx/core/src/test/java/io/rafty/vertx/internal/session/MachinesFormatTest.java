package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Golden;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The first format of named state machines: in envelopes, and in the whole state of a snapshot. */
class MachinesFormatTest {

  private static SessionMachine twoStores() {
    return SessionMachine.of(StateMachines.of(KeyValueStateMachine.create())
      .with("archive", KeyValueStateMachine.create()));
  }

  private static Buffer put(String key) {
    return KvCommand.CODEC.encode(KvCommand.put(key, Buffer.buffer("value"), KvCommand.ANY));
  }

  private static Buffer snapshot(SessionMachine machine) {
    Buffer all = Buffer.buffer();
    machine.snapshot().result().orElseThrow().forEach(all::appendBuffer);
    return all;
  }

  @Test
  void envelopesAndSnapshotsWithNamesKeepTheirFormat() throws IOException {
    Envelope.Writer archive = new Envelope.Writer("archive");
    SessionMachine machine = twoStores();
    try (Golden golden = Golden.open("machines-1.txt")) {
      List<Buffer> log = List.of(golden.check("plain", archive.plain(put("a")).toBuffer()),
        golden.check("numbered", archive.numbered(new SessionId(1, 2), 5, 3, 1, 600_000, put("b")).toBuffer()),
        golden.check("keyed", archive.keyed(SessionId.ofKey("order-17"), 2, 600_000, put("c")).toBuffer()),
        new Envelope.Writer().plain(put("d")).toBuffer());
      for (int index = 1; index <= log.size(); index++) {
        golden.check("result " + index, machine.apply(index, log.get(index - 1)).result());
      }
      Buffer kept = golden.check("snapshot", snapshot(machine));
      SessionMachine restored = twoStores();
      restored.restore(log.size(), ChunkSource.of(kept));
      assertEquals(kept, snapshot(restored));
    }
  }
}
