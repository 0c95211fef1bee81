package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static io.rafty.vertx.cluster.ManagedNodes.loopback;
import static io.rafty.vertx.cluster.ManagedNodes.overview;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Waiting;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that no node loses its membership under load, even while two other processes take all the CPU time that they
 * can get.
 */
class BusyMachineTrial {

  /** Spins until its input is closed, so it ends with the trial. */
  static final class Spinner {

    public static void main(String[] args) throws IOException {
      Thread spinning = new Thread(() -> {
        while (true) {
          Thread.onSpinWait();
        }
      });
      spinning.setDaemon(true);
      spinning.start();
      System.in.read();
    }
  }

  @RegisterExtension
  final ManagedNodes nodes = new ManagedNodes();

  private final List<Process> spinners = new ArrayList<>();

  @BeforeEach
  void keepTheMachineBusy() throws IOException {
    for (int i = 0; i < 2; i++) {
      spinners.add(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
        System.getProperty("java.class.path"), Spinner.class.getName()).start());
    }
  }

  @AfterEach
  void relieveIt() {
    spinners.forEach(Process::destroy);
  }

  @Test
  void twentyNodesStartTogetherAndAllUseTheSharedDataAtOnce() throws IOException {
    List<Vertx> all = startTogether(20);

    await(Future.join(all.stream()
      .map(node -> node.sharedData().getCounter("ids").compose(Counter::incrementAndGet)).toList()));

    assertNoneWasIsolated(all);
    assertEquals(20, await(all.get(0).sharedData().getCounter("ids").compose(Counter::get)));
  }

  @Test
  void oneLoopMakesNinetyThousandPuts() throws IOException {
    List<Vertx> all = startTogether(3);
    AsyncMap<String, String> map = await(all.get(2).sharedData().getAsyncMap("map"));
    Promise<List<Future<Void>>> made = Promise.promise();

    all.get(2).runOnContext(loop -> made.complete(IntStream.range(0, 90_000)
      .mapToObj(key -> map.put("key " + key, "value")).toList()));
    List<Future<Void>> puts = await(made.future());
    await(Future.join(puts).otherwiseEmpty());

    assertNoneWasIsolated(all);
    assertEquals(Optional.empty(), puts.stream().filter(Future::failed).map(Future::cause).findFirst());
    assertEquals(puts.size(), await(map.size()));
  }

  private List<Vertx> startTogether(int count) throws IOException {
    RaftClusterOptions options = loopback(count);
    return IntStream.range(0, count).mapToObj(node -> nodes.starting(options, new VertxOptions())).toList().stream()
      .map(Waiting::await).toList();
  }

  private static void assertNoneWasIsolated(List<Vertx> all) {
    until("one cluster of ready nodes", () -> all.stream().map(ManagedNodes::overview)
      .allMatch(own -> own.ready() && own.nodes().size() == all.size()));
    assertEquals(Collections.nCopies(all.size(), 0), all.stream().map(node -> overview(node).isolations()).toList());
  }
}
