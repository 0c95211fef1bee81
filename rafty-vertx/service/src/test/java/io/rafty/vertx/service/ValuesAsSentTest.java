package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.service.internal.json.InvalidInputException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A value in a new request is read as it was sent, or rejected. */
class ValuesAsSentTest {

  record Values(Optional<UUID> id, Optional<Map<UUID, Integer>> byId, Optional<Double> weight, Optional<Float> ratio,
                Optional<String> text, Optional<URI> link, Optional<byte[]> bytes, Optional<Buffer> buffer,
                Optional<Boolean> flag) {
  }

  private final HttpForm<Values> form = HttpForm.create(Values.class);

  @ParameterizedTest
  @ValueSource(strings = {"'id':'123e4567-e89b-12d3-a456-42661417400'", "'id':'030-12-34-56-78'",
    "'id':'123e4567-e89b-12d3-a4564-26614174000'", "'id':'+23e4567-e89b-12d3-a456-426614174000'",
    "'byId':{'1-2-3-4-5':1}", "'weight':'1d'", "'weight':'1.D '", "'weight':'0x1p3'", "'ratio':'2f'", "'text':false",
    "'link':true", "'bytes':true", "'buffer':true", "'bytes':1234"})
  void aValueThatWouldBeMisreadIsRejectedButStillReplayed(String field) {
    String json = "{" + field + "}";
    String message = assertThrows(InvalidInputException.class, () -> form.body(json)).getMessage();
    assertTrue(message.startsWith("'/" + field.split("'")[1]) && message.contains(" must be "), message);
    assertEquals(message, assertThrows(InvalidInputException.class, () -> form.command(json)).getMessage());
    assertNotEquals(form.stored(form.accepted("{}")), form.stored(form.accepted(json)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"'id':'123E4567-E89B-12D3-A456-426614174000'", "'weight':'-1.5E3'", "'weight':' .5'",
    "'ratio':1e-3", "'text':'false'", "'text':1234", "'bytes':'true'", "'buffer':'-_8='", "'flag':true",
    "'flag':'false'"})
  void validInputKeepsItsMeaning(String field) {
    String json = "{" + field + "}";
    assertEquals(form.stored(form.accepted(json)), form.stored(form.body(json)));
  }

  @Test
  void base64MayHaveLineBreaksUnlessItIsLoggedAsSent() {
    String json = "{'buffer':'aGVs\\r\\nbG8=\\n'}";
    Optional<Buffer> hello = Optional.of(Buffer.buffer("hello"));
    assertEquals(hello, form.body(json).buffer);
    assertEquals(hello, form.command(json).buffer);
    assertThrows(InvalidInputException.class, () -> form.body("{'buffer':'aGVs*bG8='}"));
  }

  record Times(OffsetDateTime offset, List<ZonedDateTime> zoned, Map<OffsetDateTime, String> byTime) {
  }

  @Test
  void onlyResponsesAddTheSecondsOfATime() {
    String stored = "{'offset':'2030-01-31T09:30+01:00','zoned':['2030-01-31T09:30-05:00[America/New_York]',"
      + "'2030-01-31T09:30:00.100Z'],'byTime':{'2030-01-31T09:30Z':'2030-01-31T09:30Z'}}";
    String response = "{'offset':'2030-01-31T09:30:00+01:00','zoned':['2030-01-31T09:30:00-05:00[America/New_York]',"
      + "'2030-01-31T09:30:00.100Z'],'byTime':{'2030-01-31T09:30:00Z':'2030-01-31T09:30Z'}}";
    HttpForm<Times> times = HttpForm.create(Times.class);
    assertEquals(stored, times.stored(times.body(response)));
    assertEquals(response, times.response(times.body(stored)));
  }

  sealed interface Change {
  }

  record Booked(Cell<Optional<OffsetDateTime>> at, Map<Slot, Set<OffsetDateTime>> slots) implements Change {
  }

  record Slot(OffsetDateTime at) {
  }

  @Test
  void secondsAreAddedAtAnyDepthAndUnknownFieldsAreLeftOut() {
    String json = "{'Booked':{'at':'#','slots':[{'key':{'at':'#'},'value':['#']}]%s}}";
    String stored = json.formatted(",'new':[1.50,{'a':null},true]").replace("#", "2020-01-31T09:30Z");
    assertEquals(json.formatted("").replace("#", "2020-01-31T09:30:00Z"),
      HttpForm.text(HttpForm.create(Change.class).service().eventOutput().forHttp(HttpForm.json(stored))));
  }

  record Keys(JsonObject object, Map<String, Integer> map) {
  }

  @Test
  void aKeyThatOnlyLooksEscapedIsReadAsSent() {
    HttpForm<Keys> form = HttpForm.create(Keys.class);
    Keys keys = form.body("{'object':{'\\uffff0041':1},'map':{'\\uffff0041':1}}");
    String key = (char) 0xFFFF + "0041";
    assertEquals(new Keys(JsonObject.of(key, 1), Map.of(key, 1)), keys);
    assertEquals(keys, form.command(form.stored(keys)));
    assertEquals(keys, form.body(form.response(keys)));
  }
}
