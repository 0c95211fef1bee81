package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Role;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The program, and servers that fail at the worst moment or are not what they seem. */
@Tag("full")
class BadAnswersTest {

  private final Vertx vertx = Vertx.vertx();
  private final AtomicInteger changes = new AtomicInteger();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private String server(Handler<HttpServerRequest> handler) {
    return "127.0.0.1:" + await(vertx.createHttpServer().requestHandler(handler).listen(0, "127.0.0.1")).actualPort();
  }

  private String leaderOf(String cluster, Handler<HttpServerRequest> otherRoutes) {
    NodeState state = new NodeState("a", Role.LEADER, 1, Optional.empty(), Optional.of("a"), 1, 1, 1, 1,
      new Configuration(cluster, List.of(new Member("a", "\u001b[2J\n", MemberRole.VOTER))), true, "");
    return server(request -> request.body().onSuccess(body -> {
      if (request.path().equals("/status")) {
        request.response().end(state.toJson().toBuffer());
      } else {
        changes.incrementAndGet();
        otherRoutes.handle(request);
      }
    }));
  }

  private static Program rafty(String command, String servers) {
    return Program.run(command, "--servers", servers, "--timeout", "10m");
  }

  @Test
  void aChangeThatMayHaveBeenMadeIsNeverRepeated() {
    for (Handler<HttpServerRequest> end : List.<Handler<HttpServerRequest>>of(request -> request.connection().close(),
      request -> request.response().setStatusCode(504).end("{\"reason\":\"not committed in time\"}"),
      request -> request.response().setStatusCode(503).end("a gateway"), request -> request.response().end("{}"))) {
      rafty("lead", leaderOf("x", end)).fails(ExitCode.UNKNOWN_OUTCOME, "check with 'rafty status'");
      assertEquals(1, changes.getAndSet(0));
    }
  }

  @Test
  void aRejectedChangeIsRepeatedAndNamesItsCluster() {
    rafty("lead", leaderOf("x", request -> request.response().setStatusCode(changes.get() < 2 ? 503 : 200)
      .end(new JsonObject().put("reason", "busy").put("leader", request.getHeader(FixedLimits.CLUSTER_HEADER))
        .toBuffer())))
      .ends(ExitCode.OK).prints("Server x leads.");
    assertEquals(2, changes.get());
  }

  @Test
  void serversOfTwoClustersAreRefused() {
    Handler<HttpServerRequest> agree = request -> request.response().end("{\"leader\":\"a\"}");
    rafty("lead", leaderOf("test", agree) + "," + leaderOf("live", agree)).fails(ExitCode.USAGE, "different clusters");
    assertEquals(0, changes.get());
  }

  @Test
  @Tag("full")
  void anAnswerWithoutAnEndHoldsUpNoCommand() {
    String endless = server(request -> {
      request.response().setChunked(true);
      vertx.setPeriodic(50, tick -> request.response().write(" "));
    });
    Program.run("members", "-s", endless, "--timeout", "300ms").fails(ExitCode.UNAVAILABLE, "before the timeout");
    Program.run("members", "-s", endless + "," + leaderOf("x", request -> { }), "--timeout", "99h").ends(ExitCode.OK);
  }

  @Test
  void nonsenseIsReportedInOneLine() {
    for (String body : List.of("", "<html>", "[]", "null", "{\"id\":1,\"servers\":[{}]}", "{\"a\":".repeat(100_000))) {
      Handler<HttpServerRequest> nonsense = request -> request.response().end(body);
      rafty("status", server(nonsense)).fails(ExitCode.UNAVAILABLE, "check the address");
      rafty("status", leaderOf("x", nonsense)).fails(ExitCode.UNAVAILABLE, "check the address");
    }
  }

  @Test
  void controlCharactersNeverReachTheTerminal() {
    rafty("members", leaderOf("x", request -> { })).prints("a +" + Pattern.quote("\\u001b[2J\\u000a") + " +voter +0");
  }
}
