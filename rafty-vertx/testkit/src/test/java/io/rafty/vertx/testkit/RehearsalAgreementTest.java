package io.rafty.vertx.testkit;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.StoredAs;
import io.rafty.vertx.spi.RaftMeasurements;
import io.rafty.vertx.testkit.Shops.Mail;
import io.rafty.vertx.testkit.Shops.Next;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each deployment is rehearsed on a backup of three real servers, and is then rolled out to those servers. */
@Tag("full")
class RehearsalAgreementTest {

  private static final int SERVERS = 3;
  private static final long BAD_ORDER = 617;
  private static final Service.EventHandler<Mail> SEND = (mail, key) -> Future.succeededFuture();

  private RealServers production;
  private Path backup;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    production = new RealServers(folder, SERVERS, () -> StateMachines.of(Shops.OLD.newMachine()));
    Shops.fill(production.nodes().get(0));
    backup = Shops.backUp(production.nodes().get(0), folder.resolve("shop.backup"));
  }

  @AfterEach
  void stop() {
    production.close();
  }

  @Test
  void theStateAndItsSizeAreThoseOfRealServers() {
    Service<Next.Shop, Mail> next = Next.service(SEND);
    for (int server = 0; server < SERVERS; server++) {
      production.upgrade(server, next.newMachine());
      production.awaitAgreement();
    }
    try (Rehearsal rehearsal = Rehearsal.create(backup, server -> next.newMachine())) {
      Next.Shop rehearsed = next.on(rehearsal.node()).read(new Next.All()).await();
      for (RaftNode node : production.nodes()) {
        until("the backfill", () -> answer(() -> next.on(node).read(new Next.Find("code2999"))) == 1);
        Next.Shop real = answer(() -> next.on(node).read(new Next.All()));
        assertEquals(List.of(real.sales(), real.notes(), real.expired().get(), real.byCustomer()),
          List.of(rehearsed.sales(), rehearsed.notes(), rehearsed.expired().get(), rehearsed.byCustomer()));
        assertEquals(answer(next.on(node)::lastChange), next.on(rehearsal.node()).lastChange().await());
        assertEquals(1, (double) rehearsal.report().bytesAfter() / stateBytes(node), 0.05);
      }
    }
  }

  /** What {@code rafty.quota.used} would be if the node had a process of its own. */
  private static long stateBytes(RaftNode node) {
    AtomicLong bytes = new AtomicLong();
    node.measure(new RaftMeasurements() {
      @Override
      public void stateSize(long nodeBytes, long processBytes, long quotaBytes) {
        bytes.set(nodeBytes);
      }
    });
    until("a measurement", () -> bytes.get() > 0);
    return bytes.get();
  }

  /**
   * A deployment that fails.
   *
   * @param kind the condition that the real servers report
   * @param expected a part of that condition, which names the field or the entry
   */
  record Failure(String name, Service<?, ?> code, String kind, String expected) {

    @Override
    public String toString() {
      return name;
    }
  }

  record RetypedShop(Map<Long, Shops.Order> orders, Set<String> notes, Cell<Long> expired) { }

  record DatedOrder(String customer, long cents, Instant placed) { }

  record DatedShop(Map<Long, DatedOrder> orders, List<String> notes, Cell<Long> expired) { }

  record StrictOrder(String customer, long cents) {
    StrictOrder {
      if (cents == BAD_ORDER) {
        throw new IllegalArgumentException("not a valid price");
      }
    }
  }

  record StrictShop(Map<Long, StrictOrder> orders, List<String> notes, Cell<Long> expired) { }

  record StrictMail(String to) {
    StrictMail {
      if (!to.contains("@")) {
        throw new IllegalArgumentException("not an address");
      }
    }
  }

  @StoredAs("Expire")
  record ExpireByName(String name) implements Command<Void> { }

  private static <S, E> Service<S, E> withTypes(Class<S> state, Class<E> events) {
    return Service.create("shop", state, events).command(Shops.Expire.class, (shop, expire, step) -> null)
      .consumer("mail", (mail, key) -> Future.succeededFuture());
  }

  private static Service<Next.Shop, Mail> next() {
    return Next.handlers().consumer("mail", SEND);
  }

  static Stream<Failure> rejectedChanges() {
    return Stream.of(
      new Failure("a changed type", withTypes(RetypedShop.class, Mail.class), "state-machine-failed",
        "RetypedShop.notes is stored as List<String>, but the code declares it as Set<String>"),
      new Failure("a field without a value for old data", withTypes(DatedShop.class, Mail.class),
        "state-machine-failed", "DatedOrder.placed"));
  }

  static Stream<Failure> failedMigrations() {
    return Stream.of(
      new Failure("a migration that throws", next().migration(2, shop -> shop.sales().keySet(), (shop, id, step) -> {
        if (id == BAD_ORDER) {
          throw new ArithmeticException();
        }
      }), "migration-failed", "at the entry 617: java.lang.ArithmeticException"),
      new Failure("a migration that is too large", next().migration(2, shop -> shop.notes(),
        (shop, note, step) -> shop.byCustomer().put(note.repeat(100_000), Set.of())),
        "migration-failed", "at the index 0: the writes for one element are too large"),
      new Failure("a backfill that duplicates a key", next().index(Next.BY_CODE).backfill(2, Next.Shop::sales,
        (shop, entry, step) -> entry.setValue(new Next.Order("", 0, Optional.of("c" + entry.getKey() % BAD_ORDER)))),
        "migration-failed", "at the entry 617: another entry has the same key in the unique index 'code'"));
  }

  static Stream<Failure> unusableData() {
    return Stream.of(
      new Failure("a duplicate in a unique index",
        next().index(Index.on("customer", Next.Shop::sales, Next.Order::customer).unique()), "index-failed",
        "the unique index 'customer' has the same key for the entries 0 and 100"),
      new Failure("an unreadable record", withTypes(StrictShop.class, Mail.class), "data-unreadable",
        "StrictShop.orders has a value that this code cannot read"),
      new Failure("an unreadable timer", Service.create("shop", Shops.Shop.class, Mail.class).consumer("mail", SEND)
        .command(ExpireByName.class, (shop, expire, step) -> null), "data-unreadable",
        "the timer 'expire 7' is kept, but cannot run"),
      new Failure("an unreadable event", withTypes(Shops.Shop.class, StrictMail.class), "data-unreadable",
        "event 1 is kept, but no consumer can get it"));
  }

  @ParameterizedTest
  @MethodSource({"rejectedChanges", "failedMigrations", "unusableData"})
  @ExpectSevere("this code does not fit the data")
  void theRehearsalFailsWithTheMessageOfTheRealServers(Failure failure) {
    StateMachineError error =
      assertThrows(StateMachineError.class, () -> Rehearsal.create(backup, server -> failure.code.newMachine()));
    // only a migration lets the rollout get beyond the first server
    for (int server = 0; server < (failure.kind.equals("migration-failed") ? SERVERS : 1); server++) {
      production.awaitAgreement();
      production.upgrade(server, failure.code.newMachine());
    }
    AtomicReference<Optional<String>> real = new AtomicReference<>();
    until("the condition " + failure.kind, () -> real.updateAndGet(before -> production.nodes().stream()
      .flatMap(node -> node.conditions().stream()).filter(each -> each.kind().equals(failure.kind))
      .map(NodeCondition::detail).findFirst()).isPresent());
    String detail = real.get().orElseThrow();
    assertTrue(detail.contains(failure.expected), detail);
    assertTrue(error.getMessage().contains(detail.substring(detail.indexOf(failure.expected))), error::getMessage);
    if (failure.name.equals("an unreadable record")) {
      assertTrue(error.getMessage().contains("at the entry 617 of StrictShop.orders"), error::getMessage);
      assertEquals("not a valid price", error.getCause().getMessage());
    }
  }
}
