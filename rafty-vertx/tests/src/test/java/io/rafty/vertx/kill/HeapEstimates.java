package io.rafty.vertx.kill;

import io.rafty.vertx.internal.spi.BuiltInStateMachine;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.service.internal.loop.TransactionalMachine;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * A process that prints, for each shape of data, the estimated size of a state and the heap that the state really
 * takes.
 */
final class HeapEstimates {

  record Reading(int sensor, long at, boolean valid) {
  }

  record Article(String title, List<String> tags, Set<Long> fans, Map<Integer, Integer> ratings) {
  }

  record Order(UUID id, Instant placed, BigDecimal price, Optional<String> note, LocalDate due) {
  }

  record State(Map<Long, Reading> readings, List<String> texts, Map<Long, Article> articles, Map<String, byte[]> files,
               Map<Long, JsonObject> documents, Deque<Order> orders) {
  }

  record Fill(String shape, int count) implements Command<Void> {
  }

  record Tick() implements Command<Void> {
  }

  private static final long BYTES = 16 << 20;
  private static final Map<String, BiConsumer<State, Step<Void>>> SHAPES = new TreeMap<>(Map.of(
    "tiny records", (state, step) -> state.readings.put(step.newId(), new Reading(1, 2, true)),
    "long texts", (state, step) -> state.texts.add((step.newId() % 2 == 0 ? "x" : "\u20ac").repeat(1000)),
    "nested collections", (state, step) -> state.articles.put(step.newId(),
      new Article("title", List.of("a", "b"), Set.of(step.newId()), Map.of())),
    "byte arrays", (state, step) -> state.files.put("file " + step.newId(), new byte[300]),
    "JSON objects", (state, step) -> state.documents.put(step.newId(), JsonObject.of("name", "Ann", "age", 4000,
      "address", JsonObject.of("city", "Oslo", "latitude", 59.9), "tags", JsonArray.of("a", "b"))),
    "value types", (state, step) -> state.orders.add(new Order(new UUID(1, 2), Instant.ofEpochSecond(step.newId()),
      new BigDecimal("19.90"), Optional.of("note"), LocalDate.of(2020, 1, 1))),
    "timers", (state, step) -> step.schedule("timer " + step.newId(), Duration.ofDays(1), new Tick())));
  private static final Service<State, Void> SERVICE = Service.create("shapes", State.class)
    .command(Tick.class, (state, tick, step) -> null)
    .command(Fill.class, (state, fill, step) -> {
      IntStream.range(0, fill.count).forEach(each -> SHAPES.get(fill.shape).accept(state, step));
      return null;
    });

  private HeapEstimates() {
  }

  public static void main(String[] args) {
    for (String shape : SHAPES.keySet()) {
      TransactionalMachine machine = (TransactionalMachine) SERVICE.newMachine();
      machine.attach();
      measure(shape, machine, number -> {
        byte[] writes = machine.evaluate(0, Optional.of(SERVICE.commands().encode(new Fill(shape, 100))), 1 << 20,
          () -> true).writes();
        machine.discardUncommitted();
        machine.applyWrites(0, writes, true);
      });
    }
    KeyValueStateMachine store = KeyValueStateMachine.create();
    measure("key-value store", store, number ->
      store.apply(number, KvCommand.CODEC.encode(
        KvCommand.put("key " + number, Buffer.buffer(new byte[40]), KvCommand.ANY))));
  }

  private static void measure(String shape, BuiltInStateMachine machine, IntConsumer add) {
    add.accept(1);
    long before = used() - machine.heapBytes();
    for (int number = 2; machine.heapBytes() < BYTES; number++) {
      add.accept(number);
    }
    long measured = used() - before;
    System.out.println(shape + ": " + 100 * machine.heapBytes() / measured + "%");
  }

  private static long used() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
