package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups with {@link Service#create}, on real servers. */
class ServiceGroupsTest {

  record Counter(Cell<Long> count) {
  }

  record Add(long amount) implements Command<Long> {
  }

  private static final Service<Counter, Void> COUNTER = Service.create("counter", Counter.class)
    .command(Add.class, (counter, add, step) -> counter.count.update(count -> count + add.amount));

  @Test
  @Tag("full")
  void eachGroupKeepsItsOwnStateOverARestart(@TempDir Path folder) {
    Map<String, Long> amounts = Map.of("ones", 1L, "tens", 10L);
    try (GroupServers servers = new GroupServers(folder)) {
      for (long start = 1; start <= 2; start++) {
        List<String> deployments = amounts.keySet().stream().flatMap(group -> servers.servers.stream()
          .map(server -> await(servers.vertx.deployVerticle(server.verticle(group, COUNTER.newMachine()))))).toList();
        for (String group : amounts.keySet()) {
          servers.awaitLeader(group);
          RaftNode node = servers.node(0, group).orElseThrow();
          assertEquals(start * amounts.get(group), await(COUNTER.on(node).request(new Add(amounts.get(group)))));
          await(await(node.snapshot()).close());
        }
        deployments.forEach(id -> await(servers.vertx.undeploy(id)));
      }
    }
  }
}
