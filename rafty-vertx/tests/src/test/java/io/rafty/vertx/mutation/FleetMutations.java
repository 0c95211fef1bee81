package io.rafty.vertx.mutation;

import io.rafty.vertx.cluster.BriefMajority;
import io.rafty.vertx.cluster.FleetSeeds;
import io.rafty.vertx.cluster.InterruptedRollCall;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Violation;
import java.util.List;
import java.util.stream.Stream;

/** Bugs in the cluster manager, each with the ordeal or story that shows it, and the guarantees that it may break. */
final class FleetMutations {

  private FleetMutations() {
  }

  static List<Mutation> all() {
    return Stream.of(ofTheDirectory(), ofComingAndGoing(), ofPeerErrors(), ofComingBack(), ofCopies())
      .flatMap(List::stream).toList();
  }

  private static List<Mutation> ofTheDirectory() {
    return List.of(
      bug("an event shows the latest nodes", "directory/View", "List.copyOf(nodes)", "reported", "CHURN",
        "SAME_EVENTS"),
      bug("selectors are not told that a node is gone", "directory/Directory",
        "      watcher.accept(node.registrations);\n", "", "CHURN", "NO_STALE_CONSUMER"),
      bug("a registration succeeds before it is written", "directory/Enrollment", "return confirmed;",
        "return Future.succeededFuture();", "STORM", "CONSUMER_FOUND"),
      bug("a lookup does not ask the leader", "directory/Lookups", "return question.answer.future();",
        "return Future.succeededFuture();", "STORM", "CONSUMER_FOUND|OWN_ORDER"),
      bug("a lookup shares a confirmation that began before it", "directory/Lookups", "question.number <= last", "true",
        "STORM", "CONSUMER_FOUND|OWN_ORDER"),
      bug("followers learn of a commit only by the next heartbeat", "ClusterNode", "setCommitNoticeDelay(0)",
        "setCommitNoticeDelay(1000)", "CHURN", "CONSUMER_FOUND"),
      bug("a batch is reversed", "directory/Enrollment", "changes.add(queued", "changes.add(0, queued", "CHURN",
        "OWN_ORDER"),
      bug("consumers that were removed in isolation stay", "directory/Enrollment", "!registrations.contains(stale)",
        "false", "STORM", "OWN_ORDER|HEALS"),
      bug("a node returns without its consumers", "directory/Enrollment", " || !listing.registrations().contains(own)",
        "", "SPLIT", "OWN_ORDER|HEALS"),
      bug("a snapshot lacks a consumer", "directory/Directory", "int from = 0;", "int from = 1;", "CHURN",
        "OWN_ORDER|CONSUMER_FOUND"),
      bug("a minority continues under WAIT", "group/LostMajority", "(continues || expendable && !isMerelySlow",
        "(true || expendable && !isMerelySlow", "SPLIT", "LOCKS_AND_COUNTERS"),
      bug("an isolated node sends to silent nodes", "ClusterNode", "view.called(roll);", "", "SPLIT",
        "BUS_WITHOUT_MAJORITY"),
      bug("the leader does not wait for the node timeout", "group/Reaper", ">= timing.nodeTimeout()", ">= 0", "SPLIT",
        "ISOLATED_FIRST"),
      bug("the dead stay twice as long", "group/Reaper", ">= timing.nodeTimeout()", ">= 2 * timing.nodeTimeout()",
        "CHURN", "IN_TIME"),
      bug("a node leaves with its vote", "group/Group", "own.node().leave(millis)", "own.node().stop()", "CHURN",
        "MAJORITY"),
      bug("a node leaves its listing behind", "directory/Enrollment",
        "Remove(self.id(), Command.Remove.CLOSED)",
        "Remove(self.id(), 0)", "CHURN", "NO_STALE_CONSUMER"),
      bug("a node that wakes up overlooks its removal", "directory/Enrollment", ".flatMap(this::listing)", "", "STORM",
        "SAME_EVENTS"));
  }

