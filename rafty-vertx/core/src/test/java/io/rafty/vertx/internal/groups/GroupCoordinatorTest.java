package io.rafty.vertx.internal.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.DeletedGroup;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.groups.RegistryMessages.Request;
import io.rafty.vertx.internal.groups.RegistryMessages.Response;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.log.Journal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a server tells the balancers of the other servers. */
@Tag("full")
class GroupCoordinatorTest {

  private static final class NoDeletions implements GroupCoordinator.DeletionHandler {

    @Override
    public Future<Void> deleting(DeletedGroup group) {
      return Future.succeededFuture();
    }

    @Override
    public void deleted(DeletedGroup group) {
    }
  }

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private static int leads(GroupCoordinator coordinator) {
    return Response.of(coordinator.respond(new Request(0, 0, List.of(), "").toBuffer()).await()).leads();
  }

  @Test
  void aServerAcceptsNoLeadershipsWhileItBuildsIndexes(@TempDir Path folder) {
    RaftOptions options = new RaftOptions().setNodeId("a").setAddress("a").setDataFolder(folder.toString())
      .setRequestTimeout(Waiting.HANGS);
    WorkerExecutor disk = vertx.createSharedWorkerExecutor("disk", 1);
    Journal journal = Journal.create(disk, folder.resolve(Journal.FOLDER).toString(), 1 << 20, new SplittableRandom(1));
    GroupCoordinator coordinator =
      new GroupCoordinator(vertx, options, InProcessPeers.create(), disk, journal, new NoDeletions());
    StateMachine machine = (index, command) -> Future.succeededFuture();
    LocalNode node = LocalNode.create(Env.of(vertx), options, InMemoryLog.create(), InMemorySnapshots.create(),
      StateMachines.of(machine), InProcessPeers.create(), HostSettings.standalone());
    node.start().await();
    node.request(Buffer.buffer("x")).await();
    coordinator.admit("g", Future.succeededFuture(new DeployedGroup("g", options, node, node::stop))).await();

    int leads = leads(coordinator);
    while (leads < 0) {
      // ask again, because the group still has its place in the start queue
      leads = leads(coordinator);
    }

    for (String building : List.of("building the indexes [email]", "")) {
      node.tell(HealthConditionKind.INDEX_BUILDING, "users", building);
      node.vitals().await();
      assertEquals(building.isEmpty() ? 1 : -1, leads(coordinator));
    }
    node.stop().await();
    coordinator.close().await();
  }
}
