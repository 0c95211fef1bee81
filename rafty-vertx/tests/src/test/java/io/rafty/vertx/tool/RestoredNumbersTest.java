package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.kv.KvResult;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.streams.ReadStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores and recovers a real server that has a service, a key-value store and shared data. */
@Tag("full")
class RestoredNumbersTest {

  private static final long SIXTEEN_DIGITS = 1_000_000_000_000_000L;
  private static final String LOST = "lost";

  record Shop(Map<Long, String> orders) {
  }

  record Place(String customer) implements Command<Long> {
  }

  record Tick() implements Command<Void> {
  }

  private static final Service<Shop, String> SHOP = Service.create("shop", Shop.class, String.class)
    .command(Place.class, (shop, place, step) -> {
      long id = step.newId();
      shop.orders.put(id, place.customer);
      step.emit(place.customer);
      return id;
    });

  /** One number of each kind, which were handed out for the same name. */
  private record Numbers(String name, long id, long position, long etag, long token, long revision) {
  }

  private static final List<ToLongFunction<Numbers>> KINDS =
    List.of(Numbers::id, Numbers::position, Numbers::etag, Numbers::token, Numbers::revision);

  private record Backup(Path file, List<Numbers> kept) {
  }

  @TempDir
  private Path temp;
  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = vertx.createHttpClient();
  private final List<Numbers> handedOut = new ArrayList<>();
  /** The names that the consumer has got, by idempotency key. */
  private final Map<String, String> consumed = new ConcurrentHashMap<>();
  /** The ids that a repeating timer has taken since the server has started. */
  private final List<Long> idsOfTimer = new CopyOnWriteArrayList<>();
  private final Service<Shop, Void> ticker = Service.create("ticker", Shop.class)
    .command(Tick.class, (shop, tick, step) -> {
      idsOfTimer.add(step.newId());
      step.schedule("tick", Duration.ofMillis(20), tick);
      return null;
    });
  private List<Numbers> kept = new ArrayList<>();
  private Instant now = Program.NOW;
  private int port;
  private Path folder;
  private String deployment;
  private RaftNode node;
  private RaftSharedData shared;
  private RaftMap<String, Buffer> map;

