package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A migration tries each kind of write on each kind of collection that it visits, at each element. If the write is
 * allowed, every element is visited exactly once. Otherwise the migration fails at that element, without the write.
 */
class MigrationSourceWritesTest {

  record Sources(List<Integer> list, Deque<Integer> queue, Set<Integer> set, Map<Integer, Integer> map) {

    private static Sources filled() {
      return new Sources(new ArrayList<>(), new ArrayDeque<>(), new TreeSet<>(), new TreeMap<>()).fill();
    }

    private Sources fill() {
      Stream.of(list, queue, set).forEach(collection -> collection.addAll(ELEMENTS));
      ELEMENTS.forEach(element -> map.put(element, 0));
      return this;
    }

    private String describe() {
      return list + " " + queue + " " + set + " " + map;
    }
  }

  /** The only element of {@code owners} has the same collections, for migrations that visit its parts. */
  record State(Sources top, List<Sources> owners, @Since(1) List<Integer> visited) {
  }

  /** The kinds of write. Each write receives the element that the migration is visiting. */
  enum Write {
    LIST_REPLACE(Sources::list, true, (all, current) -> all.list.set(all.list.indexOf(current), -current)),
    LIST_REPLACE_OTHER(Sources::list, false, (all, current) -> all.list.set(all.list.indexOf(other(current)), 0)),
    LIST_REMOVE(Sources::list, false, (all, current) -> all.list.remove(current)),
    LIST_REMOVE_OTHER(Sources::list, false, (all, current) -> all.list.remove(other(current))),
    LIST_REMOVE_IF(Sources::list, false, (all, current) -> all.list.removeIf(current::equals)),
    LIST_INSERT(Sources::list, false, (all, current) -> all.list.add(all.list.indexOf(current), 0)),
    LIST_APPEND(Sources::list, false, (all, current) -> all.list.add(0)),
    LIST_CLEAR(Sources::list, false, (all, current) -> all.list.clear()),
    QUEUE_POLL_FIRST(Sources::queue, false, (all, current) -> all.queue.pollFirst()),
    QUEUE_POLL_LAST(Sources::queue, false, (all, current) -> all.queue.pollLast()),
    QUEUE_ADD_FIRST(Sources::queue, false, (all, current) -> all.queue.addFirst(0)),
    QUEUE_ADD_LAST(Sources::queue, false, (all, current) -> all.queue.addLast(0)),
    SET_REMOVE(Sources::set, true, (all, current) -> all.set.remove(current)),
    SET_REMOVE_OTHER(Sources::set, false, (all, current) -> all.set.remove(other(current))),
    SET_ADD(Sources::set, false, (all, current) -> all.set.add(current + 1)),
    SET_CLEAR(Sources::set, false, (all, current) -> all.set.clear()),
    MAP_REPLACE(Write::keys, true, (all, current) -> all.map.put(current, 1)),
    MAP_REPLACE_OTHER(Write::keys, false, (all, current) -> all.map.put(other(current), 1)),
    MAP_REMOVE(Write::keys, true, (all, current) -> all.map.remove(current)),
    MAP_REMOVE_OTHER(Write::keys, false, (all, current) -> all.map.remove(other(current))),
    MAP_MOVE(Write::keys, false, (all, current) -> all.map.put(current + 1, all.map.remove(current))),
    MAP_CLEAR(Write::keys, false, (all, current) -> all.map.clear());

    private final Function<Sources, Collection<Integer>> source;
    private final boolean allowed;
    private final BiConsumer<Sources, Integer> action;

    Write(Function<Sources, Collection<Integer>> source, boolean allowed, BiConsumer<Sources, Integer> action) {
      this.source = source;
      this.allowed = allowed;
      this.action = action;
    }

    private static Collection<Integer> keys(Sources all) {
      return all.map.keySet();
    }
  }

  private static final List<Integer> ELEMENTS = List.of(10, 20, 30);
  private static final Service<State, Void> EMPTY = Service.create("sources", State.class);

  private Integer writingElement;

  private static Integer other(Integer element) {
    return ELEMENTS.get((ELEMENTS.indexOf(element) + 1) % ELEMENTS.size());
  }

  @ParameterizedTest
  @EnumSource(Write.class)
  void noWriteToTheSourceSkipsOrRepeatsAnElement(Write write) {
    check(write, State::top, EMPTY.migration(1, state -> write.source.apply(state.top),
      (state, element, step) -> visit(state, element, write, state.top)));
  }

  @ParameterizedTest
  @EnumSource(Write.class)
  @Tag("full")
  void noWriteToThePartsSkipsOrRepeatsAPart(Write write) {
    check(write, state -> state.owners.get(0), EMPTY.migration(1, State::owners, write.source::apply,
      (state, owner, part, step) -> visit(state, part, write, owner)));
  }

  private void visit(State state, Integer element, Write write, Sources sources) {
    state.visited.add(element);
    if (element.equals(writingElement)) {
      write.action.accept(sources, element);
    }
  }

  private void check(Write write, Function<State, Sources> sources, Service<State, Void> service) {
    boolean allowed = write.allowed;
    for (Integer element : ELEMENTS) {
      writingElement = element;
      Replica<State> server = migrate(service);
      Sources expected = Sources.filled();
      if (allowed) {
        write.action.accept(expected, element);
      }
      String where = "after a write at element " + element;
      assertEquals(allowed ? ELEMENTS : ELEMENTS.subList(0, ELEMENTS.indexOf(element)), server.state().visited, where);
      assertEquals(expected.describe(), sources.apply(server.state()).describe(), where);
      assertEquals(!allowed, server.work().migration().flatMap(running -> running.failure()).isPresent(), where);
    }
  }

  /** Runs the migration until it has finished or failed. Each step has time for two elements. */
  private static Replica<State> migrate(Service<State, Void> service) {
    ScriptedService<State, Void> scripted = new ScriptedService<>(service);
    scripted.run(state -> {
      state.top.fill();
      state.owners.add(Sources.filled());
    });
    scripted.reach(1);
    for (int steps = 0; scripted.leader.work().needsEntry(); steps++) {
      assertTrue(steps < 20, "the migration does not end");
      scripted.leader.commitBackground(1);
    }
    return scripted.leader;
  }
}
