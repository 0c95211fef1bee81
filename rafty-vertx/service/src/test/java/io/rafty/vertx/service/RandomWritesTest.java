package io.rafty.vertx.service;

import io.rafty.vertx.Depth;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Writes are merged before they are logged, which must not change their effect. Each handler here repeats a few
 * operations on the same keys and positions of similar collections. {@link RandomTransactionsTest} spreads its writes
 * over a large tree, where they are rarely merged.
 */
@Tag("full")
class RandomWritesTest {

  record Side(List<Integer> list, Deque<Integer> queue, Map<Integer, Integer> map, Cell<Integer> cell) {

    private static Side empty() {
      return new Side(new ArrayList<>(), new ArrayDeque<>(), new TreeMap<>(), Cell.of(0));
    }
  }

  record State(Side left, Side right) {
  }

  private enum Operation {
    INSERT, SET, DELETE_FIRST, DELETE_LAST, DELETE_ANY, DELETE_SOME, POLL_FIRST, POLL_LAST, PUT, REMOVE, SET_CELL, CLEAR
  }

  private static final int COMMANDS = 150;
  private static final int KEYS = 3;
  private static final int FILLED_SIZE = 6;

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(1, 4, 200));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allServersStoreWhatTheHandlerLeft(int seed) {
    ScriptedService<State, Void> service = ScriptedService.of(State.class);
    State model = new State(Side.empty(), Side.empty());
    Consumer<Consumer<State>> runOnBoth = handler -> {
      service.run(handler);
      handler.accept(model);
      service.assertEverywhere(describe(model), RandomWritesTest::describe);
    };
    new SplittableRandom(seed).longs(COMMANDS).forEach(command -> {
      if (command % 3 == 0) {
        runOnBoth.accept(state -> fill(state, new SplittableRandom(command)));
      }
      runOnBoth.accept(state -> change(state, new SplittableRandom(command)));
    });
  }

  private static String describe(State state) {
    return Stream.of(state.left, state.right)
      .map(side -> side.list + " " + side.queue + " " + side.map + " " + side.cell.get()).toList().toString();
  }

  /** Gives the lists and queues the same size, so that their last positions are equal too. */
  private static void fill(State state, RandomGenerator random) {
    for (Side side : List.of(state.left, state.right)) {
      side.list.clear();
      side.queue.clear();
      random.ints(FILLED_SIZE, 0, 1000).forEach(side.list::add);
      random.ints(FILLED_SIZE, 0, 1000).forEach(side.queue::add);
    }
  }

  private static void change(State state, RandomGenerator random) {
    for (int runs = 1 + random.nextInt(3); runs > 0; runs--) {
      Operation operation = Operation.values()[random.nextInt(Operation.values().length)];
      for (int repeats = 1 + random.nextInt(5); repeats > 0; repeats--) {
        apply(operation, random.nextInt(3) == 0 ? state.left : state.right, random);
      }
    }
  }

  private static void apply(Operation operation, Side side, RandomGenerator random) {
    int value = random.nextInt(1000);
    int size = side.list.size();
    switch (operation) {
      case INSERT -> side.list.add(random.nextInt(size + 1), value);
      case POLL_FIRST -> side.queue.pollFirst();
      case POLL_LAST -> side.queue.pollLast();
      case PUT -> side.map.put(random.nextInt(KEYS), value);
      case REMOVE -> side.map.remove(random.nextInt(KEYS));
      case SET_CELL -> side.cell.set(value);
      case CLEAR -> List.of(side.list, side.queue, side.map.keySet()).get(value % 3).clear();
      case DELETE_SOME -> side.list.removeIf(element -> element % 3 == value % 3);
      default -> {
        if (size > 0) {
          changeElement(operation, side.list, random.nextInt(size), value);
        }
      }
    }
  }

  private static void changeElement(Operation operation, List<Integer> list, int index, int value) {
    switch (operation) {
      case DELETE_FIRST -> list.remove(0);
      case DELETE_LAST -> list.remove(list.size() - 1);
      case DELETE_ANY -> list.remove(index);
      default -> list.set(index, value);
    }
  }
}
