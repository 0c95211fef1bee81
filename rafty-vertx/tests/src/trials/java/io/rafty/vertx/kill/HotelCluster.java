package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.tool.Program;
import io.rafty.vertx.tool.terminal.ExitCode;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Starts and inspects three servers of {@link Hotel}. */
final class HotelCluster implements AutoCloseable {

  /** The limit for waiting on something that a fault would prevent forever, so that the trial reports it early. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  final MixedCluster processes;
  final List<ServerProcess> servers;
  final HotelClient client;

  HotelCluster(Path folder) throws IOException {
    this.processes = new MixedCluster(Files.createDirectories(folder), HotelServer.class, List.of());
    this.servers = processes.servers;
    this.client = new HotelClient(processes.vertx, processes.addresses());
  }

  void start(ServerProcess server, Build build, Hotel.Edition edition) throws IOException {
    processes.start(server, build, "-D" + HotelServer.EDITION + "=" + edition);
  }

  /** Runs a command of the working tree's tool, which must succeed. */
  void rafty(Object... arguments) {
    Program.run(Stream.concat(Stream.of(arguments), Stream.of("--servers", String.join(",", processes.addresses()),
      "--timeout", PATIENCE.toSeconds() + "s")).toArray()).ends(ExitCode.OK);
  }

  void assertHealthy() {
    rafty("status", "--wait");
  }

  void takeSnapshot(ServerProcess server) {
    int before = snapshotsOf(server).size();
    processes.takeSnapshot(server);
    until("a new snapshot of server " + server.id(), () -> snapshotsOf(server).size() > before);
  }

  /** The log line of each snapshot that a server has taken or received. */
  List<String> snapshotsOf(ServerProcess server) {
    return server.printed().lines().filter(line -> line.contains("event=SnapshotStored")).toList();
  }

  void awaitVersion(ServerProcess server, int version) {
    awaitAnswer(server, "/version", "version " + version, answer -> answer.getInteger("reached") == version);
  }

  /** Repeats a request until its answer meets a condition, and returns that answer. */
  JsonObject awaitAnswer(ServerProcess server, String path, String what, Predicate<JsonObject> condition) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    JsonObject[] answer = new JsonObject[1];
    until(what, () -> {
      answer[0] = processes.ask(server, path);
      boolean holds = condition.test(answer[0]);
      assertTrue(holds || System.nanoTime() < deadline, () -> "waited in vain for " + what + " at "
        + processes.nameOf(server) + ", which has the status " + processes.ask(server, "/status").encodePrettily());
      return holds;
    });
    return answer[0];
  }

  /** Waits until a running backfill has visited more rooms than before, and returns their number. */
  long awaitBackfillBeyond(ServerProcess server, long before) {
    JsonObject state = awaitAnswer(server, "/state", "progress of the backfill", now -> visitedRooms(now) > before);
    assertFalse(state.getBoolean("backfilled"), "the backfill has ended too early for this trial");
    return visitedRooms(state);
  }

  /** Lets the backfill run at full speed, and checks that it ends after one visit to each room. */
  void finishBackfill(List<ServerProcess> members) {
    client.hurry();
    for (ServerProcess server : members) {
      assertEquals(Hotel.ROOMS, visitedRooms(awaitAnswer(server, "/state", "the end of the backfill",
        state -> state.getBoolean("backfilled"))));
    }
  }

  /** Counts the visited rooms, and checks that the backfill has skipped or repeated no room so far. */
  private static long visitedRooms(JsonObject state) {
    List<Object> visits = state.getJsonArray("visits").stream().toList();
    assertEquals(Hotel.ROOMS, visits.size(), "the number of rooms");
    long visited = visits.stream().filter(count -> !count.equals(0)).count();
    for (int room = 0; room < visits.size(); room++) {
      assertEquals(room < visited ? 1 : 0, visits.get(room), "the visits of room " + room);
    }
    return visited;
  }

  /** Checks that a server has these bookings, and returns the number of its further bookings. */
  int assertHas(ServerProcess server, Map<String, String> bookings) {
    JsonObject state = processes.ask(server, "/state");
    visitedRooms(state);
    JsonObject stored = state.getJsonObject("bookings");
    String where = " at " + processes.nameOf(server);
    bookings.forEach((name, line) -> assertEquals(line, stored.getString(name), name + where));
    return stored.size() - bookings.size();
  }

  /** The log lines of all servers that report a failure, or a difference between the replicas. */
  List<String> alarms() {
    return servers.stream().flatMap(server -> server.printed().lines())
      .filter(line -> line.contains("SEVERE") || line.contains("event=Diverged")).toList();
  }

  @Override
  public void close() {
    processes.close();
  }
}
