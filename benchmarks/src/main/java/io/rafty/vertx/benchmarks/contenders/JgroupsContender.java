package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Request;
import java.io.DataInput;
import java.io.DataOutput;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.InMemoryLog;
import org.jgroups.protocols.raft.NO_DUPES;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.REDIRECT;
import org.jgroups.protocols.raft.Role;
import org.jgroups.raft.Options;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

/**
 * jgroups-raft over the TCP stack of {@code tcp.xml}, with the protocols of {@code raft.xml} on top, at the fastest
 * settings that trials have found; the manual has the reasons. Flow control and fragmentation are left to TCP. The
 * log is {@link FileBasedLog} with synced writes, or its log in memory, with a snapshot as often as ours by default.
 *
 * <p>A frozen server is found by FD_ALL3 alone, after 40 s in {@code tcp.xml}. With a shorter election timeout
 * everything that waits is shortened: FD_ALL3 with heartbeats four times as often, the check of a suspicion, the
 * collection of votes, and the search for members that were lost, without which a server that was suspected once is
 * missing for 10 to 30 s.
 */
final class JgroupsContender implements Contender {

  private static final long UNBOUNDED = 1L << 40;
  private static final int MERGE_MILLIS = 1_000;
  private static final int MERGE_WITHIN = 3;
  private static final int DEFAULT_TIMEOUT = 40_000;
  private static final int DEFAULT_INTERVAL = 5_000;
  private static final int INTERVALS = 4;
  private static final int STREAM_BUFFER = 1 << 17;

  /** Entries. With the default of 1,024, outstanding commands are read back from the file to be applied. */
  private static final int LOG_CACHE = 16_384;

  @Override
  public Server start(int number, Setup setup) throws Exception {
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    List<InetSocketAddress> hosts = setup.ports().stream().map(port -> new InetSocketAddress(loopback, port)).toList();
    TCP tcp = new TCP();
    tcp.tcpNodelay(true);
    // RAFT has its own queue and its own batches, so further threads on the way only add wake-ups
    tcp.setBundlerType("no-bundler").setMessageProcessingPolicy("direct");
    tcp.setBufferedInputStreamSize(STREAM_BUFFER).setBufferedOutputStreamSize(STREAM_BUFFER);
    tcp.setBindAddress(loopback).setBindPort(setup.ports().get(number)).setPortRange(0);
    TCPPING ping = new TCPPING();
    ping.setInitialHosts(hosts);
    int tuned = setup.electionTimeout();
    FD_ALL3 heartbeats = new FD_ALL3();
    heartbeats.setTimeout(tuned > 0 ? 2L * tuned : DEFAULT_TIMEOUT)
      .setInterval(tuned > 0 ? tuned / INTERVALS : DEFAULT_INTERVAL);
    VERIFY_SUSPECT2 verify = new VERIFY_SUSPECT2();
    MERGE3 merge = new MERGE3().setMinInterval(10_000).setMaxInterval(30_000);
    ELECTION election = new ELECTION();
    GMS members = new GMS();
    if (tuned > 0) {
      verify.setTimeout(tuned);
      election.voteTimeout(2L * tuned);
      members.setViewAckCollectionTimeout(2L * tuned);
      merge.setMinInterval(MERGE_MILLIS).setMaxInterval(MERGE_WITHIN * MERGE_MILLIS);
    }
    NAKACK2 multicast = new NAKACK2();
    multicast.useMcastXmit(false);
    RAFT raft = new RAFT().members(IntStream.range(0, setup.nodes()).mapToObj(Setup::id).toList())
      .raftId(Setup.id(number)).maxLogSize(setup.compacted() ? SnapshotOptions.DEFAULT_LOG_BYTES : UNBOUNDED)
      .logClass((setup.durable() ? FileBasedLog.class : InMemoryLog.class).getName())
      .logDir(Files.createDirectories(setup.folderOf(number)).toString())
      .logPrefix(setup.folderOf(number).toString().replace('/', '_'))
      .logUseFsync(setup.durable()).maxLogCacheSize(LOG_CACHE);
    JChannel channel = new JChannel(tcp, ping, merge, new FD_SOCK2().setBindAddress(loopback), heartbeats, verify,
      multicast, new UNICAST3(), new STABLE(), new NO_DUPES(), members, election, raft, new REDIRECT());
    channel.name(Setup.id(number));
    RaftHandle handle = new RaftHandle(channel, new Nothing());
    handle.raftId(Setup.id(number));
    channel.connect("bench-" + setup.ports().get(0));
    return new JgroupsServer(channel, handle, raft, setup.nodes());
  }

  @Override
  public void close() {
    // nothing is shared
  }

  private static final class Nothing implements StateMachine {

    private static final byte[] EMPTY = {};

    @Override
    public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
      return EMPTY;
    }

    @Override
    public void readContentFrom(DataInput in) {
      // there is none
    }

    @Override
    public void writeContentTo(DataOutput out) {
      // there is none
    }
  }

  private record JgroupsServer(JChannel channel, RaftHandle handle, RAFT raft, int members) implements Server {

    private static final byte[] QUERY = {1};

    @Override
    public boolean leads() {
      return handle.isLeader() && raft.role().equals(Role.Leader.name());
    }

    @Override
    public boolean complete() {
      return channel.getView().size() == members;
    }

    @Override
    public Request writes(byte[] command) {
      Options options = Options.create(true);
      return answer -> make(() -> handle.setAsync(command, 0, command.length, options), answer);
    }

    @Override
    public Request reads() {
      Options options = Options.create(false);
      return answer -> make(() -> handle.getAsync(QUERY, 0, QUERY.length, options), answer);
    }

    private interface Call {

      CompletableFuture<byte[]> make() throws Exception;
    }

    private static void make(Call call, Answer answer) {
      try {
        call.make().whenComplete((result, failure) -> {
          if (failure == null) {
            answer.answered();
          } else {
            answer.failed(failure);
          }
        });
      } catch (Exception e) {
        answer.failed(e);
      }
    }

    @Override
    public void close() {
      channel.close();
    }
  }
}
