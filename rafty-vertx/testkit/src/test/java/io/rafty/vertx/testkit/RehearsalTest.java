package io.rafty.vertx.testkit;

import static io.rafty.vertx.testkit.Shops.CUSTOMERS;
import static io.rafty.vertx.testkit.Shops.ORDERS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Removed;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.testkit.RehearsalReport.Entries;
import io.rafty.vertx.testkit.Shops.Mail;
import io.rafty.vertx.testkit.Shops.Next;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a rehearsal reports, holds back and rejects. {@link RehearsalAgreementTest} compares it with real servers. */
class RehearsalTest {

  @TempDir
  private static Path folder;
  private static Path backup;

  private final List<Mail> sent = new CopyOnWriteArrayList<>();
  private final Service<Next.Shop, Mail> next = Next.service((mail, key) -> Future.succeededFuture(sent.add(mail)));

  @BeforeAll
  static void takeBackup() throws IOException {
    try (RealServers production = new RealServers(folder, 1, () -> StateMachines.of(Shops.OLD.newMachine()))) {
      Shops.fill(production.nodes().get(0));
      backup = Shops.backUp(production.nodes().get(0), folder.resolve("shop.backup"));
    }
  }

  private static Rehearsal rehearse(Service<?, ?> service) {
    return Rehearsal.create(backup, server -> service.newMachine());
  }

