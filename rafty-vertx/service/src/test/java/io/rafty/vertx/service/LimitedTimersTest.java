package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A timer that waits for the backlog must have the effect that it would have had on time. */
class LimitedTimersTest {

  record Shop(Map<Integer, String> orders, Map<Integer, String> tokens, Cell<Long> total) {
  }

  record Mail(String text, @JsonIgnore String secret) {
  }

  record Order(int id) implements Command<Void> {
  }

  record Invoice(int id) implements Command<Void> {
  }

  record Purge(int id) implements Command<Void> {
  }

  record Issue(int id) implements Command<Void> {
  }

  record Expire(int id) implements Command<Void> {
  }

  record Redeem(int id) implements Command<Boolean> {
  }

  record Flood() implements Command<Void> {
  }

  record Later(String text, long millis) implements Command<Void> {
  }

  record Say(String text) implements Command<Void> {
  }

  private final List<String> sent = new ArrayList<>();
  private final Replica<Shop> leader = new Replica<>(Service.create("shop", Shop.class, Mail.class).keepChanges(100)
    .consumer("mail", (mail, key) -> Future.succeededFuture(sent.add(mail.text)))
    .command(Flood.class, (shop, flood, step) -> send(step, "x".repeat(2000)))
    .command(Say.class, (shop, say, step) -> send(step, say.text))
    .command(Later.class, (shop, later, step) -> {
      step.schedule(later.text, Duration.ofMillis(later.millis), new Say(later.text));
      return null;
    })
    .command(Order.class, (shop, order, step) -> {
      shop.orders.put(order.id, "a book");
      step.schedule("invoice", Duration.ofSeconds(1), new Invoice(order.id));
      step.schedule("purge", Duration.ofHours(1), new Purge(order.id));
      return null;
    })
    .command(Invoice.class, (shop, invoice, step) ->
      shop.orders.containsKey(invoice.id) ? send(step, "invoice for " + shop.orders.get(invoice.id)) : null)
    .command(Purge.class, (shop, purge, step) -> {
      shop.orders.remove(purge.id);
      return null;
    })
    .command(Issue.class, (shop, issue, step) -> {
      shop.tokens.put(issue.id, "alice");
      step.schedule("token", Duration.ofSeconds(1), new Expire(issue.id));
      return null;
    })
    .command(Expire.class, (shop, expire, step) -> shop.tokens.remove(expire.id) == null ? null : send(step, "expired"))
    .command(Redeem.class, (shop, redeem, step) -> shop.tokens.remove(redeem.id) != null));
  private long now;
  private long consumed;

  private static Void send(Step<Mail> step, String text) {
    step.emit(new Mail(text, "hidden"));
    return null;
  }

  private void pass(long millis) {
    now += millis;
    leader.pass(millis);
    while (leader.machine.hasOwnWork(now, now)) {
      leader.commitTimer();
    }
  }

  private void consumeAll() {
    while (leader.work().consumers().get(0).next() > 0) {
      Replica.done(leader.consume("mail", ++consumed));
      leader.machine.consumed("mail", consumed);
    }
    leader.commitBackground(0);
    sent.removeIf(text -> text.startsWith("x"));
  }

  @Test
  void aLaterTimerDoesNotDeleteWhatAWaitingTimerReads() {
    leader.request(new Order(1));
    leader.request(new Flood());
    pass(1000);
    pass(3_600_000);
    consumeAll();
    pass(1000);
    consumeAll();
    assertEquals(List.of("invoice for a book"), sent);
  }

  @Test
  void aLaterTimerDoesNotOvertakeAWaitingTimer() {
    leader.request(new Later("first", 1000));
    leader.request(new Later("second", 1050));
    leader.request(new Flood());
    pass(1000);
    consumeAll();
    pass(50);
    pass(1000);
    consumeAll();
    assertEquals(List.of("first", "second"), sent);
  }

  @Test
  void aCommandThatUsesOtherCollectionsPassesAWaitingTimer() {
    leader.request(new Issue(1));
    leader.request(new Flood());
    pass(1000);
    leader.request(new Purge(1));
    assertEquals(1, leader.machine.timerStatus(now).postponed());
  }

  @Test
  void anExpiredTokenCannotBeRedeemed() {
    leader.request(new Issue(1));
    leader.request(new Flood());
    pass(3_600_000);
    CommandHandlerOutcome outcome = leader.commit(new Redeem(1));
    assertTrue(outcome.rejection().isPresent() || outcome.result().toString().equals("false"),
      "the token was accepted an hour after it expired");
  }

  @Test
  void pendingEventsAreShownOnlyToAQueryThatAsksForHiddenFields() {
    leader.request(new Say("hello"));
    assertTrue(Replica.done(leader.machine.query(now, PendingEvent.QUERY)).toString().contains("hidden"));
    assertTrue(leader.machine.query(now, Buffer.buffer(PendingEvent.QUERY.toString().strip())).failed());
  }
}
