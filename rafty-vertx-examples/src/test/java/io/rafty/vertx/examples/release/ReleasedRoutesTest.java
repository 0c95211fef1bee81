package io.rafty.vertx.examples.release;

import io.rafty.vertx.health.ClusterManagerHealth;
import io.rafty.vertx.page.ClusterManagerPage;
import io.vertx.core.Vertx;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.healthchecks.HealthCheckHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Routes keep their statuses, headers, content types, and the fields and error codes of their JSON. */
@Tag("full")
class ReleasedRoutesTest {

  private static final String JSON = "Content-Type: application/json";
  /** What {@code curl -d} sends. */
  private static final String FORM = "Content-Type: application/x-www-form-urlencoded";
  private static final String OF_SERVER = "Content-Type: application/x-rafty";
  private static final String OF_PAGE = "X-Rafty: cluster-page";
  /** An encoded command that reads the key "k". */
  private static final String COMMAND = "\1\1" + "\377".repeat(8) + "\0\0\0\1k";
  private static final String TO_ITSELF = "{\"to\": \"1\"}";
  private static final String ITSELF = "{\"id\": \"1\"}";
  private static final String REMOVE_ITSELF = "{\"remove\": [\"1\"]}";
  private static final int UNSUPPORTED_TYPE = 415;

  private final Listing listing = new Listing();
  private Served server;

  /**
   * Sends a request, and adds the response to the listing. A response that rejects the content type is left out, since
   * a later version may support that type.
   *
   * @param request the method and the path, optionally followed by words that distinguish it from a similar request
   */
  private void ask(String request, String body, String... headers) {
    Served.Answer answer = server.available(request, body, List.of(headers));
    if (answer.status() != UNSUPPORTED_TYPE) {
      answer.addTo(listing, request + (headers.length == 0 ? "" : " " + List.of(headers)));
    }
  }

  private void get(String... paths) {
    List.of(paths).forEach(path -> server.available("GET " + path).addTo(listing, "GET " + path));
  }

  private void head(String... paths) {
    List.of(paths).forEach(path -> server.available("HEAD " + path).addTo(listing, "HEAD " + path));
  }

  @Test
  @Tag("full")
  void theRoutesOfAServerAnswerAsBefore(@TempDir Path folder) throws IOException {
    try (Served example = Served.example(folder)) {
      server = example;
      askAsClient();
      askWithConditions();
      askAsOperator();
      for (String path : List.of("appendentries", "appendEntries", "requestvote", "installsnapshot", "join")) {
        ask("POST /" + path + " with nonsense", "?", OF_SERVER);
      }
      ask("POST /exchange", "", OF_SERVER, "X-Raft-Version: 3");
      ask("POST /batch", "", OF_SERVER, "X-Raft-Version: 1");
      ask("POST /cluster/leader", TO_ITSELF, JSON, OF_PAGE);
      ask("POST /cluster/members", REMOVE_ITSELF, JSON, OF_PAGE);
      ask("POST /cluster/repair", ITSELF, JSON, OF_PAGE);
      ask("POST /cluster/snapshot", "{}", JSON, OF_PAGE);
      get("/", "/cluster", "/cluster/", "/cluster/state", "/metrics");
      get("/health/live", "/health/ready", "/health/cluster");
      head("/", "/cluster", "/cluster/", "/cluster/state", "/metrics", "/health/live", "/health/ready",
        "/health/cluster", "/status", "/status/cluster", "/members");
    }
    listing.assertKeeps("routes.txt");
  }

  private void askAsClient() {
    ask("PUT /kv/greeting", "hello", FORM);
    ask("PUT /kv/greeting", "hello", "Idempotency-Key: order-17");
    ask("PUT /kv/greeting with another value", "other", "Idempotency-Key: order-17");
    get("/kv/greeting");
    ask("PUT /kv/greeting", "bye", "If-Match: \"1\"");
    ask("PUT /kv/greeting", "bye", "If-None-Match: *");
    ask("DELETE /kv/greeting", "", "If-Match: \"1\"");
    ask("DELETE /kv/greeting", "");
    get("/kv/greeting after its deletion");
    ask("PUT /kv/large", "x".repeat(600_000));
    ask("POST /command", COMMAND, FORM);
    ask("POST /command", COMMAND, "Idempotency-Key: k", "Idempotency-Since: 0");
    ask("POST /command", COMMAND, "X-Raft-Command: session 1 1 0");
    ask("POST /command", COMMAND, "X-Raft-Machine: unknown");
    ask("POST /command", COMMAND, "X-Raft-Cluster: another");
    ask("POST /query", COMMAND, FORM);
    for (String query : List.of("consistency=linearizable", "consistency=local", "consistency=stale&maxAge=100",
      "consistency=unknown", "wait=false")) {
      ask("POST /query?" + query, COMMAND);
    }
  }

