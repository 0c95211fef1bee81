package io.rafty.vertx.cluster.internal.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Depth;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A follower catches up by entries or by snapshots. It caches the consumers of each address, as the selector of Vert.x
 * does, and refreshes only the addresses that the directory reports. Addresses often lose their last consumer.
 */
class RandomDirectoryTest {

  private static final int ADDRESSES = 6;

  private final Directory leader = new Directory();
  private final Directory follower = new Directory();
  private final List<Buffer> missed = new ArrayList<>();
  private final Set<String> reported = new HashSet<>();
  private final Map<String, List<String>> cache = new HashMap<>();

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(1, 5, 50));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aCacheThatFollowsTheReportsEqualsTheLeader(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    follower.watch("follower", changed -> changed.forEach(consumer -> reported.add(consumer.address())));

    for (int number = 1; number <= 300; number++) {
      Buffer command = draw(random, number).toJson().toBuffer();
      apply(leader, command);
      missed.add(command);
      if (random.nextInt(5) == 0) {
        catchUp(random.nextBoolean());
        IntStream.range(0, ADDRESSES).mapToObj(String::valueOf).forEach(address ->
          assertEquals(consumers(leader, address), cache.getOrDefault(address, List.of()), "address " + address));
      }
    }
  }

  private Command draw(RandomGenerator random, int number) {
    String node = "n" + random.nextInt(3);
    long epoch = leader.node(node).map(listed -> listed.enrolled().epoch()).orElse(0L);
    Registration consumer = new Registration(String.valueOf(random.nextInt(ADDRESSES)), random.nextInt(2));
    return switch (random.nextInt(12)) {
      case 0 -> new Command.Remove(node, epoch);
      case 1, 2 -> new Command.Enroll(node, number, node, "host");
      default -> new Command.Update(node, epoch, number, List.of(new Change.Register(consumer, random.nextBoolean())));
    };
  }

  private static void apply(Directory directory, Buffer command) {
    try {
      directory.apply(0, command);
    } catch (CommandFailedException ignored) {
      // the node of an update is not listed
    }
  }

  private void catchUp(boolean bySnapshot) {
    if (bySnapshot) {
      assertTrue(follower.restore(0, leader.snapshot().result().orElseThrow()).succeeded());
    } else {
      missed.forEach(command -> apply(follower, command));
    }
    missed.clear();
    reported.forEach(address -> cache.put(address, consumers(follower, address)));
    reported.clear();
  }

  private static List<String> consumers(Directory directory, String address) {
    return directory.nodes().stream().flatMap(node -> node.registrations().stream()
      .filter(consumer -> consumer.address().equals(address)).map(consumer -> node.id() + " " + consumer.seq()))
      .toList();
  }
}
