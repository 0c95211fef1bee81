package io.rafty.vertx.testkit;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A likely mistake fails its command in the test kit, as it does on a server. */
class ReportedMistakesTest {

  record Guest(String name, int room) implements Comparable<Guest> {

    @Override
    public int compareTo(Guest other) {
      return Integer.compare(room, other.room);
    }
  }

  record Hotel(Map<Guest, Integer> deposits, SortedMap<Guest, Integer> byRoom, Map<String, Set<String>> keys,
               Map<String, JsonObject> settings) {
  }

  enum Mistake {
    TIE("Hotel.deposits with a key for which compareTo returns 0"),
    SHARED_COLLECTION("one collection of Hotel.keys in two places"),
    CHANGED_COPY("a JsonObject of Hotel.settings without putting it back");

    private final String report;

    Mistake(String report) {
      this.report = report;
    }
  }

  record Prepare() implements Command<Void> {
  }

  record Wrong(Mistake mistake) implements Command<Void> {
  }

  record Right(Mistake mistake) implements Command<Void> {
  }

  private static final Guest ANN = new Guest("ann", 12);
  private static final Guest BOB = new Guest("bob", 12);

  private static final Service<Hotel, Void> HOTEL = Service.create("hotel", Hotel.class)
    .command(Prepare.class, (hotel, prepare, step) -> {
      hotel.deposits.put(ANN, 100);
      hotel.byRoom.put(ANN, 100);
      hotel.keys.put("ann", new HashSet<>(List.of("gym")));
      hotel.settings.put("ann", new JsonObject());
      return null;
    })
    .command(Wrong.class, (hotel, wrong, step) -> {
      switch (wrong.mistake) {
        case TIE -> hotel.deposits.put(BOB, 50);
        case SHARED_COLLECTION -> hotel.keys.put("bob", hotel.keys.get("ann"));
        case CHANGED_COPY -> hotel.settings.get("ann").put("pillows", 2);
      }
      return null;
    })
    .command(Right.class, (hotel, right, step) -> {
      switch (right.mistake) {
        case TIE -> hotel.byRoom.put(BOB, hotel.deposits.merge(ANN, 50, Integer::sum));
        case SHARED_COLLECTION -> {
          hotel.keys.put("bob", new HashSet<>(hotel.keys.get("ann")));
          hotel.keys.put("eve", hotel.keys.remove("ann"));
        }
        case CHANGED_COPY -> hotel.settings.put("ann", hotel.settings.get("ann").put("pillows", 2));
      }
      return null;
    });

  private static void run(TestOptions options, Consumer<TestCluster> test) {
    try (TestCluster cluster = TestCluster.create(options, server -> HOTEL.newMachine())) {
      request(cluster, new Prepare());
      test.accept(cluster);
      cluster.assertSameState();
    }
  }

  private static void request(TestCluster cluster, Command<?> command) {
    cluster.request(HOTEL.commands().encode(command));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void aMistakeFailsTheCommand(Mistake mistake) {
    String message = assertThrows(CommandFailedException.class, () -> run(
      new TestOptions().setReportLikelyMistakes(false), cluster -> request(cluster, new Wrong(mistake)))).getMessage();
    assertTrue(List.of("the handler of Wrong", mistake.report).stream()
      .allMatch(message::contains), message);
  }

  @Test
  void aServerThatHasRestoredASnapshotStillFindsAChangedCopy() {
    String message = assertThrows(CommandFailedException.class, () -> run(new TestOptions().setServers(1), cluster -> {
      String server = cluster.leader();
      cluster.snapshot(server);
      cluster.crash(server);
      cluster.restart(server);
      request(cluster, new Wrong(Mistake.CHANGED_COPY));
    })).getMessage();
    assertTrue(message.contains(Mistake.CHANGED_COPY.report), message);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void similarCodeThatIsCorrectPasses(Mistake mistake) {
    run(new TestOptions(), cluster -> request(cluster, new Right(mistake)));
  }
}
