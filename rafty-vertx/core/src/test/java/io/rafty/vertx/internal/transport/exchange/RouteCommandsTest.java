package io.rafty.vertx.internal.transport.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Role;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.message.ScopedCommand;
import io.rafty.vertx.spi.RaftEndpoint;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which key each command of a request gets, and when it is sent. */
class RouteCommandsTest {

  private static final CallerKey KEY = CallerKey.of(null, "order-1", null);
  private static final RejectedException NO_LEADER = new RejectedException(Reason.NO_LEADER, "no leader");
  private static final Buffer OK = Buffer.buffer("ok");

  private final RouteCommands commands = new RouteCommands();
  private final RaftNode north = node("north");
  private final RaftNode south = node("south");
  /** The cluster, the position and the content of each command that was sent. */
  private final List<String> sent = new ArrayList<>();
  private Promise<Buffer> last = Promise.promise();

  private RaftNode node(String cluster) {
    return (RaftNode) Proxy.newProxyInstance(getClass().getClassLoader(),
      new Class<?>[] {RaftNode.class, RaftEndpoint.class}, (proxy, method, arguments) -> switch (method.getName()) {
        case "node", "endpoint" -> proxy;
        case "name" -> "";
        case "state" -> new NodeState("a", Role.LEADER, 1, Optional.empty(), Optional.empty(), 0, 0, 0, 0,
          new Configuration(cluster, List.of()), true, "");
        default -> receive(cluster, (ScopedCommand) arguments[1]);
      });
  }

  private Future<Buffer> receive(String cluster, ScopedCommand command) {
    sent.add(cluster + " " + IntStream.range(0, 10).filter(position -> KEY.at(position).key().equals(command.key()))
      .findFirst().orElseThrow() + " " + command.command());
    last = Promise.promise();
    return last.future();
  }

  private Future<Buffer> send(RaftNode node, String command) {
    return commands.send(KEY, node, Buffer.buffer(command));
  }

  @Test
  void eachGroupCountsItsOwnPositionsAndWaitsOnlyForItself() {
    send(north, "a");
    final Promise<Buffer> first = last;
    send(north, "a");
    send(south, "a");
    assertEquals(List.of("north 0 a", "south 0 a"), sent);

    first.complete(OK);
    send(node("north"), "b");
    last.fail(new CommandFailedException("sold out"));

    assertEquals(List.of("north 0 a", "south 0 a", "north 1 a", "north 2 b"), sent);
  }

  @Test
  void anEqualCommandKeepsItsPositionOnlyAfterARejectionOrAnUnknownOutcome() {
    for (Throwable failure : List.of(NO_LEADER, new UnknownOutcomeException("lost"),
      new CommandFailedException("sold out"), NO_LEADER)) {
      send(north, "a");
      last.fail(failure);
    }
    assertEquals(List.of("north 0 a", "north 0 a", "north 0 a", "north 1 a"), sent);
  }

  @Test
  void otherCommandsFailAsThePreviousOneDidAndSoDoEqualOnesThatWereWaiting() {
    send(north, "a");
    List<Future<Buffer>> waiting = IntStream.range(0, 50_000).mapToObj(_ -> send(north, "a")).toList();
    last.fail(NO_LEADER);

    assertTrue(waiting.stream().allMatch(outcome -> outcome.cause() == NO_LEADER));
    assertSame(NO_LEADER, send(north, "b").cause());
    assertFalse(commands.mayHaveTakenEffect());
    assertEquals(List.of("north 0 a"), sent);
  }

  @Test
  void aCommandThatWasRejectedBeforeItsEncodingHasAPosition() {
    commands.rejected(north, () -> Buffer.buffer("a"), Future.failedFuture(NO_LEADER));
    assertSame(NO_LEADER, send(north, "b").cause());
    send(north, "a");
    assertEquals(List.of("north 0 a"), sent);
  }

  @Test
  void aCommandThatIsTooNewLeavesItsPositionToAFallback() {
    for (String command : List.of("new", "new")) {
      send(north, command);
      last.fail(new CommandFailedException(FixedLimits.UNKNOWN_COMMAND, "not yet"));
    }
    send(north, "old");
    assertEquals(List.of("north 0 new", "north 0 new", "north 0 old"), sent);
  }

  @Test
  void afterAReusedKeyNoGroupGetsACommand() {
    RejectedException reused = new RejectedException(Reason.KEY_REUSED, "another command");
    send(north, "a");
    last.fail(reused);

    assertEquals(List.of(reused, reused), List.of(send(north, "a").cause(), send(south, "b").cause()));
    assertEquals(List.of("north 0 a"), sent);
  }

  @Test
  void aRouteMayReuseTheBufferOfAWaitingCommand() {
    Buffer buffer = Buffer.buffer("a");
    send(north, "first");
    commands.send(KEY, north, buffer);
    buffer.setString(0, "b");
    last.complete(OK);
    assertEquals(List.of("north 0 first", "north 1 a"), sent);
  }

  @Test
  void computedKeysKeepTheirFormAndNoCallerCanChooseThem() {
    List<String> computed = List.of(CallerKey.of("ann", "order-1", null).key(), KEY.at(1).key());
    assertEquals(List.of("scoped-17f2e68d11827a8128c3b3a4bc4c8c1488fc7a0ffda3a8314106a9a12d68da46",
      "derived-e2d570181e38b66c653d65622a51bee3570fab9a2f50d047e13ee4d2f8b7918c"), computed);
    for (String key : computed) {
      assertThrows(MalformedMessageException.class, () -> CallerKey.of(null, key, null));
      assertThrows(MalformedMessageException.class, () -> CallerKey.ofUser("bob", "bob", key, OptionalLong.empty()));
      assertThrows(IllegalArgumentException.class, () -> new ClientCommand(key, 0, 0, 0, OK));
    }
    assertEquals("scoped-17", CallerKey.of(null, "scoped-17", null).key());
  }
}
