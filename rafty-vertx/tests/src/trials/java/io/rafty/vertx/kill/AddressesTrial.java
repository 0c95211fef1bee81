package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.verticle.CutWire;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Five processes that reach each other at addresses that may lead to any of them, and clients that write all the time.
 * No acknowledged write may be lost, even if a server reaches the wrong server, or an old machine with the id of the
 * right one.
 */
class AddressesTrial {

  private static final int SERVERS = 5;
  private static final long PAUSE_MILLIS = 10;

  /** So many answers take a second or two: enough for servers to notice which server they have reached. */
  private static final int MANY = 1000;

  /** The same while the leader cannot reach a running server, whose requests then wait for {@code requestTimeout}. */
  private static final int SOME = 100;

  /** The same without a majority, when most requests time out. */
  private static final int FEW = 20;

  /** An address of a server, and the port of the server to which it leads now. */
  private record Address(String name, CutWire wire, AtomicInteger port) {

    static Address open(Vertx vertx) {
      AtomicInteger port = new AtomicInteger();
      CutWire wire = new CutWire(vertx, port::get);
      return new Address(await(wire.open()), wire, port);
    }

    void leadTo(ServerProcess server) {
      port.set(server.port());
      wire.cut();
    }
  }

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final List<Address> addresses = Stream.generate(() -> Address.open(vertx)).limit(SERVERS + 1).toList();
  private final String peers = addresses.stream().limit(SERVERS).map(Address::name).collect(Collectors.joining(","));
  private final List<ServerProcess> servers = new ArrayList<>();
  private final Map<String, Address> homes = new TreeMap<>();
  private ServersUnderLoad load;
  private int directWrites;
  private Optional<ServerProcess> oldMachine = Optional.empty();

  @BeforeEach
  void begin() throws IOException {
    load = new ServersUnderLoad(vertx, servers);
    for (int port : FreePorts.take(SERVERS)) {
      String id = String.valueOf(servers.size() + 1);
      servers.add(ServerProcess.journal(id, id, port, peers, folder));
      start(servers.get(servers.size() - 1), addresses.get(servers.size() - 1));
    }
  }

  @AfterEach
  void end() {
    oldMachine.map(List::of).ifPresent(ServerProcess::kill);
    load.close();
  }

  @Test
  void acknowledgedWritesSurviveWrongAddresses() throws Exception {
    load.begin(PAUSE_MILLIS);
    swapRunningServers(servers.get(0), servers.get(1));
    swapStoppedServers(servers.get(1), servers.get(2));
    reuseTheAddressOfADeadServer(servers.get(3), servers.get(0));
    hideTheLeaderBehindAFollower();
    loseADisk(servers.get(2));
    replaceAMachineThatComesBack(servers.get(4));
    load.check();
    System.out.println(load.writers().summary());
  }

  private void swapRunningServers(ServerProcess one, ServerProcess other) {
    home(one).leadTo(other);
    home(other).leadTo(one);
    letClientsWriteWhileHidden(List.of(one, other), "while two servers are reached at each other's address");
    home(one).leadTo(one);
    home(other).leadTo(other);
    awaitWhole("their addresses were swapped");
  }

  private void swapStoppedServers(ServerProcess one, ServerProcess other) throws IOException {
    ServerProcess.kill(List.of(one, other));
    letClientsWrite("without two servers");
    Address before = home(one);
    start(one, home(other));
    start(other, before);
    awaitWhole("two servers have come back at each other's address");
  }

  private void reuseTheAddressOfADeadServer(ServerProcess dead, ServerProcess other) throws IOException {
    ServerProcess.kill(List.of(dead));
    home(dead).leadTo(other);
    letClientsWrite("while the address of a dead server leads to another");
    start(dead, home(dead));
    awaitWhole("the address of a dead server led to another");
  }

  private void hideTheLeaderBehindAFollower() {
    ServerProcess leader = load.awaitLeader("a leader to hide", 0).server();
    home(leader).leadTo(servers.get((servers.indexOf(leader) + 1) % SERVERS));
    letClientsWriteWhileHidden(List.of(leader), "while the address of the leader leads to a follower");
    home(leader).leadTo(leader);
    awaitWhole("the address of the leader led to a follower");
  }

