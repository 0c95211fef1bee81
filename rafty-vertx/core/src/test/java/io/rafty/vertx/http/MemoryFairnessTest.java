package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.memory.HeapMeter;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.transport.exchange.ConnectionLoad;
import io.rafty.vertx.internal.transport.exchange.MemoryLimit;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No single user of a memory limit can take it from the others. */
class MemoryFairnessTest {

  private static final int MIB = 1 << 20;
  private static final int SMALL = 1100;
  private static final long HEAP = 256L * MIB;
  private static final long SHARE = HeapShare.ANSWERS.of(HEAP);

  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final HeapUsage heap = new HeapUsage(HEAP, HeapMeter.NONE);
  private final MemoryLimit responses = new MemoryLimit("test responses", SHARE, SHARE, Optional.of(heap));
  private final MemoryLimit bodies = new MemoryLimit("test bodies", SHARE, SHARE, Optional.empty());

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private MemoryLimit.Share connection() {
    return responses.open(context, new ConnectionLoad(new AtomicInteger(), new AtomicLong(), new AtomicLong()));
  }

  private boolean upload(int bytes) {
    MemoryLimit.Share body = bodies.open(context, false, () -> { });
    boolean admitted = body.hold(0, bytes);
    if (!admitted) {
      body.close();
    }
    return admitted;
  }

  @Test
  void aDownloadLeavesTheWholeShareToOthersAndToItsOwnConnection() {
    MemoryLimit.Share download = connection();
    assertTrue(download.add(22 * MIB));

    assertTrue(download.add(SMALL));
    assertEquals(15, IntStream.range(0, 20).filter(each -> connection().add(MIB)).count());

    download.remove(22 * MIB + SMALL);
    assertEquals(15 * MIB, responses.held());
    assertEquals(0, heap.answerBytes());
  }

  @Test
  void downloadsGetHalfOfTheRoomForAnswers() {
    heap.addState(106 * MIB);

    assertEquals(2, IntStream.range(0, 10).filter(each -> connection().add(22 * MIB)).count());
    assertTrue(connection().add(MIB));
    assertTrue(heap.newAnswer().resize(50 * MIB));
  }

  @Test
  void smallResponsesGoOnBesideAnyNumberOfDownloads() {
    for (int bytes : List.of(50 * MIB, 5 * MIB, MIB, 100_000)) {
      IntStream.range(0, 1000).forEach(each -> connection().add(bytes));
      assertFalse(connection().add(bytes));
      assertTrue(connection().add(SMALL));
    }
  }

  @Test
  void aServerThatDoesNotReadBlocksNoSmallResponse() {
    assertTrue(responses.open(context, true, () -> { }).add(60 * MIB));

    assertTrue(connection().add(SMALL));
  }

  @Test
  void aLargeUploadBlocksNeitherOtherClientsNorServers() {
    assertTrue(upload(40 * MIB));

    assertFalse(upload(40 * MIB));
    assertEquals(16, IntStream.range(0, 20).filter(each -> upload(MIB)).count());
    assertTrue(upload(SMALL));
    assertTrue(bodies.open(context, true, () -> { }).hold(0, SHARE - 1));
    assertTrue(bodies.open(context, true, () -> { }).hold(0, 1));
  }

  @Test
  void aStreamOfSmallRequestsCannotTakeTheReserve() {
    MemoryLimit.Share stream = bodies.open(context, false, () -> { });

    assertEquals(SHARE / SMALL, IntStream.range(0, 50_000).filter(each -> stream.add(SMALL)).count());
    assertTrue(upload(SMALL));
  }

  @Test
  void theFirstRejectionIsLogged() {
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger("io.rafty.vertx");
    logger.setFilter(line -> !line.getMessage().startsWith("test bodies") || !lines.add(line.getMessage()));
    try {
      IntStream.range(0, 16).forEach(each -> upload(MIB));
      assertEquals(List.of(), lines);
      IntStream.range(0, 16).forEach(each -> upload(MIB));
    } finally {
      logger.setFilter(null);
    }

    assertEquals(1, lines.size(), lines::toString);
  }
}
