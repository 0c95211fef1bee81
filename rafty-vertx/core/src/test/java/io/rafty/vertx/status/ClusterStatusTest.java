package io.rafty.vertx.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.Role;
import io.rafty.vertx.internal.health.conditions.MissingReportCause;
import io.rafty.vertx.internal.health.conditions.MissingReportCause.Cause;
import io.rafty.vertx.status.ClusterStatus.Health;
import io.rafty.vertx.status.ServerStatus.Condition;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The verdict of server a, for answers that the test sets. At first a leads, and all are well. */
class ClusterStatusTest {

  private final Map<String, Future<JsonObject>> answers = new TreeMap<>();
  private Configuration configuration;

  /** One letter for each voter; those from w on are witnesses. */
  private static List<Member> members(String ids) {
    return Stream.of(ids.split(""))
      .map(id -> new Member(id, id + ":1", MemberRole.of(true, id.compareTo("w") >= 0))).toList();
  }

  private void cluster(String ids) {
    cluster(new Configuration("c", members(ids)));
  }

  private void cluster(Configuration members) {
    configuration = members;
    members.everybody().forEach(member -> answers.put(member.id(), Future.succeededFuture(new JsonObject()
      .put("state", state(member.id()).toJson()).put("diskStalled", false).put("followers", new JsonArray())
      .put("failedAt", 0).put("caughtUp", true))));
    members.everybody().forEach(member -> report("a").getJsonArray("followers")
      .add(new JsonObject().put("id", member.id()).put("alive", true)));
  }

  private NodeState state(String id) {
    return new NodeState(id, id.equals("a") ? Role.LEADER : Role.FOLLOWER, 2, Optional.empty(), Optional.of("a"), 9, 9,
      9, 9, configuration, true, "");
  }

  private JsonObject report(String id) {
    return answers.get(id).result();
  }

  private void kill(String... ids) {
    Stream.of(ids).forEach(id -> answers.put(id, Future.failedFuture(new MissingReportCause(Cause.DOWN))));
  }

  private ClusterStatus says(String headline) {
    ClusterStatus status = ClusterStatus.of(state("a"), answers);
    assertEquals(headline, status.headline());
    return status;
  }

  @Test
  void eachLossCountsEvenBeforeTheLeaderHasNoticed() {
    cluster("abcde");
    assertEquals(Health.WELL, says("Works; can lose 2 more").health());
    kill("e");
    assertEquals(Health.AT_RISK, says("Works; can lose 1 more").health());
    kill("d");
    says("Works; the next loss stops it");
    kill("c");
    says("Stopped: 2 of 5 voters answer; start c, d or e");
    kill("b");
    assertEquals(OptionalInt.of(-2), says("Stopped: 1 of 5 voters answers; start 2 of b, c, d and e").margin());
  }

  @Test
  void anIndexBuildThatTheQuotaStopsIsNotWaitedForEvenOnAServerThatIsBehind() {
    cluster("abc");
    report("b").put("caughtUp", false).put("conditions", JsonArray.of(
      JsonObject.of("kind", "quota-full", "detail", "the state has reached its quota"),
      JsonObject.of("kind", "index-building", "detail", "building the indexes [name] has stopped")));
    ServerStatus stopped = ClusterStatus.of(state("a"), answers).servers().get(1);
    assertEquals(Condition.BEHIND, stopped.condition());
    assertEquals("On b, the state has reached its quota.", stopped.next());
  }

  @Test
  void aJointConfigurationNeedsBothMajorities() {
    cluster(new Configuration("c", members("abc")).jointWith(members("ade")));
    assertEquals(Condition.LEAVING, says("Works; can lose 1 more").servers().get(1).condition());
    kill("b", "c");
    says("Stopped: 3 of 5 voters answer; start b or c");
    kill("d");
    says("Stopped: 2 of 5 voters answer; start b or c");
  }

  @Test
  void aLeaderThatHasFailedIsRestartedForTheCopyThatTheMajorityNeeds() {
    cluster("abc");
    kill("c");
    report("a").put("failedAt", 7).put("lagging", new JsonArray().add("b"));
    assertEquals("If this persists, restart a", says("Stopped: a has failed at entry 7, and the majority needs a server"
      + " that is behind").next().split(":")[0]);
    report("a").put("transfers", new JsonArray().add(new JsonObject()));
    says("Stopped: 1 of 3 voters can store commands; repair b or c");
  }

  @Test
  void noDiskIsReplacedWhileEveryStateContainsTheSkippedEntry() {
    cluster("abc");
    List.of("a", "b", "c").forEach(id -> report(id).put("failedAt", 7).put("cure", "REPLACE"));
    ClusterStatus status = says("Stopped: the state machine has failed at entry 7");
    assertEquals("Do not replace any disk now", status.next().split(":")[0]);
    assertEquals(-1, status.toJson().encode().indexOf("rafty repair"));
  }