  @BeforeEach
  void startTheFirstCluster() throws IOException {
    port = FreePorts.take(1).get(0);
    folder = temp.resolve("first");
    start();
    await(ticker.on(node.machine("ticker")).request(new Tick()));
    handOut();
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private RaftOptions options() {
    return new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(port).setDataFolder(folder.toString())
      .setRequestTimeout(Waiting.HANGS);
  }

  private void start() {
    Service<Shop, String> service = SHOP.consumer("mail", (name, key) -> {
      consumed.merge(key, name, (before, again) -> before.equals(again) ? before : before + " and " + again);
      return Future.succeededFuture();
    });
    idsOfTimer.clear();
    RaftVerticle server = RaftVerticle.create(options(), service.newMachine()).machine("ticker", ticker.newMachine())
      .machine("kv", KeyValueStateMachine.create()).machine("shared", SharedStateMachine.create())
      .routes((router, own) -> router.get("/changes").handler(SHOP.on(own)::serveChanges));
    deployment = await(vertx.deployVerticle(server));
    node = server.node();
    shared = RaftSharedData.create(vertx, node.machine("shared"));
    map = await(shared.getAsyncMap("names"));
  }

  private void stop() {
    await(shared.close());
    await(vertx.undeploy(deployment));
  }

  /** Runs the tool a second later than before. */
  private Program rafty(Object... args) {
    now = now.plus(Duration.ofSeconds(1));
    return Program.at(now, args).ends(ExitCode.OK);
  }

  private Backup backUp() {
    Path file = temp.resolve(now.getEpochSecond() + ".backup");
    rafty("backup", "127.0.0.1:" + port, file, "--timeout", Waiting.HANGS + "ms");
    return new Backup(file, List.copyOf(kept));
  }

  private void restore(Backup backup, Object... options) {
    stop();
    folder = temp.resolve("restored-" + now.getEpochSecond());
    rafty(Stream.concat(Stream.of("restore", backup.file, folder, "--id", "a", "--address", "127.0.0.1:" + port),
      Stream.of(options)).toArray());
    kept = new ArrayList<>(backup.kept);
    start();
  }

  private KvResult kv(KvCommand command) {
    return KvResult.CODEC.decode(await(node.machine("kv").request(KvCommand.CODEC.encode(command))));
  }

  /** Takes a number of each kind, and checks that it is above all earlier ones. */
  private Numbers handOut() {
    String name = "name" + handedOut.size();
    long id = await(SHOP.on(node).request(new Place(name)));
    FencedLock lock = await(shared.getLock("lock"));
    lock.release();
    Promise<Long> revision = Promise.promise();
    Watch watch = await(map.watch(name, change -> revision.complete(change.revision())));
    await(map.put(name, Buffer.buffer(name)));
    Numbers numbers = new Numbers(name, id, await(SHOP.on(node).lastChange()),
      kv(KvCommand.put(name, Buffer.buffer(name), KvCommand.ABSENT)).version(), lock.token(),
      await(revision.future()));
    watch.close();
    for (ToLongFunction<Numbers> kind : KINDS) {
      assertTrue(handedOut.stream().allMatch(before -> kind.applyAsLong(before) < kind.applyAsLong(numbers))
        && kind.applyAsLong(numbers) < 1L << 53, () -> numbers + " after " + handedOut);
    }
    handedOut.add(numbers);
    kept.add(numbers);
    return numbers;
  }

  /** Checks the numbers of the kept data, and that readers resume there, and are told about all other positions. */
  private void assertReaders() {
    for (Numbers each : handedOut) {
      List<Numbers> later = kept.subList(kept.indexOf(each) + 1, kept.size());
      if (!kept.contains(each)) {
        assertEquals(List.of(LOST), events(each.position, 1));
        assertEquals(List.of(LOST), browserEvents(String.valueOf(each.position), 1));
        assertEquals(List.of(LOST), mapChanges(each.revision, 1));
      } else {
        assertEquals(each.etag, kv(KvCommand.get(each.name)).version());
        assertEquals(describe(later, Numbers::position), events(each.position, later.size()));
        assertEquals(describe(later, Numbers::position), browserEvents(String.valueOf(each.position), later.size()));
        assertEquals(describe(later, Numbers::revision), mapChanges(each.revision, later.size()));
      }
    }
    assertEquals(describe(kept, Numbers::position), events(0, kept.size()));
    until("the consumer has each event", () -> kept.stream().allMatch(each -> consumed.containsValue(each.name)));
    assertTrue(consumed.values().stream().noneMatch(name -> name.contains(" and ")), consumed::toString);
  }

  private static List<String> describe(List<Numbers> all, ToLongFunction<Numbers> kind) {
    return all.stream().map(each -> kind.applyAsLong(each) + " " + each.name).toList();
  }

  private static List<String> awaited(List<String> found, int count) {
    until(count + " changes", () -> found.size() >= count || found.contains(LOST));
    return List.copyOf(found);
  }

  private List<String> events(long after, int count) {
    List<String> found = new CopyOnWriteArrayList<>();
    ReadStream<NumberedChange<String>> stream = SHOP.on(node).changes(after);
    stream.exceptionHandler(failure -> found.add(failure instanceof ChangesLostException ? LOST : failure.toString()))
      .handler(change -> found.add(change.number() + " " + change.event()));
    List<String> all = awaited(found, count);
    stream.handler(null);
    return all;
  }

  private List<String> browserEvents(String lastEventId, int count) {
    List<String> found = new CopyOnWriteArrayList<>();
    StringBuilder text = new StringBuilder();
    Pattern event = Pattern.compile("id: ?(\\d+)-\\w+\\n(?:event: ?(lost)\\n)?data: ?\"?(\\w+)[^\\n]*\\n");
    HttpClientResponse response = await(Future.<HttpClientResponse>future(sent -> vertx.runOnContext(hop ->
      http.request(HttpMethod.GET, port, "127.0.0.1", "/changes")
        .compose(request -> request.putHeader("Last-Event-ID", lastEventId).send())
        .map(head -> head.exceptionHandler(closed -> { }).handler(chunk -> event.matcher(text.append(chunk)).results()
          .skip(found.size()).forEach(each -> found.add(each.group(2) != null ? LOST
            : each.group(1) + " " + each.group(3)))))
        .onComplete(sent))));
    List<String> all = awaited(found, count);
    response.request().connection().close();
    return all;
  }

  private List<String> mapChanges(long after, int count) {
    List<String> found = new CopyOnWriteArrayList<>();
    Watch watch = map.watchAll(after, change -> found.add(change.revision() + " " + change.key()));
    watch.ended().onFailure(failure -> found.add(failure instanceof SharedDataException known
      && known.reason() == SharedDataException.Reason.WATCHER_LAGS ? LOST : failure.toString()));
    List<String> all = awaited(found, count);
    watch.close();
    return all;
  }

  private void assertThatTheTimerHasOnlyNewIds() {
    until("the timer has run", () -> !idsOfTimer.isEmpty());
    assertTrue(idsOfTimer.get(0) > SIXTEEN_DIGITS, idsOfTimer::toString);
  }

  /** Turns the whole log into an uncommitted tail, which ends with members of which the majority is lost. */
  private static void loseTheMajority(Path survivor) throws IOException {
    Files.deleteIfExists(survivor.resolve("rafty-applied"));
    Log log = FileLog.create(FolderDisk.of(survivor), RaftOptions.DEFAULT_SEGMENT_BYTES);
    RecoveredLog found = await(log.open());
    Configuration members = Configuration.fromBuffer(found.configurations().get(0).data())
      .with(new Member("b", "127.0.0.1:1", MemberRole.VOTER)).with(new Member("c", "127.0.0.1:2", MemberRole.VOTER));
    await(log.append(found.hardState(), List.of(new LogEntry(found.lastIndex() + 1, found.hardState().term(),
      EntryType.CONFIGURATION, members.toBuffer()))));
    await(log.close());
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private void restartFromASnapshot() {
    await(await(node.snapshot()).close());
    stop();
    start();
  }

  @Test
  void restoresOfOneBackupAndOfTheRestoredClusterRepeatNoNumber() {
    Backup first = backUp();
    handOut();
    handOut();
    String oldId = kept.get(0).position + "-" + SHOP.on(node).history();

    restore(first);
    assertThatTheTimerHasOnlyNewIds();
    assertReaders();
    assertEquals(List.of(LOST), browserEvents(oldId, 1));
    Numbers raised = handOut();
    assertTrue(KINDS.stream().allMatch(kind -> kind.applyAsLong(raised) > SIXTEEN_DIGITS), raised::toString);
    handOut();
    assertReaders();

    restore(first);
    handOut();
    Backup second = backUp();
    handOut();
    assertReaders();

    restore(second);
    handOut();
    assertReaders();

    restartFromASnapshot();
    assertEquals(kept.get(kept.size() - 1).id + 1, handOut().id);
    assertReaders();
    assertEquals(consumed.size(), consumed.values().stream().distinct().count(), "an event has changed its key");
  }

  @Test
  void aRecoveryKeepsTheNumbersOfItsLogAndRepeatsNone() throws IOException {
    handOut();
    stop();
    Path survivor = temp.resolve("survivor");
    copy(folder, survivor);
    List<Numbers> ofSurvivor = List.copyOf(kept);
    start();
    handOut();
    handOut();
    stop();

    folder = survivor;
    kept = new ArrayList<>(ofSurvivor);
    loseTheMajority(survivor);
    String name = rafty("recover", survivor, "--dry-run", "--offline").out().trim();
    rafty("recover", survivor, "--survivors", name, "--accept-data-loss", "--reason", "fire", "--offline")
      .prints("New ids of services have 16 digits.*");
    start();
    assertThatTheTimerHasOnlyNewIds();
    handOut();
    assertReaders();

    stop();
    start();
    handOut();
    restartFromASnapshot();
    handOut();
    assertReaders();
  }

  @Test
  void aDatabaseOfTheOldClusterIsRefusedEvenIfItIsOnlyOneEntryAhead() {
    Backup backup = backUp();
    stop();
    folder = temp.resolve("restored");
    rafty("restore", backup.file, folder, "--id", "a", "--address", "127.0.0.1:" + port);
    assertDatabaseIsRefused(rafty("log", folder, "--json").json().getLong("lastIndex"));
  }

  @Test
  void aDatabaseThatHasAppliedADroppedWriteIsRefused() throws IOException {
    stop();
    Path file;
    try (Stream<Path> files = Files.list(folder)) {
      file = files.filter(each -> each.toString().endsWith(".log")).max(Path::compareTo).orElseThrow();
    }
    long last = rafty("log", folder, "--json").json().getLong("lastIndex");
    Log log = FileLog.create(FolderDisk.of(folder), RaftOptions.DEFAULT_SEGMENT_BYTES);
    HardState hard = await(log.open()).hardState();
    await(log.append(hard, List.of(new LogEntry(last + 1, hard.term(), EntryType.COMMAND, Buffer.buffer("flipped"))))
      .eventually(log::close));
    byte[] bytes = Files.readAllBytes(file);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("flipped")] ^= 1;
    Files.write(file, bytes);
    String survivor = rafty("recover", folder, "--offline", "--drop-damaged-write", "--dry-run").out().trim();
    rafty("recover", folder, "--offline", "--drop-damaged-write", "--survivors", survivor, "--accept-data-loss",
      "--reason", "bad memory");

    assertDatabaseIsRefused(last + 1);
  }

  private void assertDatabaseIsRefused(long lastApplied) {
    StateMachine database = new StateMachine() {

      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Future.succeededFuture(command);
      }

      @Override
      public Future<Long> lastApplied() {
        return Future.succeededFuture(lastApplied);
      }
    };
    Throwable refusal = await(vertx.deployVerticle(RaftVerticle.create(options(), database))
      .transform(end -> Future.succeededFuture(end.cause())));
    assertTrue(String.valueOf(refusal).contains("move the database aside"), () -> String.valueOf(refusal));
  }

  @Test
  void anOperatorCanKeepTheIdsSmall() {
    Backup backup = backUp();
    handOut();
    restore(backup, "--next-id", 500);
    Numbers next = handOut();
    assertEquals(500, next.id);
    assertFalse(next.position < SIXTEEN_DIGITS || next.etag < SIXTEEN_DIGITS || next.token < SIXTEEN_DIGITS);
  }
}