  private static List<Mutation> ofComingAndGoing() {
    return List.of(
      bug("every new node founds", "directory/Founding", "!answer.getValue().nodeId().equals(self.id())", "false",
        "RUSH", "HEALS"),
      bug("a refused connection is taken for no node", "group/RollCall",
        "self.binding().onLoopback() && !timedOut", "refused || self.binding().onLoopback() && !timedOut",
        "AUTOSCALING", "LOCKS_AND_COUNTERS|ONE_CLUSTER"),
      bug("a node that calls is taken for dead", "ClusterNode", "self.fates().heardFrom(callerHost);", "",
        "AUTOSCALING", "LOCKS_AND_COUNTERS|ONE_CLUSTER"),
      bug("a long silence is taken for no node", "ClusterNode", "sure ? cluster : cluster.inDoubt(0)", "cluster",
        "AUTOSCALING", "LOCKS_AND_COUNTERS|ONE_CLUSTER"),
      bug("a merger discards data", "shared/DataGroup", "(durable || origin.equals(used))", "durable", "MERGER",
        "LOCKS_AND_COUNTERS"),
      bug("answers from before the data prove its loss", "shared/DataGroup", "|| roll.begin() > plannedAt", "|| true",
        "STORM", "LOCKS_AND_COUNTERS"),
      bug("messages go to a process that has ended", "ClusterNode", "lookout.tick();", "", "CHURN", "IN_TIME"),
      bug("clusters do not merge", "group/Group", "seat.outranks(own.seat(name))", "false", "MERGER", "HEALS"),
      bug("unlisted nodes do not invite another cluster", "group/Group", "merger.invite(own, roll);", "", "UNLISTED",
        "HEALS"),
      bug("a closing node waits for the dead", "group/Replica", "configuration().removed().stream()",
        "configuration().removed().stream().limit(0)", "CHURN", "IN_TIME"),
      bug("a lookup does not wait for an election", "directory/Lookups", "!own.confirmedAfter(question.time)",
        "!own.confirmedAfter(question.time) && own.node().state().leaderId().isPresent()", "STORM",
        "CONSUMER_FOUND|OWN_ORDER"),
      Mutation.edits("a lookup overlooks a brief majority", "The cluster manager", List.of(
        new MutatedSources.Edit("cluster/internal/directory/Lookups", "!own.confirmedAfter(question.time)", "true"),
        new MutatedSources.Edit("node/reads/Reads", "!unconfirmed.isEmpty() && unconfirmed.firstKey() <= request",
          "unconfirmed.containsKey(request)"),
        new MutatedSources.Edit("node/reads/Reads", "unconfirmed.pollFirstEntry().getValue()",
          "unconfirmed.remove(request)")),
        "IN_TIME").by((seed, plant) -> play(plant, BriefMajority.class, seed)),
      edit("a node takes its own answer for another cluster's", "group/LostMajority",
        "!seat.cluster().equals(own.cluster()))\n      .filter(seat -> !continues && seat.isKinOf(own.cluster())",
        "true).filter(seat -> !continues && seat.cluster().origin().equals(own.cluster().origin())", "HEALS")
        .by((seed, plant) -> play(plant, InterruptedRollCall.class, seed)),
      bug("nodes leave before a newcomer has their data", "shared/SharedDataHandover", "rest > 0 &&", "false &&",
        "ROLLING", "LOCKS_AND_COUNTERS"));
  }

  private static List<Mutation> ofComingBack() {
    return List.of(
      bug("another application at an address proves nothing", "group/DeadNodeDetector",
        " || roll.strangers().contains(address)", "", "MASSACRE", "HEALS"),
      bug("absence from DNS proves a death", "group/DeadNodeDetector", "|| isPortClosed(address, roll)",
        "|| !discoveredAddresses.contains(address) && silentFor(List.of(address), 11_000)", "DNS_OF_EACH_HOST",
        "LOCKS_AND_COUNTERS|ONE_CLUSTER"),
      bug("a new node does not wait for the nodes that others miss", "group/DeadNodeDetector",
        "there.missing().forEach(this::restoreMissing)", "there.missing()", "DNS_OF_EACH_HOST",
        "LOCKS_AND_COUNTERS|ONE_CLUSTER"),
      bug("a declaration counts only on its own node", "group/DeadNodeDetector",
        "there.declaredDead().contains(address)", "false", "MASSACRE", "HEALS"),
      bug("a data folder at a new address proves nothing", "group/DeadNodeDetector", "there.folderId().equals(folder)",
        "false", "MASSACRE_WITH_FOLDERS", "HEALS"),
      bug("a node that has closed is waited for", "ClusterNode", "certainty::noteRemovals", "own -> { }", "FORK",
        "LOCKS_AND_COUNTERS"),
      bug("a closing node is gone before it is removed", "directory/SplitBrainGuard", ".filter(removed::contains)", "",
        "DNS_OF_EACH_HOST", "LOCKS_AND_COUNTERS|ONE_CLUSTER"),
      bug("the larger fork erases the majority's", "group/LostMajority", "return !continues && !expendable;",
        "return false;", "FORK", "LOCKS_AND_COUNTERS"),
      bug("a lock is granted at once after a gap", "shared/LockPause", "now() + millisAfter(gap)", "now()",
        "MASSACRE", "LOCKS_AND_COUNTERS"),
      bug("an unknown silent address hides no cluster", "group/DeadNodeDetector",
        "awaited = new TreeSet<>(discoveredAddresses);",
        "awaited = new TreeSet<>();", "AUTOSCALING", "LOCKS_AND_COUNTERS|ONE_CLUSTER"),
      bug("a cluster in doubt runs HA verticles", "ClusterNode", " && !own.inDoubt())", ")", "BLIND_SPLIT",
        "ONE_CLUSTER"),
      bug("a doubt ends beside silent addresses", "directory/SplitBrainGuard", "waived = outvoted\n      ||",
        "waived = true ||", "AUTOSCALING", "ONE_CLUSTER"),
      bug("the oldest copy goes on", "group/RollCallResponse", "order.compare(this, other) > 0",
        "order.compare(this, other) < 0", "MASSACRE", "LOCKS_AND_COUNTERS"),
      bug("the event bus waits for a silent majority", "group/LostMajority", "|| expendable && !isMerelySlow",
        "|| false && !isMerelySlow", "GHOST", "HEALS"));
  }