  private void askWithConditions() {
    ask("PUT /kv/colour before it exists", "red", "If-Match: *");
    ask("PUT /kv/colour", "red");
    head("/kv/colour");
    ask("GET /kv/colour", "", "If-None-Match: *");
    ask("GET /kv/colour", "", "If-Match: \"1\"");
    ask("PUT /kv/colour", "blue", "If-Match: *");
    ask("PUT /kv/colour", "green", "If-None-Match: \"1\", W/\"2\"");
    ask("PATCH /kv/colour", "black");
  }

  private void askAsOperator() {
    get("/status", "/members", "/backup");
    for (String type : List.of(JSON, FORM)) {
      ask("POST /leader", TO_ITSELF, type);
      ask("POST /members", REMOVE_ITSELF, type);
    }
    ask("POST /leader", TO_ITSELF, JSON, "Origin: https://elsewhere.example", "Sec-Fetch-Site: cross-site");
    ask("POST /members with nonsense", "?", JSON);
    ask("DELETE /members/9", "");
    ask("DELETE /members/1?force=true", "");
    ask("POST /snapshot", "");
    ask("POST /skip", "{\"index\": 2}", JSON);
    ask("POST /repair", ITSELF, JSON);
    get("/status/cluster");
  }

  @Test
  @Tag("full")
  void theRoutesOfGroupsAnswerAsBefore(@TempDir Path folder) throws IOException {
    try (Served groups = Served.groups(folder, "orders")) {
      server = groups;
      get("/groups", "/groups/orders/status", "/groups/orders/members", "/groups/orders/backup");
      head("/groups");
      ask("POST /groups/orders/command", COMMAND, FORM);
      ask("POST /groups/orders/query", COMMAND, FORM);
      ask("GET /groups/unknown/status", "");
      ask("POST /exchange", "", OF_SERVER, "X-Raft-Version: 3");
      ask("POST /batch", "", OF_SERVER, "X-Raft-Version: 1");
    }
    listing.assertKeeps("group-routes.txt");
  }

  @Test
  void theHandlersOfAServiceAnswerAsBefore(@TempDir Path folder) throws IOException {
    try (Served service = Served.service(folder)) {
      server = service;
      get("/guests");
      ask("POST /guests", "{\"name\": \"Ann\"}", JSON, "Idempotency-Key: ann");
      ask("POST /guests with another name", "{\"name\": \"Bob\"}", JSON, "Idempotency-Key: ann");
      ask("POST /guests that the service refuses", "{\"name\": \"Ann\"}", JSON);
      ask("POST /guests with nonsense", "?", JSON);
      get("/changes", "/changes?after=0", "/changes?after=nonsense");
      ask("GET /changes", "", "Last-Event-ID: 1");
    }
    listing.assertKeeps("service-routes.txt");
  }

  @Test
  void theRoutesOfAClusterManagerAnswerAsBefore() throws IOException {
    Vertx vertx = LoneManager.start();
    vertx.eventBus().consumer("news", message -> { }).completion().await();
    Router router = Router.router(vertx);
    ClusterManagerPage.create(vertx).mount(router, "/cluster");
    router.get("/health/ready").handler(HealthCheckHandler.createWithHealthChecks(HealthChecks.create(vertx)
      .register("cluster", Served.HANGS, ClusterManagerHealth.readiness(vertx))));
    try (Served page = new Served(vertx,
      vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1").await().actualPort())) {
      server = page;
      get("/health/ready", "/cluster", "/cluster/", "/cluster/state?prefix=n");
    }
    listing.assertKeeps("cluster-manager-routes.txt");
  }
}
