package io.rafty.vertx.benchmarks.contenders;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Request;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * SOFAJRaft over its Bolt network. Its user guide (sofastack.tech, JRaft user guide, section 9) has pipelines as a
 * default by now, and advises larger buffers and batches for throughput, to be found by experiment: these were a third
 * faster than the defaults. The log is RocksDB with synced writes.
 */
final class SofaContender implements Contender {

  private static final String GROUP = "bench";
  private static final String HOST = "127.0.0.1";
  private static final int APPLY_BATCH = 512;
  private static final int QUEUE = 1 << 16;
  private static final int ENTRIES_AT_ONCE = 4_096;
  private static final int BUFFER = 1 << 20;

  /** Saves a timer for each read. */
  private static final long NO_TIMEOUT = -1;

  @Override
  public Server start(int number, Setup setup) throws IOException {
    Path folder = Files.createDirectories(setup.folderOf(number));
    Configuration members = new Configuration();
    setup.ports().forEach(port -> members.addPeer(new PeerId(HOST, port)));
    RaftOptions raft = new RaftOptions();
    raft.setApplyBatch(APPLY_BATCH);
    raft.setDisruptorBufferSize(QUEUE);
    raft.setMaxEntriesSize(ENTRIES_AT_ONCE);
    raft.setMaxAppendBufferSize(BUFFER);
    raft.setOpenStatistics(false);
    raft.setSync(true);
    raft.setReadOnlyOptions(setup.leases() ? ReadOnlyOption.ReadOnlyLeaseBased : ReadOnlyOption.ReadOnlySafe);
    NodeOptions options = new NodeOptions();
    options.setInitialConf(members);
    options.setFsm(new Nothing());
    options.setLogUri(folder.resolve("log").toString());
    options.setRaftMetaUri(folder.resolve("meta").toString());
    options.setRaftOptions(raft);
    options.setDisableCli(true);
    if (setup.electionTimeout() > 0) {
      options.setElectionTimeoutMs(setup.electionTimeout());
      raft.setMaxElectionDelayMs(setup.electionTimeout());
    }
    PeerId self = new PeerId(HOST, setup.ports().get(number));
    // The default pool has no queue, so it rejects reads of busy followers. One thread is faster than several or none.
    ExecutorService requests = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
    RaftGroupService service = new RaftGroupService(GROUP, self, options,
      RaftRpcServerFactory.createRaftRpcServer(self.getEndpoint(), requests, requests));
    Node node = service.start();
    service.getRpcServer().registerProcessor(new SofaForwarder.Receiver(node));
    return new SofaServer(service, node, new SofaForwarder(node), requests);
  }

  @Override
  public void close() {
    // nothing is shared
  }

  private static final class Nothing extends StateMachineAdapter {

    @Override
    public void onApply(Iterator entries) {
      while (entries.hasNext()) {
        Optional.ofNullable(entries.done()).ifPresent(done -> done.run(Status.OK()));
        entries.next();
      }
    }
  }

  private record SofaServer(RaftGroupService service, Node node, SofaForwarder forwarder, ExecutorService requests)
    implements Server {

    @Override
    public boolean leads() {
      return node.isLeader(false);
    }

    /** A request keeps the role that this server had when the request was created. */
    @Override
    public Request writes(byte[] command) {
      if (!leads()) {
        return forwarder.writes(command);
      }
      return answer -> node.apply(new Task(ByteBuffer.wrap(command), status -> tell(status, answer)));
    }

    @Override
    public Request reads() {
      byte[] context = new byte[0];
      return answer -> node.readIndex(context, new ReadIndexClosure(NO_TIMEOUT) {
        @Override
        public void run(Status status, long index, byte[] request) {
          tell(status, answer);
        }
      });
    }

    private static void tell(Status status, Answer answer) {
      if (status.isOk()) {
        answer.answered();
      } else {
        answer.failed(new IllegalStateException(status.toString()));
      }
    }

    @Override
    public void close() {
      forwarder.close();
      service.shutdown();
      requests.shutdown();
      try {
        service.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
