package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Server processes, clients that write to them all the time, and a final check. */
final class ServersUnderLoad implements AutoCloseable {

  /** A server that claims to be the leader. */
  record Leader(ServerProcess server, long term) {
  }

  private static final int CLIENTS = 8;

  private final Vertx vertx;
  private final Access access;
  private final List<ServerProcess> servers;
  private final Writers writers;

  /**
   * Starts without clients; servers may be added later.
   *
   * @param vertx closed with this
   */
  ServersUnderLoad(Vertx vertx, List<ServerProcess> servers) {
    this(vertx, servers, "");
  }

  /** The same for one group of these servers, whose routes are below that path. */
  ServersUnderLoad(Vertx vertx, List<ServerProcess> servers, String prefix) {
    this.vertx = vertx;
    this.access = new Access(vertx, prefix);
    this.servers = servers;
    this.writers = new Writers(vertx, access, servers);
  }

  Access access() {
    return access;
  }

  Writers writers() {
    return writers;
  }

  /** Waits for a leader, and starts the clients. */
  Leader begin(long pauseMillis) {
    Leader leader = awaitLeader("the first leader", 0);
    writers.start(CLIENTS, pauseMillis);
    return leader;
  }

  Leader awaitLeader(String what, long afterTerm) {
    return access.await(what, () -> {
      List<Future<Optional<Leader>>> asked = servers.stream().filter(ServerProcess::isAlive)
        .map(server -> access.status(server)
          .map(status -> Optional.of(new Leader(server, status.getLong("term")))
            .filter(leads -> status.getString("role").equals("LEADER") && leads.term() > afterTerm))
          .otherwise(Optional.empty()))
        .toList();
      return Future.join(asked).map(all -> asked.stream().flatMap(one -> one.result().stream())
        .max(Comparator.comparingLong(Leader::term)));
    });
  }

  /** Waits for more acknowledgements than requests can be under way, so that some are for new requests. */
  void awaitAcknowledgements(String when) {
    int now = writers.acknowledgements();
    access.await("acknowledgements to clients " + when, () ->
      Future.succeededFuture(Optional.of(true).filter(any -> writers.acknowledgements() > now + CLIENTS)));
  }

  /** Waits until so many more requests have ended, with any outcome: the time that passes for servers and clients. */
  void awaitAnswers(int more, String when) {
    int now = writers.answers();
    access.await(more + " answers to clients " + when, () ->
      Future.succeededFuture(Optional.of(true).filter(any -> writers.answers() > now + more)));
  }

  /** Stops the clients, and compares their answers with the journals. All servers must be running. */
  void check() {
    await(writers.stop());
    awaitAllEqual();
    Map<String, List<String>> journals = new TreeMap<>();
    for (ServerProcess server : servers) {
      journals.put(server.id(), access.await("the journal of " + server.id(), () -> access.journal(server)
        .map(Optional::of)));
    }
    List<String> faults = Journals.faults(writers.acknowledged(), writers.rejected(), journals);
    assertEquals(List.of(), faults, () -> String.join("\n", faults));
    for (ServerProcess server : servers) {
      assertEquals(List.of(), server.printed().lines().filter(line -> line.contains("SEVERE")).toList(),
        "severe log lines of server " + server.id());
    }
  }

  private void awaitAllEqual() {
    access.await("all servers to apply their whole logs", () -> {
      List<Future<JsonObject>> asked = servers.stream().map(access::status).toList();
      return Future.all(asked).map(all -> Optional.of(asked).filter(statuses -> statuses.stream()
        .flatMap(status -> List.of("commitIndex", "lastApplied", "lastIndex").stream().map(status.result()::getLong))
        .filter(Objects::nonNull).distinct().count() == 1));
    });
  }

  @Override
  public void close() {
    ServerProcess.kill(servers);
    await(vertx.close());
  }
}
