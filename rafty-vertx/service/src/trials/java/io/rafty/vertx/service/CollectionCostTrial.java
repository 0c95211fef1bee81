package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.json.JsonObject;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Prints the CPU time of each operation of the state's collections at two sizes, beside that of the JDK's class. An
 * operation on one element is repeated for each element, so a growth of 10 is linear, and one of 100 is quadratic. Our
 * time includes encoding the writes, and applying them on the leader and on a follower.
 */
class CollectionCostTrial {

  private static final int SIZE = Integer.getInteger("rafty.trial.size", 2000);
  private static final int ROUNDS = 3;

  record State(List<Integer> list, Deque<Integer> queue, NavigableSet<Integer> set, NavigableMap<Integer, Integer> map,
               List<JsonObject> documents, Cell<Integer> cell) {
  }

  private final Map<String, BiConsumer<State, Integer>> operations = new LinkedHashMap<>();

  private static List<Integer> range(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  private static Set<Integer> even(int size) {
    return IntStream.range(0, size / 2).mapToObj(half -> 2 * half).collect(Collectors.toSet());
  }

  private static JsonObject document(int number) {
    return JsonObject.of("number", number);
  }

  private static void fill(State state, String collection, int size) {
    switch (collection) {
      case "list" -> state.list.addAll(range(0, size));
      case "queue" -> state.queue.addAll(range(0, size));
      case "set" -> state.set.addAll(range(0, size));
      case "map" -> range(0, size).forEach(key -> state.map.put(key, key));
      case "documents" -> range(0, size).forEach(number -> state.documents.add(document(number)));
      default -> state.cell.set(0);
    }
  }

  private static void removeEverySecond(Iterator<?> elements) {
    for (int i = 0; elements.hasNext(); i++) {
      elements.next();
      if (i % 2 == 0) {
        elements.remove();
      }
    }
  }

  private void once(String name, BiConsumer<State, Integer> withSize) {
    operations.put(name, withSize);
  }

  private void each(String name, BiConsumer<State, Integer> withNumber) {
    operations.put(name + ", each", (state, size) -> range(0, size).forEach(i -> withNumber.accept(state, i)));
  }

  private void ofCollection(String name, Function<State, Collection<Integer>> of) {
    once(name + " iterate", (state, size) -> of.apply(state).forEach(any -> { }));
    once(name + " stream", (state, size) -> of.apply(state).stream().mapToInt(i -> i).sum());
    once(name + " toArray", (state, size) -> of.apply(state).toArray());
    once(name + " toString, hashCode", (state, size) -> (of.apply(state) + " " + of.apply(state).hashCode()).length());
    once(name + " Iterator.remove", (state, size) -> removeEverySecond(of.apply(state).iterator()));
    once(name + " removeIf", (state, size) -> of.apply(state).removeIf(i -> i % 2 == 0));
    once(name + " removeAll", (state, size) -> of.apply(state).removeAll(even(size)));
    once(name + " retainAll", (state, size) -> of.apply(state).retainAll(even(size)));
    once(name + " clear", (state, size) -> of.apply(state).clear());
    once(name + " contains, 20", (state, size) -> range(0, 20).forEach(i -> of.apply(state).contains(size - i)));
    once(name + " remove, 20", (state, size) -> range(0, 20).forEach(i -> of.apply(state).remove(size / 3 + i)));
    each(name + " isEmpty", (state, i) -> of.apply(state).isEmpty());
  }

  private void ofLists() {
    ofCollection("list", State::list);
    ofCollection("list subList", state -> state.list.subList(state.list.size() / 4, state.list.size() / 2));
    each("list get", (state, i) -> state.list.get(i));
    each("list set", (state, i) -> state.list.set(i, -i));
    each("list add", (state, i) -> state.list.add(i));
    each("list add at the front", (state, i) -> state.list.add(0, i));
    each("list add in the middle", (state, i) -> state.list.add(state.list.size() / 2, i));
    each("list add anywhere", (state, i) -> state.list.add(Math.floorMod(i * 40_503_997, state.list.size()), i));
    each("list remove at the front", (state, i) -> state.list.remove(0));
    each("list remove in the middle", (state, i) -> state.list.remove(state.list.size() / 2));
    each("list remove anywhere", (state, i) -> state.list.remove(Math.floorMod(i * 40_503_997, state.list.size())));
    once("list subList.clear of 4, each", (state, size) -> range(0, size / 8)
      .forEach(i -> state.list.subList(size / 4, size / 4 + 4).clear()));
    once("list subList.clear of 4 at the end, each", (state, size) -> range(0, size / 8)
      .forEach(i -> state.list.subList(state.list.size() - 4, state.list.size()).clear()));
    once("list addAll", (state, size) -> state.list.addAll(range(0, size)));
    once("list addAll in the middle", (state, size) -> state.list.addAll(size / 2, range(0, size)));
    once("list sort", (state, size) -> state.list.sort(Comparator.reverseOrder()));
    once("list shuffle", (state, size) -> Collections.shuffle(state.list, new Random(1)));
    once("list rotate", (state, size) -> Collections.rotate(state.list, size / 3));
    once("list replaceAll", (state, size) -> state.list.replaceAll(i -> -i));
    once("list equals", (state, size) -> state.list.equals(range(0, size)));
    once("list ListIterator.add", (state, size) -> {
      for (ListIterator<Integer> elements = state.list.listIterator(); elements.hasNext(); ) {
        elements.add(elements.next());
      }
    });
    once("documents removeAll", (state, size) -> state.documents.removeAll(even(size).stream()
      .map(CollectionCostTrial::document).collect(Collectors.toSet())));
    once("documents Iterator.remove", (state, size) -> removeEverySecond(state.documents.iterator()));
    once("documents replaceAll", (state, size) -> state.documents.replaceAll(each -> each.put("seen", true)));
  }

  private void ofQueues() {
    ofCollection("queue", State::queue);
    each("queue addFirst, addLast", (state, i) -> (i % 2 == 0 ? (Consumer<Integer>) state.queue::addFirst
      : (Consumer<Integer>) state.queue::addLast).accept(i));
    each("queue pollFirst", (state, i) -> state.queue.pollFirst());
    each("queue pollLast", (state, i) -> state.queue.pollLast());
    each("queue poll, offer", (state, i) -> state.queue.offer(state.queue.poll()));
    each("queue peek", (state, i) -> state.queue.peekLast());
    once("queue addAll", (state, size) -> state.queue.addAll(range(0, size)));
    once("queue descendingIterator.remove", (state, size) -> removeEverySecond(state.queue.descendingIterator()));
  }

  private void ofSets() {
    ofCollection("set", State::set);
    ofCollection("set tailSet", state -> state.set.tailSet(SIZE / 4));
    each("set add", (state, i) -> state.set.add(-i));
    each("set remove", (state, i) -> state.set.remove(i));
    each("set contains, floor, higher", (state, i) -> state.set.contains(state.set.floor(state.set.higher(i - 1))));
    each("set pollFirst", (state, i) -> state.set.pollFirst());
    each("set descendingSet.size", (state, i) -> state.set.descendingSet().size());
    each("set tailSet.first", (state, i) -> state.set.tailSet(i).first());
    once("set addAll", (state, size) -> state.set.addAll(range(size, 2 * size)));
    once("set containsAll, equals", (state, size) -> state.set.equals(new HashSet<>(range(0, size))));
    once("set size of one headSet, each", (state, size) -> {
      Set<Integer> head = state.set.headSet(size / 2);
      range(0, size).forEach(i -> head.size());
    });
    once("set tailSet of a tailSet, each", (state, size) -> {
      NavigableSet<Integer> rest = state.set;
      for (int i = 0; i < size / 40; i++) {
        rest = rest.tailSet(rest.first(), false);
      }
    });
  }

  private void ofMaps() {
    ofCollection("map keySet", state -> state.map.keySet());
    ofCollection("map values", state -> state.map.values());
    each("map get, containsKey", (state, i) -> state.map.containsKey(state.map.get(i)));
    each("map put", (state, i) -> state.map.put(-i, i));
    each("map remove", (state, i) -> state.map.remove(i));
    each("map merge", (state, i) -> state.map.merge(i, 1, Integer::sum));
    each("map computeIfAbsent", (state, i) -> state.map.computeIfAbsent(2 * i, key -> key));
    each("map floorEntry", (state, i) -> state.map.floorEntry(i));
    each("map pollLastEntry", (state, i) -> state.map.pollLastEntry());
    each("map subMap.clear", (state, i) -> state.map.subMap(i, i + 1).clear());
    each("map entrySet.contains", (state, i) -> state.map.entrySet().contains(Map.entry(i, i)));
    each("map entrySet.remove", (state, i) -> state.map.entrySet().remove(Map.entry(state.map.size() - 1,
      state.map.size() - 1)));
    each("map tailMap.values.isEmpty", (state, i) -> state.map.tailMap(i).values().isEmpty());
    each("map tailMap.entrySet.isEmpty", (state, i) -> state.map.tailMap(i).entrySet().isEmpty());
    each("map tailMap.stream.findFirst", (state, i) -> state.map.tailMap(i).values().stream().findFirst());
    once("map putAll", (state, size) -> state.map.putAll(range(size, 2 * size).stream()
      .collect(Collectors.toMap(key -> key, key -> key))));
    once("map replaceAll", (state, size) -> state.map.replaceAll((key, value) -> -value));
    once("map equals", (state, size) -> state.map.equals(new TreeMap<>(state.map)));
    once("map headMap.clear", (state, size) -> state.map.headMap(size / 2).clear());
    once("map descendingMap.removeIf", (state, size) -> state.map.descendingMap().entrySet()
      .removeIf(entry -> entry.getKey() % 2 == 0));
    each("cell set", (state, i) -> state.cell.set(state.cell.get() + 1));
  }

  private static double millis(Runnable work) {
    long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    work.run();
    return (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before) / 1e6;
  }

  /** Returns our best time and that of the JDK, and checks that both have the same effect. */
  private double[] measure(String name, int size) {
    String collection = name.split(" ")[0];
    Consumer<State> operation = state -> operations.get(name).accept(state, size);
    double[] best = {Double.MAX_VALUE, Double.MAX_VALUE};
    for (int round = 0; round < ROUNDS; round++) {
      ScriptedService<State, Void> service = ScriptedService.of(State.class);
      State jdk = new State(new ArrayList<>(), new ArrayDeque<>(), new TreeSet<>(), new TreeMap<>(), new ArrayList<>(),
        Cell.of(0));
      service.run(state -> fill(state, collection, size));
      fill(jdk, collection, size);
      best[0] = Math.min(best[0], millis(() -> service.run(operation)));
      best[1] = Math.min(best[1], millis(() -> operation.accept(jdk)));
      assertEquals(describe(jdk), service.read(service.follower, CollectionCostTrial::describe), name);
    }
    return best;
  }

  private static int checksum(State state) {
    return List.of(state.list, List.copyOf(state.queue), state.set, state.map, state.documents).toString().hashCode();
  }

  private static String describe(State state) {
    return Integer.toString(checksum(state));
  }

  @Test
  void measureEachOperation() {
    ofLists();
    ofQueues();
    ofSets();
    ofMaps();
    operations.keySet().removeIf(name -> !name.matches(System.getProperty("rafty.trial.operations", ".*")));
    operations.keySet().forEach(name -> measure(name, SIZE));
    System.out.printf("%-44s %9s %9s %6s %9s %6s%n", "ms for " + SIZE + " elements", "ours", "tenfold", "growth",
      "JDK", "growth");
    for (String name : operations.keySet()) {
      double[] large = measure(name, 10 * SIZE);
      double[] small = measure(name, SIZE);
      System.out.printf("%-44s %9.2f %9.2f %6.0f %9.2f %6.0f%n", name, small[0], large[0], large[0] / small[0],
        large[1], large[1] / small[1]);
    }
  }
}
