package io.rafty.vertx.benchmarks.contenders;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.Configuration;
import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Request;
import java.nio.file.Path;
import java.util.Queue;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * A client session with the leader, over shared memory. One thread sends, and another thread polls. A session gets its
 * responses in the order of its commands, so the commands need no ids.
 */
final class AeronClient implements AutoCloseable {

  private static final int MAX_OUTSTANDING_COMMANDS = 1 << 16;
  private static final String CHANNEL = "aeron:ipc?mtu=" + Configuration.MAX_UDP_PAYLOAD_LENGTH;

  private final Queue<Answer> waiting = new OneToOneConcurrentArrayQueue<>(MAX_OUTSTANDING_COMMANDS);
  private final AeronCluster session;

  AeronClient(Path driver) {
    session = AeronCluster.connect(new AeronCluster.Context().aeronDirectoryName(driver.toString())
      .ingressChannel(CHANNEL).egressChannel(CHANNEL)
      .egressListener((id, timestamp, result, offset, length, header) -> waiting.remove().answered()));
  }

  Request writes(byte[] command) {
    DirectBuffer bytes = new UnsafeBuffer(command);
    return answer -> {
      while (!waiting.offer(answer)) {
        YieldingIdleStrategy.INSTANCE.idle();
      }
      for (long outcome = offer(bytes); outcome < 0; outcome = offer(bytes)) {
        if (!AeronService.mayRetry(outcome)) {
          throw new IllegalStateException("Aeron has closed the session: an offer returned " + outcome);
        }
        YieldingIdleStrategy.INSTANCE.idle();
      }
    };
  }

  private long offer(DirectBuffer command) {
    return session.offer(command, 0, command.capacity());
  }

  /** Delivers the answers that have arrived, and returns their number. */
  int poll() {
    int answers = 0;
    for (int more = session.pollEgress(); more > 0; more = session.pollEgress()) {
      answers += more;
    }
    return answers;
  }

  @Override
  public void close() {
    session.close();
  }
}
