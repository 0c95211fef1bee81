package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Role;
import io.rafty.vertx.internal.health.conditions.MissingReportCause;
import io.rafty.vertx.status.Diagnosis;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@code rafty status} reaches a starting server that the responding server knows nothing about. */
class StartingStatusTest {

  private static final Configuration NO_MEMBERS = new Configuration("", List.of());
  private static final Configuration MEMBERS =
    new Configuration("x", Stream.of("a", "b", "c").map(id -> new Member(id, id + ":1", MemberRole.VOTER)).toList());

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private String server(JsonObject status, JsonObject clusterStatus) {
    return "127.0.0.1:" + await(vertx.createHttpServer()
      .requestHandler(request -> request.response().end((request.path().equals("/status") ? status : clusterStatus)
        .toBuffer())).listen(0, "127.0.0.1")).actualPort();
  }

  private static NodeState withoutData(String id, boolean running, String note) {
    return new NodeState(id, Role.FOLLOWER, 0, Optional.empty(), Optional.empty(), 0, 0, 0, 0, NO_MEMBERS, running,
      note);
  }

  private String starting(String id) {
    return server(withoutData(id, false, "not started").toJson().put("starting", "loading its snapshot"),
      new JsonObject());
  }

  private static NodeState member(String id) {
    return new NodeState(id, id.equals("a") ? Role.LEADER : Role.FOLLOWER, 2, Optional.empty(), Optional.of("a"), 9, 9,
      9, 9, MEMBERS, true, "");
  }

  private static Future<JsonObject> report(NodeState state) {
    return Future.succeededFuture(JsonObject.of("state", state.toJson(), "diskStalled", false, "failedAt", 0,
      "caughtUp", true, "followers", JsonArray.of(JsonObject.of("id", "b", "alive", true))));
  }

  /** A leader that takes c for down, because it has not reconnected to c yet. */
  private String leaderWithoutC() {
    return server(member("a").toJson(), Diagnosis.of(member("a"), Map.of("a", report(member("a")),
      "b", report(member("b")),
      "c", Future.<JsonObject>failedFuture(new MissingReportCause(MissingReportCause.Cause.DOWN)))).toJson());
  }

  private static List<String> advice(ExitCode code, String... servers) {
    JsonObject status = Program.run("status", "--json", "-s", String.join(",", servers)).ends(code).json();
    return List.of(status.getString("action"), status.getString("next"));
  }

  @Test
  void aServerThatTheLeaderTakesForDownIsWaitedFor() {
    String leader = leaderWithoutC();
    assertEquals(List.of("wait", "Wait for c, which is loading its snapshot."),
      advice(ExitCode.DEGRADED, leader, starting("c")));
    Program.run("status", "-s", leader + "," + starting("c")).ends(ExitCode.DEGRADED)
      .prints("c .* asked directly: starting, and loading its snapshot");
  }

  @Test
  void theNoteOfAStartingServerIsItsPhase() {
    Future<JsonObject> loading = report(withoutData("c", false, "not started")).map(report ->
      report.put("conditions", JsonArray.of(JsonObject.of("kind", "starting", "detail", "loading its snapshot"))));
    String leader = server(member("a").toJson(), Diagnosis.of(member("a"),
      Map.of("a", report(member("a")), "b", report(member("b")), "c", loading)).toJson());
    Program.run("status", "-s", leader).ends(ExitCode.DEGRADED).prints("c .* c is starting: loading its snapshot");
  }

  @Test
  void aServerThatIsDownMustBeStartedAlthoughAnotherIsStarting() {
    assertEquals("start", advice(ExitCode.DEGRADED, leaderWithoutC(), starting("d")).get(0));
  }

  @Test
  void anEmptyServerIsNotBlamedWhileItsPeersAreStarting() {
    NodeState empty = withoutData("c", true, "looking for a leader");
    String server = server(empty.toJson(), Diagnosis.of(empty, Map.of("c", report(empty))).toJson());
    assertEquals(
      List.of("wait", "Wait for a, which is loading its snapshot. Wait for b, which is loading its snapshot."),
      advice(ExitCode.UNAVAILABLE, starting("a"), starting("b"), server));
  }
}
