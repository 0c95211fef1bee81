package io.rafty.vertx.benchmarks.contenders;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.rafty.vertx.benchmarks.load.Request;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * A member of Aeron Cluster at the fastest settings that trials on two cores have found; README.md has the reasons.
 *
 * <p>Aeron's agents poll, and expect a core each. Here the service's thread runs all agents, once the first session is
 * open. Such a member cannot take part in another election, because its agents would wait for each other.
 */
final class AeronMember implements Contender.Server {

  /**
   * With this level, the archive counts a block as recorded only after its fdatasync. Entries are committed only once
   * they are recorded.
   */
  private static final int SYNC_LEVEL_DATA = 1;

  private static final int TERM_BYTES = 4 << 20;
  private static final int WINDOW_BYTES = TERM_BYTES / 2;
  private static final int MESSAGES_PER_POLL = 4_096;
  private static final int MAX_YIELDS = 20;
  private static final int MIN_PAUSE_NANOS = 1_000;
  private static final int MAX_PAUSE_NANOS = 50_000;
  private static final String ANY_PORT = "aeron:udp?endpoint=" + Setup.HOST + ":0";

  private final Path buffers;
  private final AtomicBoolean closing;
  private final MediaDriver driver;
  private final Archive archive;
  private final ClusteredServiceContainer container;
  private final ConsensusModule consensus;
  private final AeronAgent network;
  private final AeronAgent raft;
  private final CompletableFuture<Void> parted = new CompletableFuture<>();

  /** True once the constructor has finished. The service's thread starts running before that. */
  private volatile boolean started;
  private volatile Optional<AeronClient> client = Optional.empty();
  private boolean opened;
  private boolean together;

  /**
   * Starts a member.
   *
   * @param members the ids and endpoints of all members, in Aeron's notation
   * @param buffers the folder of its media driver
   * @param closing true once any member is closing. All members share this flag, because closing a member causes an
   *     election among the others
   */
  AeronMember(int id, String members, String archiveEndpoint, Path folder, Path buffers, AtomicBoolean closing) {
    this.buffers = buffers;
    this.closing = closing;
    driver = MediaDriver.launch(new MediaDriver.Context().aeronDirectoryName(buffers.toString())
      .threadingMode(ThreadingMode.INVOKER).termBufferSparseFile(false)
      .publicationTermBufferLength(TERM_BYTES).ipcTermBufferLength(TERM_BYTES).initialWindowLength(WINDOW_BYTES)
      .socketRcvbufLength(2 * WINDOW_BYTES).socketSndbufLength(2 * WINDOW_BYTES)
      .errorHandler(Throwable::printStackTrace));
    network = new AeronAgent(driver.sharedAgentInvoker());
    archive = Archive.launch(new Archive.Context().aeronDirectoryName(buffers.toString())
      .archiveDir(folder.resolve("archive").toFile()).threadingMode(ArchiveThreadingMode.INVOKER)
      .controlChannel("aeron:udp?endpoint=" + archiveEndpoint).replicationChannel(ANY_PORT)
      .fileSyncLevel(SYNC_LEVEL_DATA).catalogFileSyncLevel(SYNC_LEVEL_DATA).errorHandler(Throwable::printStackTrace));
    container = ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
      .aeronDirectoryName(buffers.toString()).clusterDir(folder.resolve("cluster").toFile())
      .clusteredService(new AeronService(() -> opened = true, this::turn, this::part))
      .logFragmentLimit(MESSAGES_PER_POLL).idleStrategySupplier(Turns::new).errorHandler(Throwable::printStackTrace));
    consensus = ConsensusModule.launch(new ConsensusModule.Context().aeronDirectoryName(buffers.toString())
      .clusterDir(folder.resolve("cluster").toFile()).clusterMemberId(id).clusterMembers(members)
      .useAgentInvoker(true).fileSyncLevel(SYNC_LEVEL_DATA).ingressChannel("aeron:udp").isIpcIngressAllowed(true)
      .logChannel("aeron:udp?mtu=" + Configuration.MAX_UDP_PAYLOAD_LENGTH).replicationChannel(ANY_PORT)
      .ingressFragmentLimit(MESSAGES_PER_POLL).logFragmentLimit(MESSAGES_PER_POLL)
      // the client sends no keep-alives
      .sessionTimeoutNs(TimeUnit.DAYS.toNanos(1)).errorHandler(Throwable::printStackTrace));
    raft = new AeronAgent(consensus.conductorAgentInvoker());
    started = true;
  }

  /**
   * Runs the other agents from an idle strategy, which Aeron calls after each turn of the service. There is no other
   * way to share the service's thread.
   */
  private final class Turns implements IdleStrategy {

    private final IdleStrategy atWork = new BackoffIdleStrategy(0, MAX_YIELDS, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS);
    private final IdleStrategy before = new SleepingMillisIdleStrategy(1);

    @Override
    public void idle(int applied) {
      int work = applied + turn();
      (together ? atWork : before).idle(work);
    }

    @Override
    public void idle() {
      idle(0);
    }

    @Override
    public void reset() {
      atWork.reset();
    }
  }

  /**
   * Runs the client and all agents once, and returns 0 if there was nothing to do. The leader sends before it syncs, so
   * that the syncs of all three members overlap.
   */
  private int turn() {
    if (closing.get()) {
      part();
      return disk();
    }
    int answers = client.isPresent() ? client.get().poll() : 0;
    if (!together) {
      if (opened && elected()) {
        List.of(raft, network).forEach(AeronAgent::endThread);
        together = true;
      }
      return answers + disk();
    }
    if (answers > 0) {
      // yield to the caller, so that its next commands share the next sync
      YieldingIdleStrategy.INSTANCE.idle();
    }
    return answers + raft.drain() + network.drain() + disk() + raft.drain();
  }

  /** Runs the archive. It cannot move between threads, so it always runs on the service's thread. */
  private int disk() {
    return archive.invoker().invoke();
  }

  private void part() {
    if (together) {
      together = false;
      List.of(network, raft).forEach(AeronAgent::startThread);
    }
    parted.complete(null);
  }

  private boolean elected() {
    return started && consensus.context().electionStateCounter().get() == ElectionState.CLOSED.code();
  }

  @Override
  public boolean leads() {
    return elected() && consensus.context().clusterNodeRoleCounter().get() == Cluster.Role.LEADER.code();
  }

  @Override
  public Request writes(byte[] command) {
    if (client.isEmpty()) {
      client = Optional.of(new AeronClient(buffers));
    }
    return client.get().writes(command);
  }

  @Override
  public Request reads() {
    throw new UnsupportedOperationException("Aeron Cluster has no reads; a query is a command in its log");
  }

  @Override
  public void close() {
    closing.set(true);
    parted.join();
    client.ifPresent(AeronClient::close);
    raft.endThread();
    consensus.close();
    container.close();
    archive.close();
    network.endThread();
    driver.close();
  }
}
