package io.rafty.vertx.benchmarks;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.benchmarks.contenders.Groups;
import io.rafty.vertx.benchmarks.contenders.RaftyContender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.http.WireCodec;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Three durable servers in this process, with default options and a service of accounts. */
final class AccountCluster implements AutoCloseable {

  record Account(String owner, String address, long cents) {
  }

  record Bank(Map<Long, Account> accounts) {
  }

  record Open(long first, int count) implements Command<Void> {
  }

  record Transfer(long from, long to) implements Command<Long> {
  }

  static final int SERVERS = 3;
  private static final int ACCOUNTS_PER_OPEN = 1000;
  private static final int MAX_RETRIES = 100;
  private static final int RETRY_DELAY_MILLIS = 20;

  private final Vertx vertx = Vertx.vertx();
  private final Scratch scratch = Scratch.create();
  private final Map<String, RaftNode> nodes = new ConcurrentHashMap<>();
  private final Map<RaftNode, Context> contexts = new ConcurrentHashMap<>();
  private final Service<Bank, Void> service;
  private final RandomGenerator random = new SplittableRandom(1);
  private final int records;
  private final RaftNode leader;

  /** Starts the servers, and opens the accounts. With a round trip above 0, messages get that delay instead of HTTP. */
  AccountCluster(Service<Bank, Void> empty, int records, int roundTripMillis) throws IOException, InterruptedException {
    this.records = records;
    this.service = empty.command(Open.class, AccountCluster::open).command(Transfer.class, AccountCluster::transfer);
    Setup setup = Setup.of(SERVERS, true, true, scratch.path());
    for (int server = 0; server < SERVERS; server++) {
      RaftVerticle verticle = RaftVerticle.create(setup.options(server), service.newMachine())
        .routes((router, node) -> contexts.put(node, vertx.getOrCreateContext()));
      if (roundTripMillis > 0) {
        verticle.peers(new DelayedPeers(vertx, setup.addresses(), nodes, roundTripMillis));
      }
      RaftyContender.await(vertx.deployVerticle(verticle));
      nodes.put(setup.addresses().get(server), verticle.node());
    }
    this.leader = Groups.leader(List.copyOf(nodes.values()));
    for (long first = 0; first < records; first += ACCOUNTS_PER_OPEN) {
      Open open = new Open(first, (int) Math.min(ACCOUNTS_PER_OPEN, records - first));
      RaftyContender.await(service.on(leader).request(open));
    }
  }

  private static @Nullable Void open(Bank bank, Open open, Step<Void> step) {
    for (long id = open.first; id < open.first + open.count; id++) {
      bank.accounts.put(id, new Account("owner " + id, id + " Long Street", 0));
    }
    return null;
  }

  private static long transfer(Bank bank, Transfer transfer, Step<Void> step) {
    add(bank, transfer.from, -1);
    return add(bank, transfer.to, 1);
  }

  private static long add(Bank bank, long id, long cents) {
    Account old = Objects.requireNonNull(bank.accounts.get(id));
    bank.accounts.put(id, new Account(old.owner, old.address, old.cents + cents));
    return old.cents + cents;
  }

  /** Reads and replaces two random records. */
  Future<Long> transfer() {
    return request(new Transfer(random.nextInt(records), random.nextInt(records)), MAX_RETRIES);
  }

  /** After the large commands that open the accounts, a leader overestimates the cost of the first transfers. */
  private Future<Long> request(Transfer transfer, int retries) {
    return service.on(leader).request(transfer).recover(failure -> failure instanceof RejectedException && retries > 0
      ? vertx.timer(RETRY_DELAY_MILLIS).compose(later -> request(transfer, retries - 1))
      : Future.failedFuture(failure));
  }

  /** The most CPU time, in milliseconds, that the leader's event loop uses in one piece while it takes a snapshot. */
  double longestTurnInSnapshot() {
    long[] last = {-1};
    AtomicLong longest = new AtomicLong();
    long timer = RaftyContender.await(Future.<Long>future(started -> Objects.requireNonNull(contexts.get(leader))
      .runOnContext(now -> started.complete(vertx.setPeriodic(1, tick -> {
        long used = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        longest.accumulateAndGet(last[0] < 0 ? 0 : used - last[0], Math::max);
        last[0] = used;
      })))));
    RaftyContender.await(transfer().compose(changed -> snapshot()));
    vertx.cancelTimer(timer);
    return longest.get() / 1e6;
  }

  /** Takes a snapshot on the leader. */
  Future<Void> snapshot() {
    return leader.snapshot().compose(SnapshotStore.Reader::close);
  }

  @Override
  public void close() throws IOException {
    RaftyContender.await(vertx.close());
    scratch.close();
  }

  private record DelayedPeers(Vertx vertx, List<String> servers, Map<String, RaftNode> nodes, int millis)
    implements PeersProvider {

    @Override
    public Future<List<String>> addresses() {
      return Future.succeededFuture(servers);
    }

    @Override
    public Peer connect(String address) {
      return WireCodec.peer(request -> vertx.timer(millis).compose(arrived ->
        WireCodec.handler(Objects.requireNonNull(nodes.get(address), "not started").endpoint()).apply(request)));
    }
  }
}
