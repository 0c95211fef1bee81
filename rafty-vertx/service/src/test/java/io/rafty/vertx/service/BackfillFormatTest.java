package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Golden;
import io.rafty.vertx.service.internal.dump.ServiceDump;
import io.rafty.vertx.service.internal.dump.StatePath;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests what a backfill adds to the recorded schema, to entries and to snapshots. */
class BackfillFormatTest {

  record Shop(Map<String, Integer> prices) {
  }

  record Fill() implements Command<Void> {
  }

  private static final Service<Shop, Void> SHOP = Service.create("shop", Shop.class)
    .command(Fill.class, (shop, fill, step) -> {
      shop.prices.putAll(Map.of("apple", 1, "bread", 2, "cheese", 3));
      return null;
    })
    .backfill(1, Shop::prices, (shop, price, step) -> price.setValue(100 * price.getValue()));

  private static Replica<Shop> beforeTheFirstStep() {
    Replica<Shop> replica = new Replica<>(SHOP);
    replica.request(new Fill());
    replica.machine.applyUpgradeRecord(replica.schemaWithoutFacts());
    replica.machine.versionReached(1);
    return replica;
  }

  private static Buffer digest(Replica<Shop> replica) {
    return Buffer.buffer(Long.toHexString(Replica.done(replica.machine.stateDigest()).orElseThrow()));
  }

  @Test
  void aBackfillKeepsItsFormat() throws IOException {
    try (Golden golden = Golden.open("service-backfill-1.txt")) {
      Replica<Shop> leader = beforeTheFirstStep();
      golden.check("recorded schema", SchemaRecord.fromJson(leader.schemaWithoutFacts()).toJson().toBuffer());
      golden.check("id of the schema in reports", Buffer.buffer(leader.machine.schemaStatus().recordedId()));
      Buffer writes = golden.check("writes of a step", Buffer.buffer(leader.commitBackground(0).writes()));
      Buffer snapshot = golden.check("snapshot during the backfill", leader.snapshot());
      assertTrue(snapshot.toString().contains("\"format\":4"), snapshot::toString);
      Buffer digest = golden.check("digest during the backfill", digest(leader));

      Replica<Shop> follower = beforeTheFirstStep();
      follower.machine.applyWrites(0, writes.getBytes(), true);
      for (Replica<Shop> replica : List.of(follower, new Replica<>(SHOP).restore(snapshot))) {
        assertEquals(digest, digest(replica));
        replica.commitBackground(Integer.MAX_VALUE);
        assertEquals(Map.of("apple", 100, "bread", 200, "cheese", 300), replica.state().prices);
        Buffer ended = golden.check("snapshot after the backfill", replica.snapshot());
        assertTrue(ended.toString().contains("\"format\":3"), ended::toString);
      }
    }
  }

  @Test
  void aBackfillThatNeedsANewVersionKeepsItsFormat() throws IOException {
    try (Golden golden = Golden.open("service-late-backfill-1.txt")) {
      Replica<Shop> replica = new Replica<>(SHOP);
      replica.machine.versionReached(1);
      replica.machine.applyUpgradeRecord(replica.schemaWithoutFacts());
      Replica<Shop> restored = new Replica<>(SHOP).restore(golden.check("snapshot", replica.snapshot()));
      assertTrue(restored.work().migration().orElseThrow().backfill().orElseThrow().needsNewVersion());
    }
  }

  @Test
  void aPositionOfALaterFormatIsRejected() {
    String writes = new String(beforeTheFirstStep().commitBackground(0).writes(), StandardCharsets.UTF_8);
    byte[] later = writes.replace("\"backfilling\",1,", "\"backfilling\",2,").getBytes(StandardCharsets.UTF_8);
    String message = assertThrows(IllegalArgumentException.class,
      () -> beforeTheFirstStep().machine.applyWrites(0, later, true)).getMessage();
    assertTrue(message.contains("has format 2"), message);
  }

  @Test
  void aSnapshotDuringABackfillCanBeDumped() throws IOException {
    Replica<Shop> replica = beforeTheFirstStep();
    replica.commitBackground(0);
    StringWriter out = new StringWriter();
    ServiceDump.open(new ByteArrayInputStream(replica.snapshot().getBytes())).print(StatePath.parse(""), out);
    assertEquals(List.of("100}", "2}", "3}"),
      out.toString().lines().map(line -> line.substring(line.lastIndexOf(':') + 1)).toList());
  }
}
