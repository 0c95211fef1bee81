package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.StateMachines;
import io.rafty.vertx.sim.Journal;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Which form of a key a server chooses from its own table, and what that form does later in the log. */
class KeyScopesTest {

  private static final long TIMEOUT = 1_000;
  private static final SessionId UNSCOPED = SessionId.ofKey("k");
  private static final SessionId SCOPED = SessionId.ofKey("ann/k");

  private final Journal journal = new Journal();
  private final SessionMachine machine = SessionMachine.of(StateMachines.of(journal));
  private final KeyScopes scopes = machine.commandCheck().keyScopes();
  private final Envelope.Writer writer = new Envelope.Writer();
  private long index = 10;

  private Answer.Kind apply(Envelope command, long time) {
    return Answer.read(machine.apply(++index, command.stamp(time).toBuffer()).result()).kind();
  }

  private Envelope keyed(SessionId key) {
    return writer.keyed(key, index, TIMEOUT, Buffer.buffer("pay"));
  }

  private Envelope ofUser(String command) {
    return scopes.envelope(writer, new KeyScopes.Forms(SCOPED, SCOPED, UNSCOPED), index, TIMEOUT,
      Buffer.buffer(command));
  }

  private void announce() {
    index++;
    scopes.onEntryWithoutCommand(index, KeyScopes.announcement(Buffer.buffer(), index).toJsonObject());
  }

  @Test
  void anEarlierKeyStaysUnscopedEvenAfterItWasMisused() {
    apply(keyed(UNSCOPED), 10);
    announce();

    assertEquals(Answer.Kind.REUSED, apply(ofUser("other"), 20));
    assertEquals(Answer.Kind.RESULT, apply(ofUser("pay"), 30));
    assertEquals(List.of("pay"), journal.commands());
  }

  @Test
  void anEarlierKeyThatExpiresOnTheWayIsNotUsedAgain() {
    apply(keyed(UNSCOPED), 10);
    announce();

    assertEquals(Answer.Kind.EXPIRED, apply(ofUser("pay"), 2 * TIMEOUT));
    assertEquals(SCOPED, ofUser("pay").session());
    assertEquals(List.of("pay"), journal.commands());
  }

  @Test
  void aLaterKeyOfAnAnonymousCallerDoesNotHideTheUsersKey() {
    announce();
    apply(ofUser("pay"), 10);
    apply(keyed(UNSCOPED), 20);
    assertEquals(SCOPED, ofUser("pay").session());

    apply(writer.plain(Buffer.buffer("expires both keys")), 2 * TIMEOUT);
    apply(keyed(UNSCOPED), 2 * TIMEOUT);
    assertEquals(SCOPED, ofUser("pay").session());
  }

  @Test
  void anEarlierKeyStaysUnscopedWhenOnlyItsDigestIsLeft() {
    machine.limitedTo(new SessionTable.Limits(1, 10, 100));
    apply(keyed(UNSCOPED), 10);
    announce();
    apply(KeyDigests.turnOn(), 10);
    apply(keyed(SessionId.ofKey("other")), 10);

    assertEquals(Answer.Kind.FORGOTTEN, apply(ofUser("pay"), 20));
    assertEquals(Answer.Kind.EXPIRED, apply(ofUser("pay"), 2 * TIMEOUT));
    assertEquals(2, journal.commands().size());
  }

  @Test
  void theDigestOfAScopedKeyWinsOverAnAnonymousKey() {
    machine.limitedTo(new SessionTable.Limits(1, 10, 100));
    announce();
    apply(KeyDigests.turnOn(), 10);
    apply(ofUser("pay"), 10);
    apply(keyed(UNSCOPED), 20);

    assertEquals(SCOPED, ofUser("pay").session());
  }

  @Test
  void aServerThatHasJoinedDoesNotFoundTheClusterWhenItLeads() {
    scopes.onEntryWithoutCommand(index, KeyScopes.opening(Buffer.buffer(), 0).toJsonObject());

    assertEquals(OptionalLong.empty(), scopes.from());
  }
}
