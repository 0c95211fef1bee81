package io.rafty.vertx.internal.node.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.NodeBench;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class TimeLimitedPeerTest implements PeersProvider {

  private static final String ADDRESS = "b:1";
  private static final Configuration MEMBERS =
    new Configuration("c", List.of(new Member("b", ADDRESS, MemberRole.VOTER)));
  private static final AppendEntriesResponse STORED = new AppendEntriesResponse(1, true, 0, 0, 0);
  private static final AppendEntries HEARTBEAT = append(List.of());
  private static final AppendEntries ENTRIES = append(List.of(new LogEntry(1, 1, EntryType.NO_OP, Buffer.buffer())));

  private final List<String> lines = new ArrayList<>();
  private final List<String> details = new ArrayList<>(List.of(""));
  private final PassingTime time = new PassingTime() {
    @Override
    public void log(Level level, String line, Optional<Throwable> cause) {
      lines.add(line + cause.map(Throwable::toString).orElse(""));
    }
  };
  private final RaftOptions options = new RaftOptions().setRequestTimeout(60_000);
  private final List<String> reasons = new ArrayList<>();
  private final PeerCache cache = new PeerCache(NodeBench.context(time, options), this,
    (kind, address, detail) -> (kind == HealthConditionKind.PEER_FAILING ? details : reasons).add(detail));
  private Function<Object, Future<?>> respond;
  private int connected;
  private int closed;

  private static AppendEntries append(List<LogEntry> entries) {
    return new AppendEntries("c", new ServerId("b", 1), 1, new ServerId("a", 1), 0, 0, entries, 0);
  }

  @Override
  public Future<List<String>> addresses() {
    return Future.succeededFuture(List.of());
  }

  @Override
  public Peer connect(String address) {
    connected++;
    return (Peer) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Peer.class},
      (proxy, method, arguments) -> {
        closed += method.getName().equals("close") ? 1 : 0;
        return arguments == null || method.getReturnType() == void.class ? Future.succeededFuture()
          : respond.apply(arguments[0]);
      });
  }

  private Peer peer() {
    return cache.at(ADDRESS, time.now());
  }

  /** Lets time pass, and sends these messages once in each second. */
  private void run(int seconds, AppendEntries... messages) {
    for (int second = 0; second < seconds; second++) {
      List.of(messages).forEach(message -> peer().appendEntries(message));
      time.pass(1000);
      cache.tick(time.now(), MEMBERS, options);
    }
  }

  private <T> Future<T> after(long millis, T result) {
    return Future.future(late -> time.schedule(millis, () -> late.complete(result)));
  }

  private String condition() {
    return details.get(details.size() - 1);
  }

  @Test
  void aSilentPeerIsReplacedAgainAndAgainButLoggedOnce() {
    respond = request -> Promise.promise().future();
    run(10, HEARTBEAT);
    assertEquals(0, closed);
    run(23, HEARTBEAT);
    assertEquals(3, closed);
    assertEquals(List.of("", ""), reasons, "a new peer does not inherit the reason of onFailing");
    assertTrue(condition().contains("Peer.appendEntries() fails for b:1") && condition().contains("no response"));
    assertEquals(1, lines.size(), lines::toString);
    respond = request -> Future.succeededFuture(STORED);
    run(60, HEARTBEAT);
    assertEquals(List.of(4, 3, ""), List.of(connected, closed, condition()));
  }

  @Test
  void aPeerWhosePoolIsFullOfSilentRequestsIsReplaced() {
    respond = request -> Promise.promise().future();
    run(1, HEARTBEAT);
    respond = request -> Future.failedFuture("the pool is full");
    run(10, HEARTBEAT);
    assertEquals(1, closed);
  }

  @Test
  void theTimeoutGrowsUntilALargeMessageArrivesOnASlowLink() {
    respond = request -> after(35_000, STORED);
    for (int attempt = 0; attempt < 5; attempt++) {
      run(1, ENTRIES);
      run(40);
    }
    assertEquals(2, closed, "after 10 and 20 seconds, but not after 40");
    respond = request -> Promise.promise().future();
    run(11, HEARTBEAT);
    assertEquals(3, closed, "heartbeats alone keep the short timeout");
  }

  @Test
  void aCommandMayTakeTheRequestTimeout() {
    respond = request -> after(options.getRequestTimeout(), CommandResponse.result(Buffer.buffer()));
    peer().command(new CommandRequest("c", CommandRequest.Kind.COMMAND, Buffer.buffer(), 0));
    run(100);
    assertEquals(List.of(0, ""), List.of(closed, condition()));
  }

  @Test
  void failingEntriesAreReportedAlthoughHeartbeatsWork() {
    respond = request -> request == ENTRIES ? Future.failedFuture(new IOException("413 at " + time.now()))
      : Future.succeededFuture(STORED);
    run(25, ENTRIES, HEARTBEAT);
    assertEquals("Peer.appendEntries() with entries fails for b:1: java.io.IOException: 413 at 21000", condition());
    assertEquals(1, lines.size(), lines::toString);
    run(11, HEARTBEAT);
    assertEquals("", condition(), "a method that is no longer called no longer fails");
  }

  @Test
  void nullIsAFailureThatNamesTheMethod() {
    respond = request -> null;
    assertEquals("Peer.appendEntries() has returned null instead of a Future",
      peer().appendEntries(HEARTBEAT).cause().getMessage());
    respond = request -> Future.succeededFuture();
    assertEquals("Peer.appendEntries() has completed with null", peer().appendEntries(HEARTBEAT).cause().getMessage());
  }

  @Test
  void rejectionsAndShortOutagesAreNotReported() {
    respond = request -> Future.failedFuture("connection refused");
    run(1, HEARTBEAT, HEARTBEAT);
    respond = request -> Future.failedFuture(new RejectedException(RejectedException.Reason.STOPPED, "stopped"));
    run(30, HEARTBEAT);
    assertEquals(List.of(0, List.of(""), List.of()), List.of(closed, details, lines));
  }
}
