package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.rafty.vertx.RejectedException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.Counter;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A server without a leader cannot know whether its copy is current, so none of its reads may succeed. */
class LinearizableReadsTest {

  private final Solo solo = new Solo();
  private final RaftSharedData data = solo.sharedData();

  @Test
  void noReadIsAnsweredFromTheLocalCopyAlone() {
    Throwable noLeader = new RejectedException(RejectedException.Reason.NO_LEADER, "no leader");
    Map<String, Supplier<Future<?>>> reads = reads();
    reads.values().forEach(read -> solo.ended(read.get()).await());

    solo.outage = Optional.of(noLeader);

    assertAll(reads.entrySet().stream()
      .map(read -> () -> assertSame(noLeader, solo.ended(read.getValue().get()).cause(), read.getKey())));
  }

  private Map<String, Supplier<Future<?>>> reads() {
    RaftMap<String, Buffer> map = solo.ended(data.getAsyncMap("map")).await();
    Counter counter = solo.ended(data.getCounter("counter")).await();
    return Map.ofEntries(
      Map.entry("lockStatus", () -> data.lockStatus("lock")),
      Map.entry("semaphoreStatus", () -> data.semaphoreStatus("semaphore")),
      Map.entry("JobControl.status", () -> data.job("job").status()),
      Map.entry("Election.leader", () -> data.election("election").leader()),
      Map.entry("ServiceRegistry.lookup", () -> data.services().lookup("service")),
      Map.entry("Counter.get", counter::get),
      Map.entry("RaftMap.get", () -> map.get("key")),
      Map.entry("RaftMap.size", map::size),
      Map.entry("RaftMap.keys", map::keys),
      Map.entry("RaftMap.values", map::values),
      Map.entry("RaftMap.entries", map::entries),
      Map.entry("RaftMap.state", map::state),
      Map.entry("RaftMap.state with a prefix", () -> map.state("prefix")),
      Map.entry("RaftMap.scan", () -> map.scan(page -> Future.succeededFuture())),
      Map.entry("RaftMap.scanKeys", () -> map.scanKeys(page -> Future.succeededFuture())));
  }
}
