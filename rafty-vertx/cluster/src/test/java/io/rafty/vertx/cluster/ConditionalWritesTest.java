package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.HANGS;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static io.rafty.vertx.cluster.ManagedNodes.loopback;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Future;
import io.vertx.core.shareddata.AsyncMap;
import java.io.IOException;
import java.io.Serializable;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the writes to a map of the cluster manager that depend on the stored value. */
@Tag("full")
class ConditionalWritesTest {

  /** Each comparison of two values starts the next of these writes. It is static because values are deserialized. */
  private static final Queue<Runnable> RIVAL_WRITES = new ConcurrentLinkedQueue<>();
  private static final Value NEW = new Value("new", 0);

  /** Values with the same text are equal, but their bytes differ if their stamps do. */
  private record Value(String text, int stamp) implements Serializable {

    @Override
    public boolean equals(Object other) {
      Optional.ofNullable(RIVAL_WRITES.poll()).ifPresent(Runnable::run);
      return other instanceof Value value && text.equals(value.text);
    }

    @Override
    public int hashCode() {
      return text.hashCode();
    }
  }

  @RegisterExtension
  final ManagedNodes nodes = new ManagedNodes();
  private AsyncMap<String, Value> map;

  @BeforeEach
  void start() throws IOException {
    RIVAL_WRITES.clear();
    map = await(nodes.start(loopback(1)).sharedData().getClusterWideMap("map"));
  }

  @Test
  void onlyEqualsDecidesHoweverOftenTheBytesOfTheValueChange() {
    Value expected = new Value("old", 0);
    for (int rivals = 1; rivals <= 5; rivals++) {
      checkRaces(rivals, () -> map.removeIfPresent("key", expected), null);
      checkRaces(rivals, () -> map.replaceIfPresent("key", expected, NEW), NEW);
      checkRaces(rivals, () -> map.replaceIfPresent("key", expected, NEW, HANGS), NEW);
    }
  }

  private void checkRaces(int rivals, Supplier<Future<Boolean>> write, Value written) {
    assertTrue(race(rivals, "old", write), "the value has stayed equal during " + rivals + " writes");
    assertEquals(written, await(map.get("key")));
    assertFalse(race(rivals, "other", write), "the last of " + rivals + " writes has changed the value");
    assertEquals("other", await(map.get("key")).text());
  }

  /**
   * Makes the write while other writes change the bytes of the value. Each of them starts while the map compares the
   * values, so it is applied before the next attempt.
   */
  private boolean race(int rivals, String lastText, Supplier<Future<Boolean>> write) {
    await(map.put("key", new Value("old", 1)));
    for (int rival = 1; rival <= rivals; rival++) {
      Value value = new Value(rival == rivals ? lastText : "old", 1 + rival);
      RIVAL_WRITES.add(() -> map.put("key", value));
    }
    boolean written = await(write.get());
    assertEquals(0, RIVAL_WRITES.size(), "the rival writes that were left when the call returned " + written);
    return written;
  }

  @Test
  void aWriteWithATimeToLiveKeepsItsConditionAndExpires() {
    Value old = new Value("old", 0);
    await(map.put("kept", old));
    assertEquals(old, await(map.putIfAbsent("kept", NEW, HANGS)));
    assertFalse(await(map.replaceIfPresent("kept", NEW, NEW, HANGS)));
    assertNull(await(map.replace("absent", NEW, HANGS)));
    assertFalse(await(map.replaceIfPresent("absent", old, NEW, HANGS)));
    assertEquals(Set.of("kept"), await(map.keys()));
    assertEquals(old, await(map.get("kept")));

    await(Future.all(map.put("replace", old), map.put("replaceIfPresent", old), map.put("put", NEW, 1)));
    assertNull(await(map.putIfAbsent("putIfAbsent", NEW, 1)));
    assertEquals(old, await(map.replace("replace", NEW, 1)));
    assertTrue(await(map.replaceIfPresent("replaceIfPresent", old, NEW, 1)));
    until("the entries to expire", () -> await(map.keys()).equals(Set.of("kept")));
  }
}
