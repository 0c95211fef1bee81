package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.cluster.HaNodes.Node;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** HA verticles on real nodes that are cut off or stand still. Node 0 is a witness in an HA group of its own. */
class SplitFailoverTrial {

  private static final long NODE_TIMEOUT = 2500;

  /** Vert.x deploys what has waited for a quorum once a second. */
  private static final long TWO_QUORUM_CHECKS = 2200;

  private final HaNodes nodes;
  private final Node witness;
  private final Node heir;
  private final Set<NetSocket> forwarded = ConcurrentHashMap.newKeySet();
  private volatile boolean cut;

  SplitFailoverTrial() throws IOException {
    nodes = new HaNodes(NODE_TIMEOUT);
    witness = nodes.start(nodes.options(), new VertxOptions().setHAGroup("witness"));
    heir = nodes.start();
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  void aNodeThatIsCutOffStopsFirstAndDoesNotDeployAgainWhenItIsBack() {
    Node owner = behindProxy();
    await(owner.deploy("a"));
    cut();
    nodes.untilRunning("a@1");
    cut = false;

    settled(owner, 3);
    assertEquals(List.of("start a@2", "stop a@2", "start a@1"), nodes.history);

    await(heir.kill());
    nodes.untilRunning("a@2");
  }

  @Test
  void aNodeThatStoodStillGivesUpWhatWasTakenOver() {
    Node owner = third(nodes.start());
    await(owner.deploy("a"));
    owner.freeze();
    nodes.untilRunning("a@1", "a@2");
    owner.thaw();

    settled(owner, 3);
    assertEquals(List.of("start a@2", "start a@1", "stop a@2"), nodes.history);
  }

  @Test
  void whatNobodyHasTakenOverStartsAgainButNotWhatWasUndeployedOrRefused() {
    Node owner = third(nodes.start());
    await(owner.deploy("a"));
    String unwanted = await(owner.deploy("b"));
    witness.freeze();
    heir.freeze();
    Future<Void> undeployed = owner.vertx.undeploy(unwanted);
    Future<String> refused = owner.vertx.timer(NODE_TIMEOUT / 10).compose(later -> owner.deploy("c"));
    await(undeployed);
    assertEquals(ClusterException.Reason.NO_MAJORITY,
      assertThrows(ClusterException.class, () -> await(refused)).reason());
    nodes.untilRunning();
    witness.thaw();
    heir.thaw();

    settled(owner, 3);
    assertEquals(List.of("a@2"), nodes.running());
    assertEquals(List.of(owner.manager.getNodeId()), owner.owners());
  }

  @Test
  void anIsolatedNodeCanCloseAndItsVerticlesMove() {
    Node owner = behindProxy();
    await(owner.deploy("a"));
    cut();
    until("it is isolated", () -> nodes.history.contains("stop a@2"));
    await(owner.vertx.close());
    nodes.untilRunning("a@1");
  }

  @Test
  void anHeirThatIsCutOffHalfwayStartsNoFurtherVerticle() {
    Node slow = behindProxy();
    await(Future.all(heir.deploy("a"), heir.deploy("a")));
    Promise<Void> started = Promise.promise();
    nodes.gate = verticle -> verticle.equals("a@2") ? started.future() : Future.succeededFuture();
    await(heir.kill());
    until("the failover has begun", () -> nodes.history.contains("start a@2"));
    third(nodes.start());
    cut();
    nodes.untilRunning("a@3", "a@3");
    cut = false;
    slow.untilVoters(3);
    started.complete();

    settled(slow, 3);
    assertEquals(List.of("a@3", "a@3"), nodes.running());
    assertEquals(1, Collections.frequency(nodes.history, "start a@2"));
  }

  @Test
  void twoNodesThatDieTogetherFailOverOnceEach() {
    nodes.start();
    List<Node> dying = List.of(nodes.start(), nodes.start());
    witness.untilVoters(5);
    await(Future.all(dying.get(0).deploy("a"), dying.get(1).deploy("b")));
    nodes.history.clear();
    dying.forEach(Node::freeze);

    settled(heir, 3);
    assertEquals(List.of("start a", "start b"), nodes.history.stream().map(at -> at.split("@")[0]).sorted().toList());
  }

  @Test
  void aVerticleThatHasWaitedForItsQuorumFailsOverOnce() {
    Node owner = third(nodes.start(nodes.options(), new VertxOptions().setQuorumSize(2)));
    await(owner.deploy("a"));
    await(heir.vertx.close());
    nodes.untilRunning();
    Node next = third(nodes.start());
    settled(owner, 3);
    assertEquals(List.of("a@2"), nodes.running());
    await(owner.kill());

    settled(next, 2);
    assertEquals(List.of("a@3"), nodes.running());
  }

  @Test
  void theVerticlesOfAClusterFoundedByMistakeSurviveTheMerge() throws IOException {
    List<Integer> ports = FreePorts.take(2);
    Node stray = nodes.start(nodes.options().setPort(ports.get(0))
      .setPeers(ports.stream().map(port -> "127.0.0.1:" + port).toList()), new VertxOptions());
    await(stray.manager.declareDead(List.of("127.0.0.1:" + ports.get(1))));
    await(Future.all(heir.deploy("a"), stray.deploy("b")));
    assertEquals(1, stray.manager.getNodes().size());
    nodes.start(nodes.options().setPort(ports.get(1)), new VertxOptions());

    settled(stray, 3);
    assertEquals(List.of("a@1", "b@2"), nodes.running());
    assertEquals(2, witness.owners().size());
  }

  private void settled(Node node, int voters) {
    node.untilVoters(voters);
    witness.untilVoters(voters);
    await(node.vertx.timer(TWO_QUORUM_CHECKS));
  }

  private Node third(Node node) {
    node.untilVoters(3);
    witness.untilVoters(3);
    return node;
  }

  /** Starts a node that the others reach through a proxy. */
  private Node behindProxy() {
    String hidden = "127.0.0.2";
    assumeTrue(await(witness.vertx.createNetServer().connectHandler(NetSocket::close).listen(0, hidden).map(true)
      .otherwise(false)), "the loopback has only one address");
    RaftClusterOptions options = nodes.options().setHost(hidden).setPublicHost("127.0.0.1");
    NetClient client = witness.vertx.createNetClient();
    await(witness.vertx.createNetServer().connectHandler(caller -> {
      forwarded.add(caller.pause());
      (cut ? Future.<NetSocket>failedFuture("cut") : client.connect(options.getPort(), hidden))
        .compose(node -> Future.all(caller.pipeTo(node), node.pipeTo(caller))).onComplete(end -> caller.close());
    }).listen(options.getPort(), "127.0.0.1"));
    return third(nodes.start(options, new VertxOptions()));
  }

  private void cut() {
    cut = true;
    forwarded.forEach(NetSocket::close);
  }
}
