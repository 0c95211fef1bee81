package io.rafty.vertx.service.internal.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A reused parser or generator must behave like a new instance, whatever documents it has handled before. */
@Tag("full")
class ReusedJsonTest {
  record Sample(String text, long number, int small, List<Boolean> flags, Map<String, Double> values) {
  }

  /** The parser settings with which every release reads an entry. */
  private static final JsonFactory RELEASED = JsonFactory.builder()
    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();
  private static final Map<TypeSerializer, List<String>> DOCUMENTS = new LinkedHashMap<>();

  static {
    String values = "\"number\":-9223372036854775808,\"small\":999999999,\"flags\":[true],\"values\":{\"é\":1e3}}";
    DOCUMENTS.put(TypeSerializers.withoutVersions(Sample.class), List.of("{\"text\":\"a\\n\\ud83d€\"," + values,
      "{\"text\":\"" + "ü".repeat(5_000) + "\"," + values, "{} {}", "{}\n", " {}"));
    DOCUMENTS.put(TypeSerializers.withoutVersions(long.class),
      List.of("12", "-0", "999999999999999999", "\"7\"", "1 2", "null"));
    DOCUMENTS.put(TypeSerializers.withoutVersions(int.class), List.of("2147483647", "2147483648", "1.0"));
    DOCUMENTS.put(TypeSerializers.withoutVersions(String.class), List.of("\"text\"", "true", "\"\"", "\uFEFF\"mark\""));
  }

  private static String outcome(Supplier<Object> reading) {
    try {
      return String.valueOf(reading.get());
    } catch (IllegalArgumentException e) {
      return "failed: " + e.getMessage();
    }
  }

  private static Object readWithNewParser(TypeSerializer serializer, byte[] document) {
    try (JsonParser in = RELEASED.createParser(document)) {
      Object value = Json.next(in, serializer, TypeSerializer.Rules.LENIENT);
      Json.requireEnd(in);
      return value;
    } catch (IOException e) {
      throw new IllegalArgumentException(e instanceof JsonProcessingException json ? json.getOriginalMessage()
        : e.getMessage(), e);
    }
  }

  private static byte[] damaged(String text, SplittableRandom random) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return switch (random.nextInt(6)) {
      case 0 -> Arrays.copyOf(bytes, random.nextInt(bytes.length + 2));
      case 1 -> Buffer.buffer(bytes).setByte(random.nextInt(bytes.length), (byte) random.nextInt(256)).getBytes();
      case 2 -> text.getBytes(random.nextBoolean() ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16);
      default -> bytes;
    };
  }

  @Test
  void validAndDamagedDocumentsAreReadAsByANewParser() {
    SplittableRandom random = new SplittableRandom(1);
    List<TypeSerializer> serializers = List.copyOf(DOCUMENTS.keySet());
    for (int i = 0; i < 20_000; i++) {
      TypeSerializer serializer = serializers.get(random.nextInt(serializers.size()));
      byte[] document = damaged(DOCUMENTS.get(serializer).get(random.nextInt(DOCUMENTS.get(serializer).size())),
        random);
      assertEquals(outcome(() -> readWithNewParser(serializer, document)),
        outcome(() -> Json.decode(serializer, Buffer.buffer(document), TypeSerializer.Rules.LENIENT)));
    }
  }

  @Test
  void aParserIsUsedAgainButNotWhileItIsInUse() throws IOException {
    ReusedParser parser = new ReusedParser(RELEASED);
    byte[] number = {'7'};
    Json.Reading itself = in -> in.nextToken() == null ? null : in;
    Object first = parser.read(number, itself);
    assertSame(first, parser.read(number, itself));
    assertNotSame(first, parser.read(number, outer -> {
      outer.nextToken();
      return parser.read(number, itself);
    }));
  }

  @Test
  void aFailedDocumentLeavesNothingInTheNextDocument() {
    TypeSerializer serializer = TypeSerializers.withoutVersions(Sample.class);
    assertThrows(IllegalArgumentException.class,
      () -> Json.encode(serializer, new Sample("lost", 1, 2, null, Map.of()), TypeSerializer.Rules.STRICT));
    assertEquals("{\"text\":\"kept\",\"number\":1,\"small\":2,\"flags\":[],\"values\":{}}",
      Json.encodeText(serializer, new Sample("kept", 1, 2, List.of(), Map.of()), TypeSerializer.Rules.STRICT));
    assertEquals("5", Json.encodeText(TypeSerializers.withoutVersions(long.class), 5L, TypeSerializer.Rules.STRICT));
  }
}
