package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The key-value example never ignores {@code RAFTY_OPTIONS} silently. */
class OptionsVariableTest {

  private static final Map<String, String> REPLICA = Map.of("RAFTY_OPTIONS", "{\"readReplica\": true}");

  @Test
  void aMissingFlagDoesNotResetAnOption() {
    assertTrue(ExampleOptions.parse(List.of("--id", "a"), REPLICA).servers().get(0).isReadReplica());
  }

  @Test
  void theOptionsNeedAServerWithAnId() {
    assertEquals("RAFTY_OPTIONS is for a server of its own: give it an --id, too",
      assertThrows(RuntimeException.class, () -> ExampleOptions.parse(List.of(), REPLICA)).getMessage());
  }
}