  private static List<Mutation> ofPeerErrors() {
    String split = "LOCKS_AND_COUNTERS|ONE_CLUSTER";
    return List.of(
      bug("a peer that denies access is dead", "group/DeadNodeDetector", "|| isPortClosed(address, roll)",
        "|| isPortClosed(address, roll) || roll.refusals().containsKey(address)", "PEER_ERRORS", split),
      bug("a peer that denies access hides no cluster", "group/DeadNodeDetector",
        "(roll.asked().contains(address) && !roll.unknown()", "(roll.asked().contains(address) && !roll.silent()",
        "PEER_ERRORS", split),
      bug("a peer that denies access has a closed port", "group/DeadNodeDetector",
        "roll.closed().contains(address)", "(roll.closed().contains(address) || roll.refusals().containsKey(address))",
        "LOCAL_ERRORS", split),
      bug("any error on this machine proves a closed port", "group/DeadNodeDetector", "roll.closed().contains(address)",
        "roll.asked().contains(address) && !roll.unknown().contains(address)", "LOCAL_ERRORS", split),
      bug("a connect timeout proves a closed port", "group/RollCall", "ConnectException && !timedOut",
        "ConnectException", "LOCAL_ERRORS", split),
      bug("a connect timeout on this machine hides no cluster", "group/RollCall", "onLoopback() && !timedOut",
        "onLoopback()", "LOCAL_ERRORS", split),
      bug("a closed port proves a death despite discovery", "group/DeadNodeDetector",
        "self.binding().onLoopback() && roll.closed()", "roll.closed()", "LOCAL_ERRORS", split),
      bug("a peer that sends a bad status is another application", "group/RollCall",
        "failure == null && presence.reasonToIgnore",
        "failure instanceof io.rafty.vertx.http.MalformedMessageException"
          + " || failure == null && presence.reasonToIgnore", "PEER_ERRORS", split),
      bug("a peer that resets a connection gets no messages", "directory/ProcessExitWatcher",
        "failure instanceof ConnectException", "failure instanceof java.net.SocketException", "PEER_ERRORS",
        "CONSUMER_FOUND"));
  }

  private static List<Mutation> ofCopies() {
    return List.of(
      bug("a folder is opened beside its copy", "group/FolderClaim", "answer.getValue().hasCopyOf(",
        "false && answer.getValue().hasCopyOf(", "CLONES", "ONE_FOLDER|LOCKS_AND_COUNTERS|EQUAL_REPLICAS"),
      bug("the sides of a fork exchange entries", "group/ForkDetector", "return fork.isEmpty() && !suspect;",
        "return true;", "RESTORED_VOLUME", "ONE_FOLDER|EQUAL_REPLICAS"),
      bug("the side with the copy is preferred", "group/ForkDetector", "ours.get()) < 0", "ours.get()) > 0",
        "RESTORED_VOLUME", "ONE_FOLDER"),
      bug("a restarted node forgets its markers", "group/FolderGuard", "markers.tick(open.replica());", "",
        "RESTORED_VOLUME", "ONE_FOLDER|EQUAL_REPLICAS"),
      bug("each marker is saved by a snapshot", "group/MarkerStore", "savingSince = now;",
        "savingSince = now; own.node().snapshot().onSuccess(snapshot -> snapshot.close());", "SLOW_DISKS", "SETTLES"),
      bug("a silent voter that loses its vote gets no marker", "group/MarkerWriter", "lastSeenVoting.containsKey(id)",
        "own.configuration().isVoter(id)", "AFTER_RELAPSES", "SILENCE_IS_MARKED"),
      bug("the folder of a removed node is forgotten", "group/DeadNodeDetector", "declaredDead.removeIf(",
        "folderIds.keySet().retainAll(nodes.keySet()); declaredDead.removeIf(", "AFTER_RELAPSES", "HEALS"),
      bug("a fork leaves the smaller tokens in service", "group/FolderGuard", "losersSeen++;", "",
        "RESTORED_VOLUME", "LOCKS_AND_COUNTERS"));
  }

  private static Mutation bug(String name, String file, String text, String instead, String ordeal, String guarantees) {
    return edit(name, file, text, instead, guarantees).by((seed, plant) -> play(plant, FleetSeeds.class, ordeal, seed));
  }

  private static Mutation edit(String name, String file, String text, String instead, String guarantees) {
    return Mutation.edit(name, "The cluster manager", "cluster/internal/" + file, text, instead,
      guarantees.split("\\|"));
  }

  /** The simulation is in the package of the cluster manager, and so is loaded together with the mutated code. */
  private static void play(Plant plant, Class<?> player, Object... arguments) {
    try {
      Stream.of(plant.nodes().getClass().getClassLoader().loadClass(player.getName()).getMethods())
        .filter(method -> method.getName().equals("play")).findFirst().orElseThrow().invoke(null, arguments);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof Violation caught) {
        throw caught;
      }
      throw new IllegalStateException(e);
    }
  }
}
