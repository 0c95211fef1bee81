package io.rafty.vertx.fuzz;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends changed messages between servers while a client writes. */
@Simulated
@Tag("full")
class MessageFuzzTest {

  private static final int ROUNDS = 200;
  private static final int AT_ONCE = 20;

  /** A cluster with a faulty member soon has no leader any more, and further messages would test nothing. */
  private static final int LIES = 100;

  /** A cluster, and the sender of changed messages. */
  private static final class Sender {

    private final PlayedCluster cluster;
    private final RandomGenerator random;
    private final Buffer state;
    private final List<Future<?>> answers = new ArrayList<>();
    private long sent;

    Sender(long seed) {
      cluster = new PlayedCluster(seed);
      random = cluster.world().split("lies");
      cluster.run(300_000);
      state = state();
    }

    private Buffer state() {
      Future<SnapshotStore.Reader> taken = cluster.server("a").node().snapshot();
      cluster.runUntil("a snapshot", taken::isComplete);
      Future<Buffer> read = taken.result().read(0, Integer.MAX_VALUE);
      cluster.runUntil("its bytes", read::isComplete);
      taken.result().close();
      return read.result();
    }

    /** Sends a changed copy of a leader's earlier message to the same server. */
    void send(boolean stranger) {
      PlayedCluster.Heard real = cluster.heard(random);
      PlayedServer to = cluster.server(real.to());
      Numbers numbers = new Numbers(random, to.node().state());
      Lies lies = new Lies(numbers, state);
      Object lie = lies.request(real.message(), to.node().state().configuration());
      PeerRequestType<?, ?> kind = PeerRequestType.of(lie);
      Object request = stranger ? lies.misdirected(lie) : lie;
      // a snapshot is begun, written and done with one piece each
      for (int times = !stranger && kind == PeerRequestType.SNAPSHOT ? 3 : 1; times > 0; times--) {
        sent++;
        try {
          answers.add(request instanceof CommandRequest command && random.nextBoolean()
            ? sendBatch(to, numbers, lies.batch(real.message(), command.clusterId()))
            : send(kind, to, numbers, request));
        } catch (MalformedMessageException refused) {
          return;
        }
        cluster.settle();
        if (times > 1) {
          cluster.run(2_000);
        }
      }
    }

    /** The result completes only if the batch is rejected, or if each of its commands gets one outcome. */
    private Future<?> sendBatch(PlayedServer to, Numbers numbers, CommandBatchRequest lie) {
      Buffer bytes = WireMessageType.COMMAND_BATCH.encode(lie);
      CommandBatchRequest batch =
        WireMessageType.COMMAND_BATCH.decode(random.nextInt(8) == 0 ? numbers.changed(bytes) : bytes);
      AtomicInteger open = new AtomicInteger(batch.commands().size());
      Promise<Void> answered = Promise.promise();
      return to.node().endpoint().commands(batch, response -> {
        if (open.addAndGet(-response.outcomes().size()) == 0 && response.last()) {
          answered.complete();
        }
      }).compose(begun -> answered.future());
    }

    private <Q> Future<?> send(PeerRequestType<Q, ?> kind, PlayedServer to, Numbers numbers, Object request) {
      @SuppressWarnings("unchecked")
      Buffer bytes = kind.asking().encode((Q) request);
      // snapshots stay as they are, since their content must be valid: see Lies
      boolean changes = kind != PeerRequestType.SNAPSHOT && random.nextInt(8) == 0;
      return kind.ask(to.node().endpoint(), changes ? numbers.changed(bytes) : bytes);
    }
  }

  /** Messages for another cluster or another server have no effect: the run is the same as without them. */
  @Test
  void messagesFromStrangersHaveNoEffect() {
    Rounds.play("MessageFuzzTest#messagesFromStrangersHaveNoEffect", Depth.of(2, 4), seed -> {
      long calm = digest(seed, 0);
      long all = ROUNDS * AT_ONCE;
      if (digest(seed, all) != calm) {
        long harmless = 0;
        long harmful = all;
        while (harmful - harmless > 1) {
          long middle = (harmless + harmful) / 2;
          if (digest(seed, middle) == calm) {
            harmless = middle;
          } else {
            harmful = middle;
          }
        }
        throw new AssertionError("message " + harmful + " from a stranger has an effect");
      }
      return all;
    });
  }

  /** The digest of a run with at most this many messages from strangers. */
  private static long digest(long seed, long most) {
    Sender sender = new Sender(seed);
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < AT_ONCE && sender.sent < most; i++) {
        sender.send(true);
      }
      sender.cluster.run(1_000);
    }
    sender.cluster.stopClient();
    sender.cluster.run(1_000_000);
    for (String id : PlayedCluster.IDS) {
      Set<String> there = new HashSet<>(sender.cluster.server(id).journal());
      assertTrue(there.containsAll(sender.cluster.acknowledged()), "acknowledged commands are applied");
    }
    assertTrue(sender.cluster.acknowledged().size() > ROUNDS / 10, "the client writes all the time");
    return sender.cluster.world().digest();
  }

  /**
   * Faulty members send the right names and wrong numbers. They can make a cluster lose data, but no server may stop,
   * or leave a disk with which it cannot start again, and every request is answered in the end.
   *
   * <p>Another life of a member counts as a faulty member, not as a stranger: lives have no order, and a server that
   * lacks the latest entries cannot know which of two was added last. The content of snapshots is always valid, see
   * {@link Lies}.
   */
  @Test
  void noServerStopsBecauseOfFaultyMembers() {
    Rounds.play("MessageFuzzTest#noServerStopsBecauseOfFaultyMembers", Depth.of(10, 30), seed -> {
      Sender sender = new Sender(seed);
      Lies lies = new Lies(new Numbers(sender.random, sender.cluster.server("a").node().state()), sender.state);
      sender.cluster.answers(answer -> sender.random.nextInt(10) == 0 ? lies.answer(answer) : answer);
      for (int round = 0; round < LIES; round++) {
        for (int i = sender.random.nextInt(AT_ONCE); i >= 0; i--) {
          sender.send(false);
        }
        sender.cluster.run(1 + sender.random.nextInt(5_000));
        if (sender.random.nextInt(LIES / 2) == 0) {
          sender.answers.clear();
          sender.cluster.restart(PlayedCluster.IDS.get(sender.random.nextInt(PlayedCluster.IDS.size())));
        }
      }
      sender.cluster.stopClient();
      sender.cluster.runUntil("an answer to every request", () -> sender.answers.stream().allMatch(Future::isComplete));
      PlayedCluster.IDS.forEach(sender.cluster::restart);
      return sender.sent;
    });
  }
}
