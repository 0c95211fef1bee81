package io.rafty.vertx.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.cluster.internal.vertx.Serialization;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SerializationTest {

  private static boolean trapped;

  private record Pair(Object left, Object right) implements Serializable {
  }

  private static final class Trap {
    static {
      trapped = true;
    }
  }

  private static final List<Object> SAMPLES = List.of("", "\u20ac", "\ud800", 1, 1L, (short) 1, 1.0, 'c', true,
    new byte[] {-1}, new int[] {1}, Buffer.buffer("b"), JsonObject.of("a", JsonArray.of(1.5, null)), JsonArray.of(1),
    new BigDecimal("1.0"), new Pair(int.class, Map.of("a", new UUID(1, 2))));

  @Test
  void keysAndValuesComeBackAsTheyWere() {
    for (Object sample : SAMPLES) {
      assertTrue(Objects.deepEquals(sample, Serialization.decode(Serialization.encode(sample))), sample::toString);
      assertTrue(Objects.deepEquals(sample, Serialization.decode(Serialization.encodeKey(sample))), sample::toString);
    }
  }

  @Test
  void equalKeysHaveEqualBytes() {
    assertEquals(Serialization.encodeKey(JsonObject.of("a", 1, "b", JsonArray.of(JsonObject.of("x", 1L, "y", 2)))),
      Serialization.encodeKey(JsonObject.of("b", JsonArray.of(JsonObject.of("y", 2, "x", 1)), "a", 1.0)));
    assertEquals(Serialization.encodeKey(new Pair("a", "a")), Serialization.encodeKey(new Pair("a", new String("a"))));
  }

  @Test
  void aPartThatIsNotSerializableIsNamed() {
    assertTrue(assertThrows(IllegalArgumentException.class, () -> Serialization.encode(new Pair(1, Optional.empty())))
      .getMessage().contains("java.util.Optional"));
  }

  @Test
  void aFewBytesCannotClaimGigabytes() {
    Buffer bytes = Serialization.encode(new long[0]);
    bytes.setInt(bytes.length() - Integer.BYTES, Integer.MAX_VALUE);
    assertTrue(assertThrows(IllegalStateException.class, () -> Serialization.decode(bytes)).getMessage()
      .contains("REJECTED"));
  }

  @Test
  void aClassThatIsOnlyClaimedToBeClusterSerializableRunsNoCode() {
    String name = Trap.class.getName();
    Buffer bytes = Buffer.buffer().appendByte((byte) 7).appendUnsignedShort(name.length()).appendString(name);
    assertInstanceOf(ClassCastException.class,
      assertThrows(IllegalStateException.class, () -> Serialization.decode(bytes)).getCause());
    assertFalse(trapped);
  }

  @Test
  void classesComeFromTheLoaderOfTheCaller() throws IOException {
    URL[] classes = {Pair.class.getProtectionDomain().getCodeSource().getLocation()};
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader isolated = new URLClassLoader(classes, null)) {
      Thread.currentThread().setContextClassLoader(isolated);
      assertSame(isolated, Serialization.decode(Serialization.encode(new Pair(1, 2))).getClass().getClassLoader());
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }
}
