package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Depth;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The estimate of a server that has applied each write equals that of a server that has restored the result. */
@Tag("full")
class EstimateDriftTest {

  record User(String name, List<String> posts, Map<Integer, Set<Long>> likes, JsonObject extra) {
  }

  record State(NavigableMap<Integer, User> users, List<User> archive, Deque<String> queue, Cell<List<String>> tags,
               Set<List<Integer>> paths) {
  }

  @Test
  void randomWritesLeaveNoDrift() {
    for (int seed : Depth.seeds(Depth.seedCount(1, 20, 50)).toArray()) {
      RandomGenerator random = new SplittableRandom(seed);
      ScriptedService<State, Void> service = ScriptedService.of(State.class);
      for (int round = 0; round < 150; round++) {
        List<Integer> kinds = random.ints(1 + random.nextInt(4), 0, 24).boxed().toList();
        service.run(state -> kinds.forEach(kind -> write(state, kind, random)));
        long restored = service.follower.restored().machine.heapBytes();
        assertEquals(List.of(restored, restored), List.of(service.leader.settledHeapBytes(),
          service.follower.settledHeapBytes()), "seed " + seed + ", round " + round + ", writes " + kinds);
      }
    }
  }

  private static void write(State state, int kind, RandomGenerator random) {
    int key = random.nextInt(5);
    String text = "x".repeat(random.nextInt(100));
    User user = state.users.computeIfAbsent(key, absent ->
      new User(text, new ArrayList<>(List.of(text)), new HashMap<>(), JsonObject.of("a", text)));
    switch (kind) {
      case 0 -> user.posts.add(text);
      case 1 -> user.posts.clear();
      case 2 -> user.posts.removeIf(post -> post.length() < text.length());
      case 3 -> user.posts.replaceAll(post -> text);
      case 4 -> Collections.sort(user.posts);
      case 5 -> user.likes.put(random.nextInt(3), Set.of(random.nextLong()));
      case 6 -> user.likes.clear();
      case 7 -> state.users.put(key, new User(text, user.posts, user.likes, user.extra));
      case 8 -> state.archive.add(state.users.remove(key));
      case 9 -> state.archive.add(new User(text, List.copyOf(user.posts), Map.of(), user.extra));
      case 10 -> state.archive.clear();
      case 11 -> state.archive.subList(0, state.archive.size() / 2).clear();
      case 12 -> Collections.reverse(state.archive);
      case 13 -> state.users.headMap(key).clear();
      case 14 -> state.users.clear();
      case 15 -> state.queue.addFirst(text);
      case 16 -> state.queue.pollLast();
      case 17 -> state.tags.set(state.users.remove(key).posts);
      case 18 -> state.tags.set(new ArrayList<>(List.of(text)));
      case 19 -> state.paths.add(List.of(key, random.nextInt(3)));
      case 20 -> state.paths.remove(List.of(key, random.nextInt(3)));
      case 21 -> state.users.put(key + 1, state.users.remove(key));
      case 22 -> state.users.remove(key).posts.add(text);
      default -> {
        state.users.clear();
        state.users.put(key, user);
      }
    }
  }
}