  @Test
  void witnessesCannotReplaceTheLastStateMachine() {
    cluster("abw");
    says("Works; can lose 1 more");
    report("b").put("failedAt", 7);
    says("Works; the next loss stops it");
    report("a").put("failedAt", 7);
    says("Stopped: the state machine has failed at entry 7");
  }

  @Test
  void aLeaderOfAnOldTermLeadsNothing() {
    cluster("abc");
    report("b").getJsonObject("state").put("term", 3).putNull("leader");
    assertFalse(says("Stopped: no leader yet; 3 of 3 voters answer").toJson().containsKey("leader"));
  }

  @Test
  void aLeaderThatOnlyOthersReachMayStillWork() {
    cluster("abc");
    report("b").getJsonObject("state").put("term", 3).put("leader", "c");
    answers.put("c", Future.failedFuture("no answer in time"));
    assertEquals(OptionalInt.empty(), says("Unknown: b follows c, which does not answer a").margin());
  }

  @Test
  void brokenReportsAndThoseOfAnotherServerProveNothing() {
    cluster("abc");
    report("b").put("state", 17);
    says("Works; the next loss may stop it");
    answers.put("c", answers.get("a"));
    says("Unknown: 1 of 3 voters answers; a may be cut off");
  }

  @Test
  void aLostVoteIsMoreUrgentThanLittleSpace() {
    cluster("abc");
    report("b").put("disk", new JsonObject().put("freeBytes", 1L << 30).put("totalBytes", 100L << 30));
    assertTrue(says("Works; can lose 1 more").next().startsWith("Free up space on the disk of b"));
    kill("c");
    assertTrue(says("Works; the next loss stops it").next().startsWith("Start c."));
  }

  @Test
  void onlyAMajorityCanReplaceAServer() {
    cluster("abc");
    kill("c");
    assertTrue(says("Works; the next loss stops it").next().endsWith("replace it."));
    report("b").put("diskStalled", true);
    String status = says("Stopped: 1 of 3 voters can store commands; repair b or c").toJson().encode();
    assertFalse(status.contains("replace"), status);
  }

  @Test
  void aLostLearnerNeedsNoReplacement() {
    cluster(new Configuration("c", members("abc")).with(new Member("d", "d:1", MemberRole.LEARNER)));
    kill("d");
    assertTrue(says("Works; can lose 1 more").next().endsWith("remove it."));
  }

  @Test
  void theLatestReportOfADeadServerTellsWhetherItsDiskWasFull() {
    cluster("abc");
    kill("c");
    report("b").put("lastSeen", JsonObject.of("c", JsonObject.of("freeBytes", 0, "ago", 9000)));
    assertTrue(says("Works; the next loss stops it").next().startsWith("Free up space on the disk of c"));
    report("a").put("lastSeen", JsonObject.of("c", JsonObject.of("freeBytes", 1L << 40, "ago", 2000)));
    assertTrue(says("Works; the next loss stops it").next().startsWith("Start c."));
  }

  @Test
  void theTextOfAFailureOrANoteDecidesNothing() {
    cluster("abc");
    answers.put("b", Future.failedFuture("proxy: Connection refused; this server belongs to cluster ''"));
    report("c").getJsonObject("state").put("running", false).put("note", "failed: No space left in the room");
    assertEquals(List.of(Condition.WELL, Condition.UNREACHABLE, Condition.DOWN),
      ClusterStatus.of(state("a"), answers).servers().stream().map(ServerStatus::condition).toList());
  }

  private void certificate(String id, String state) {
    report(id).put("conditions", new JsonArray().add(JsonObject.of("kind", "certificate-" + state, "detail", "ends")));
  }

  @Test
  void aCertificateThatExpiresSoonNeedsAttentionButStillCounts() {
    cluster("abc");
    certificate("b", "expiring");
    ClusterStatus status = says("Works; can lose 1 more");
    assertEquals(Health.AT_RISK, status.health());
    assertEquals("Renew the certificate that the note of b names, before it expires.", status.next());
    assertEquals("b has a certificate that expires soon", status.servers().get(1).summary());
  }

  @Test
  void anExpiredCertificateDoesNotCountInTheMarginButOpenConnectionsStillWork() {
    cluster("abcde");
    certificate("a", "expiring");
    certificate("b", "expired");
    certificate("c", "expiring");
    assertTrue(says("Works; can lose 1 more").next().startsWith("Renew the expired certificate that the note of b"));
    List.of("a", "c", "d", "e").forEach(id -> certificate(id, "expired"));
    assertEquals(OptionalInt.of(0), says("Works; the next loss may stop it").margin());
  }
}