  private void loseADisk(ServerProcess server) throws IOException {
    ServerProcess.kill(List.of(server));
    Files.move(folder.resolve(server.id()), folder.resolve("lost"));
    start(server, home(server));
    awaitWhole("a server has lost its disk");
  }

  /**
   * The new machine has the id of the old one, which comes back with its disk and is reached at the address of the new
   * one. With two others dead, only the new machine finds a majority; a leader that counted the old one would lose
   * writes.
   */
  private void replaceAMachineThatComesBack(ServerProcess machine) throws IOException {
    Address before = home(machine);
    ServerProcess.kill(List.of(machine));
    Files.move(folder.resolve(machine.id()), folder.resolve("old"));
    start(machine, addresses.get(SERVERS));
    awaitWhole("a machine was replaced");

    ServerProcess old = ServerProcess.journal("old", machine.id(), FreePorts.take(1).get(0), peers, folder);
    oldMachine = Optional.of(old);
    before.leadTo(old);
    home(machine).leadTo(old);
    old.start(before.name());
    ServerProcess leader = load.awaitLeader("a leader beside the old machine", 0).server();
    List<ServerProcess> dead = servers.stream().filter(server -> server != leader && server != machine).limit(2)
      .toList();
    ServerProcess.kill(dead);
    load.access().await("the leader to step down, unless it is the new machine, which finds a majority", () ->
      load.access().status(leader).map(status -> Optional.of(status.getString("role"))
        .filter(role -> leader == machine || !role.equals("LEADER"))));
    load.awaitAnswers(FEW, "while the address of the new machine leads to the old one");

    ServerProcess.kill(List.of(old));
    home(machine).leadTo(machine);
    for (ServerProcess server : dead) {
      start(server, home(server));
    }
    awaitWhole("the address of the new machine led to the old one");
  }

  /** Lets clients write for a while, and checks that a majority answers them. */
  private void letClientsWrite(String what) {
    load.awaitAnswers(MANY, what);
    load.awaitAcknowledgements(what);
  }

  /** Lets clients write for a while, and checks that each server with a correct address acknowledges a write. */
  private void letClientsWriteWhileHidden(List<ServerProcess> hidden, String what) {
    load.awaitAnswers(SOME, what);
    servers.stream().filter(server -> !hidden.contains(server)).forEach(server ->
      load.access().await("a write through server " + server.id() + " " + what, () ->
        load.writers().write(server, "direct-" + ++directWrites).map(done -> Optional.of(server).filter(any -> done))));
    load.awaitAcknowledgements(what);
  }

  private Address home(ServerProcess server) {
    return homes.get(server.id());
  }

  private void start(ServerProcess server, Address home) throws IOException {
    homes.put(server.id(), home);
    home.leadTo(server);
    server.start(home.name());
  }

  /** Waits until all servers are voters at their current addresses, and have applied what the first one has now. */
  private void awaitWhole(String after) {
    Map<String, String> expected = homes.entrySet().stream()
      .collect(Collectors.toMap(Map.Entry::getKey, home -> "VOTER at " + home.getValue().name()));
    long applied = load.access().await("a server to tell what it has applied", () ->
      load.access().status(servers.get(0)).map(status -> Optional.of(status.getLong("lastApplied"))));
    load.access().await("all to be voters and up to date after " + after, () -> {
      List<Future<JsonObject>> asked = servers.stream().map(load.access()::status).toList();
      return Future.all(asked).map(all -> Optional.of(asked).filter(statuses -> statuses.stream().map(Future::result)
        .allMatch(status -> status.getLong("lastApplied") > applied && members(status).equals(expected))));
    });
  }

  private static Map<String, String> members(JsonObject status) {
    return status.getJsonArray("members").stream().map(JsonObject.class::cast).collect(Collectors.toMap(
      member -> member.getString("id"), member -> member.getString("role") + " at " + member.getString("address")));
  }
}
