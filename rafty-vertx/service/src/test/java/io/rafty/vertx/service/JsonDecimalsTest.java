package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scale of a decimal in a {@code JsonObject}. */
class JsonDecimalsTest {

  record Prices(Cell<JsonObject> last, Set<JsonObject> all) {
  }

  record Put(JsonObject article) implements Command<JsonObject> {
  }

  record Get() implements Query<JsonObject> {
  }

  private final Service<Prices, Void> service = Service.create("a", Prices.class)
    .command(Put.class, (prices, put, step) -> {
      prices.last.set(put.article);
      prices.all.add(put.article);
      return put.article;
    }).query(Get.class, (prices, get, now) -> prices.last.get());
  private final Replica<Prices> replica = new Replica<>(service);

  private static JsonObject article(Number price) {
    return JsonObject.of("prices", JsonArray.of(price));
  }

  private static Object price(JsonObject article) {
    return article.getJsonArray("prices").getValue(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"19.90", "19.95", "20", "20.0", "0.00", "-0.50", "0.0001", "1E+3", "1.0E-7", "12345678.9",
    "0.10000000000000000001", "1.50E-400"})
  void aDecimalKeepsItsScaleInCommandsResultsEntriesAndSnapshots(String text) {
    JsonObject result = replica.request(new Put(article(new BigDecimal(text))));
    for (JsonObject read : List.of(result, replica.read(new Get()), replica.restored().read(new Get()))) {
      assertEquals(text, price(read).toString());
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {19.9, 20, -0.0, 1e-4, 1e21, Double.MIN_VALUE, Double.MAX_VALUE})
  void aDoubleStaysADouble(double price) {
    replica.request(new Put(article(price)));
    assertEquals(price, price(replica.restored().read(new Get())));
  }

  /** A server with the snapshot that an earlier release writes for the same command. */
  private Replica<Prices> withOldData() {
    replica.request(new Put(article(new BigDecimal("19.90"))));
    String snapshot = replica.snapshot().toString();
    assertTrue(snapshot.contains("[19.90e0]"), snapshot);
    return new Replica<>(service).restore(Buffer.buffer(snapshot.replace("19.90e0", "19.90")));
  }

  @Test
  void oldDataKeepsItsMeaning() {
    assertEquals(19.9, price(withOldData().read(new Get())));
  }

  @Test
  void theDigestIsThatOfAServerThatHasDroppedTheScale() {
    Replica<Prices> old = withOldData();
    assertEquals(old.machine.stateDigest().await(), replica.machine.stateDigest().await());
  }

  @Test
  void keysThatDifferOnlyInAScaleAreEqualAsOnOlderServers() {
    replica.request(new Put(article(new BigDecimal("19.90"))));
    replica.request(new Put(article(19.9)));
    assertEquals(1, replica.state().all.size());
  }

  @Test
  void requestBodiesReadADoubleAsVertxDoes() {
    String json = "{'prices':[19.90]}";
    assertEquals(19.9, price(HttpForm.create(JsonObject.class).body(json)));
  }
}