  private static void assertContains(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), () -> "'" + part + "' is missing in: " + text);
    }
  }

  private static List<String> kinds(RehearsalReport report) {
    return report.conditions().stream().map(NodeCondition::kind).toList();
  }

  @Test
  void theReportHasTheVersionsEntriesMigrationsAndEvents() {
    try (Rehearsal rehearsal = rehearse(next)) {
      RehearsalReport report = rehearsal.report();
      RehearsalReport.Machine shop = report.machine();
      assertEquals(List.of(0, 2), List.of(shop.versionBefore(), shop.versionAfter()));
      assertEquals(Map.of("sales", new Entries(ORDERS, ORDERS), "notes", new Entries(1, 1),
        "byCustomer", new Entries(0, CUSTOMERS)), shop.collections());
      assertEquals(List.of(List.of(1, "customers", false, (long) ORDERS, List.of("byCustomer", "sales")),
          List.of(2, "", true, (long) ORDERS, List.of())),
        shop.migrations().stream()
          .map(each -> List.of(each.version(), each.name(), each.isBackfill(), each.visited(), each.locked()))
          .toList());
      assertEquals(ORDERS, shop.events());
      assertTrue(report.bytesBefore() > 0 && report.bytesAfter() > 2 * report.bytesBefore(), report::toString);
      assertTrue(report.quotaUsed().isEmpty());
      assertEquals(List.of(), report.conditions());
      assertFalse(report.toString().contains("rafty snapshot"), report::toString);
      assertContains(report.toString().replaceAll(" +", " "), "version 0 2", "byCustomer 0 100", "sales 3,000 3,000",
        "migration 1 'customers': visited 3,000 in", "locked byCustomer, sales for", "events emitted: 3,000");
      assertEquals(1, next.on(rehearsal.node()).read(new Next.Find("code2999")).await());
    }
  }

  @Test
  void noConsumerIsCalledTheBackupIsUnchangedAndTheCopyIsDeleted() throws IOException {
    byte[] original = Files.readAllBytes(backup);
    AtomicReference<Path> temporary = new AtomicReference<>();
    try (Rehearsal rehearsal = Rehearsal.create(backup, server -> {
      temporary.set(server.folder().getParent());
      return next.keepChanges(1000).newMachine();
    })) {
      rehearsal.advance(Duration.ofMinutes(1));
      assertEquals(ORDERS, rehearsal.report().machine().events(), "more events than the backlog can hold");
      assertTrue(Files.exists(temporary.get()));
    }
    assertEquals(List.of(), sent);
    assertArrayEquals(original, Files.readAllBytes(backup));
    assertFalse(Files.exists(temporary.get()));
  }

  @Test
  void timersWaitUntilTheTestAdvancesTheTime() {
    Service<Next.Shop, Mail> scheduling = Next.handlers().consumer("mail", (mail, key) -> Future.succeededFuture())
      .migration(2, shop -> shop.notes(),
        (shop, note, step) -> step.schedule("at once", Duration.ZERO, new Shops.Expire(1)));
    try (Rehearsal rehearsal = rehearse(scheduling)) {
      ServiceNode<Mail> shop = scheduling.on(rehearsal.node());
      shop.request(new Shops.Remind(2, Duration.ZERO)).await();
      shop.request(new Shops.Remind(3, Duration.ofDays(30))).await();
      assertEquals(0, shop.read(new Next.Expired()).await());
      rehearsal.advance(Shops.EXPIRY.minusMinutes(5));
      assertEquals(2, shop.read(new Next.Expired()).await());
      rehearsal.advance(Duration.ofMinutes(10));
      assertEquals(3, shop.read(new Next.Expired()).await(), "the timer in the backup");
      rehearsal.advance(Duration.ofDays(30));
      assertEquals(4, shop.read(new Next.Expired()).await());
    }
  }

  @Test
  void theQuotaFollowsTheHeapOfTheRealServers() {
    try (Rehearsal rehearsal = Rehearsal.create(backup, new TestOptions().setHeapBytes(256L << 20),
      server -> next.newMachine())) {
      RehearsalReport report = rehearsal.report();
      assertEquals(112L << 20, report.quotaBytes().orElseThrow());
      assertEquals(report.bytesAfter() / (double) (112L << 20), report.quotaUsed().orElseThrow());
      assertContains(report.toString(), "That is 1% of the quota of 112.0 MiB");
    }
    assertThrows(IllegalArgumentException.class, () -> new TestOptions().setHeapBytes(2048));
  }

  private static TestOptions quotaOf(long bytes) {
    return new TestOptions().setRaftOptions(new RaftOptions().setMaxStateBytes(bytes));
  }

  private Rehearsal withQuota(long bytes) {
    return Rehearsal.create(backup, quotaOf(bytes), server -> next.newMachine());
  }

  @Test
  @Tag("full")
  void aNearlyFullQuotaIsReportedAndAFullQuotaEndsTheRehearsal() {
    long needed;
    try (Rehearsal unlimited = rehearse(next)) {
      needed = unlimited.report().bytesAfter();
    }
    try (Rehearsal tight = withQuota(needed + needed / 10)) {
      assertEquals(List.of("quota-nearly-full"), kinds(tight.report()));
      assertContains(tight.report().toString(), "NEEDS ATTENTION: quota-nearly-full");
    }
    assertContains(assertThrows(StateMachineError.class, () -> withQuota(needed * 3 / 4)).getMessage(),
      "would never end", "the backfill to version 2 is waiting", "quota-full", "rehearse with a larger heap");
    // at this quota, indexes are built only if their first slice suffices, which depends on the machine's speed
    Service<Next.Shop, Mail> withoutIndexes = Next.handlers().consumer("mail", (mail, key) -> Future.succeededFuture())
      .migration(1, shop -> shop.sales().entrySet(), Next::addToCustomer);
    assertContains(assertThrows(StateMachineError.class,
        () -> Rehearsal.create(backup, quotaOf(needed / 10), server -> withoutIndexes.newMachine())).getMessage(),
      "migration-failed", "has reached its quota", "rehearse with a larger heap");
  }

  @Test
  void aQuotaThatIsNearlyFullOnlyBeforeTheMigrationIsReported() {
    Service<Next.Shop, Mail> purging = Next.handlers().consumer("mail", (mail, key) -> Future.succeededFuture())
      .index(Next.BY_CENTS).migration(2, shop -> shop.sales().keySet(), (shop, id, step) -> shop.sales().remove(id));
    long peak;
    try (Rehearsal unlimited = rehearse(purging)) {
      peak = unlimited.report().peakBytes();
      assertTrue(peak > 10 * unlimited.report().bytesAfter(), unlimited.report()::toString);
    }
    try (Rehearsal tight = Rehearsal.create(backup, quotaOf(peak + peak / 10), server -> purging.newMachine())) {
      assertEquals(List.of("quota-nearly-full"), kinds(tight.report()));
      assertContains(tight.report().toString(), "Before the migrations, the size with indexes is", "That is 91%");
    }
  }

  @Test
  void theLocksOfAMigrationLastThroughAnEarlierBackfill() {
    try (Rehearsal rehearsal = rehearse(Next.handlers().consumer("mail", (mail, key) -> Future.succeededFuture())
      .backfill(2, Next.Shop::sales, Next::addCode).migration(3, shop -> shop.notes(), (shop, note, step) -> { }))) {
      List<RehearsalReport.Migration> runs = rehearsal.report().machine().migrations();
      assertEquals(List.of(Duration.ZERO, runs.get(0).duration().plus(runs.get(1).duration())),
        runs.stream().map(RehearsalReport.Migration::lockedFor).toList());
    }
  }

  @Test
  void aBackfillThatWaitsForARemovedConsumerEndsTheRehearsal() {
    Service<Next.Shop, Mail> withoutConsumer = Next.handlers().keepChanges(1000)
      .backfill(2, Next.Shop::sales, Next::addCode);
    assertContains(assertThrows(StateMachineError.class, () -> rehearse(withoutConsumer)).getMessage(),
      "would never end", "the consumer 'mail', which this version lacks");
  }

  private Service<Next.Shop, Mail> emitting(int length) {
    return Next.handlers().consumer("mail", (mail, key) -> Future.succeededFuture())
      .migration(2, shop -> shop.sales().keySet(), (shop, id, step) -> step.emit(new Mail("x".repeat(length))));
  }

  @Test
  void theEventsOfAMigrationStayUnhandledUntilItsLocksEnd() {
    try (Rehearsal rehearsal = rehearse(emitting(1))) {
      assertEquals(ORDERS + 1, rehearsal.report().machine().unhandledEvents(), "with the event in the backup");
      assertContains(rehearsal.report().toString(), "unhandled until the locks end: 3,001");
    }
    assertContains(assertThrows(StateMachineError.class, () -> Rehearsal.create(backup, quotaOf(1 << 20),
        server -> emitting(1000).keepChanges(1000).newMachine())).getMessage(),
      "migration-failed", "events unhandled", "emit them in a backfill");
  }

  @Test
  @Tag("full")
  void unhandledEventsCountTowardTheHeapOfTheRealServers() {
    assertContains(assertThrows(StateMachineError.class, () -> Rehearsal.create(backup,
        new TestOptions().setHeapBytes(128L << 20), server -> emitting(20_000).newMachine())).getMessage(),
      "migration-failed", "events unhandled");
  }

  @Removed("customer")
  record Anonymous(long cents) { }

  @Removed("notes")
  record WithoutCustomers(Map<Long, Anonymous> orders, Cell<Long> expired) { }

  @Removed("orders")
  record WithoutOrders(List<String> notes, Cell<Long> expired) { }

  private static <S> Service<S, Mail> removing(Class<S> state) {
    return Service.create("shop", state, Mail.class).version(1)
      .command(Shops.Expire.class, (shop, expire, step) -> null)
      .consumer("mail", (mail, key) -> Future.succeededFuture());
  }

  @Test
  void removedFieldsAndCollectionsAreListedWithTheirValuesAndAskForASnapshot() {
    try (Rehearsal rehearsal = rehearse(removing(WithoutCustomers.class))) {
      RehearsalReport report = rehearsal.report();
      assertEquals(Map.of("Anonymous.customer", (long) ORDERS, "WithoutCustomers.notes", 1L),
        report.machine().dropped());
      assertContains(report.toString(), "removed Anonymous.customer, values dropped: 3,000", "Run 'rafty snapshot'");
      assertEquals(List.of(), report.conditions());
    }
    try (Rehearsal rehearsal = rehearse(removing(WithoutOrders.class))) {
      assertEquals(Map.of("WithoutOrders.orders", (long) ORDERS), rehearsal.report().machine().dropped());
    }
  }

  @Test
  void aBackupThatIsTooOldForTheCodeIsRejected() {
    assertContains(failureOf(backup, removing(WithoutOrders.class).requiresVersion(1).newMachine()),
      "Run an earlier release first");
    assertContains(failureOf(backup, removing(WithoutOrders.class).version(2).newMachine()),
      "Add .requiresVersion(1)");
  }

  record UnversionedOrder(String customer, long cents, Optional<String> code) { }

  record UnversionedShop(Map<Long, UnversionedOrder> orders, List<String> notes, Cell<Long> expired) { }

  @Test
  void aForgottenSinceIsReportedAlthoughASingleServerGoesOn() {
    try (Rehearsal rehearsal = rehearse(Service.create("shop", UnversionedShop.class, Mail.class)
      .command(Shops.Expire.class, (shop, expire, step) -> null)
      .consumer("mail", (mail, key) -> Future.succeededFuture()))) {
      assertEquals(List.of("schema-changed"), kinds(rehearsal.report()));
      assertContains(rehearsal.report().toString(), "UnversionedOrder.code is new, but has no @Since");
    }
  }

  @Test
  @Tag("full")
  void anEndlessLoopInAMigrationIsStoppedAsOnARealServer() {
    Service<Next.Shop, Mail> endless = Next.handlers().statementLimit(Duration.ofMillis(200))
      .migration(2, shop -> shop.notes(), (shop, note, step) -> {
        while (!shop.sales().isEmpty()) {
          assertNotNull(note);
        }
      });
    assertContains(assertThrows(StateMachineError.class, () -> rehearse(endless)).getMessage(),
      "migration-failed", "at the index 0: it was stopped after 200 ms");
  }

  record Counts(Map<String, Long> counts) { }

  record Count(String name) implements Command<Long> { }

  record Read(String name) implements Query<Long> { }

  static final Service<Counts, Void> COUNTS = Service.create("counts", Counts.class)
    .command(Count.class, (state, count, step) -> state.counts.merge(count.name, 1L, Long::sum))
    .query(Read.class, (state, read, now) -> state.counts.get(read.name));

  @Test
  @Tag("full")
  void aBackupMayHaveSeveralStateMachines(@TempDir Path own) throws IOException {
    Path several = own.resolve("several.backup");
    try (RealServers production = new RealServers(own, 1, () -> StateMachines.of(KeyValueStateMachine.create())
      .with("counts", COUNTS.newMachine()).with("shop", Shops.OLD.newMachine()))) {
      RaftNode node = production.nodes().get(0);
      Waiting.answer(() -> COUNTS.on(node.machine("counts")).request("first", new Count("visits")));
      Waiting.answer(() -> Shops.OLD.on(node.machine("shop")).request(new Shops.Fill(0, 10)));
      Shops.backUp(node, several);
    }
    try (Rehearsal rehearsal = Rehearsal.createWithMachines(several, new TestOptions(),
      server -> StateMachines.of(KeyValueStateMachine.create()).with("added", COUNTS.version(1).newMachine())
        .with("counts", COUNTS.newMachine()).with("shop", next.newMachine()))) {
      assertEquals(new Entries(0, 10), rehearsal.report().machine("shop").collections().get("byCustomer"));
      assertEquals(1, rehearsal.report().machine("added").versionAfter());
      assertEquals(1, COUNTS.on(rehearsal.node().machine("counts")).read(new Read("visits")).await());
      assertThrows(IllegalArgumentException.class, () -> COUNTS.on(rehearsal.node()));
      assertEquals(next.on(rehearsal.node().machine("shop")).lastChange().await(),
        next.on(rehearsal.node()).lastChange().await());
      assertThrows(IllegalArgumentException.class, () -> rehearsal.report().machine("missing"));
    }
    assertContains(failureOf(several, KeyValueStateMachine.create()), "no state machine 'counts'");
  }

  @Test
  @Tag("full")
  void aKeyValueStoreCountsTowardTheQuota(@TempDir Path own) throws IOException {
    Path store = own.resolve("store.backup");
    try (RealServers production = new RealServers(own, 1, () -> StateMachines.of(KeyValueStateMachine.create()))) {
      Buffer put = KvCommand.CODEC.encode(KvCommand.put("key", Buffer.buffer(new byte[90_000]), KvCommand.ANY));
      Waiting.answer(() -> production.nodes().get(0).request(put));
      Shops.backUp(production.nodes().get(0), store);
    }
    try (Rehearsal rehearsal = Rehearsal.create(store, quotaOf(100_000), server -> KeyValueStateMachine.create())) {
      assertEquals(List.of("quota-nearly-full"), kinds(rehearsal.report()));
    }
  }

  private static String failureOf(Path file, StateMachine machine) {
    return assertThrows(StateMachineError.class, () -> Rehearsal.create(file, server -> machine)).getMessage();
  }

  @Test
  void theBackupOfAnotherServiceIsRejected() {
    assertContains(failureOf(backup, COUNTS.newMachine()), "the backup of another service", "Counts.orders");
    assertContains(failureOf(backup, KeyValueStateMachine.create()), "the backup of another service");
  }

  private String rejectionOf(Path file) {
    return assertThrows(IllegalArgumentException.class, () -> Rehearsal.create(file, server -> next.newMachine()))
      .getMessage();
  }

  @Test
  void anythingButAnIntactBackupIsRejected(@TempDir Path own) throws IOException {
    byte[] bytes = Files.readAllBytes(backup);
    for (int length : List.of(0, 5, 40, bytes.length / 2, bytes.length - 1)) {
      assertContains(rejectionOf(Files.write(own.resolve("cut"), Arrays.copyOf(bytes, length))), "cut is damaged");
    }
    bytes[bytes.length / 2] ^= 1;
    assertContains(rejectionOf(Files.write(own.resolve("flipped"), bytes)), "flipped is damaged");
    assertContains(rejectionOf(Files.writeString(own.resolve("text"), "some other file")), "text is not a backup");
    assertContains(rejectionOf(own.resolve("missing")), "there is no file");
    assertContains(rejectionOf(folder.resolve("r0")), "is a folder", "data folder", "the file of one group");
  }
}
