package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Operators send requests to 'a', the leader of term 2, and get one answer each, even if the leader changes. */
class LeadershipHandoverTest {

  private static final long TIMEOUT = RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT;

  private final CoreBench server = CoreBench.with(UnaryOperator.identity(), List.of(
    CoreBench.member("a", MemberRole.VOTER, 0), CoreBench.member("b", MemberRole.VOTER, 0),
    CoreBench.member("c", MemberRole.VOTER, 0), CoreBench.member("l", MemberRole.LEARNER, 0),
    CoreBench.member("w", MemberRole.WITNESS, 0)), 1, 1);

  @BeforeEach
  void leads() {
    server.elected().followedBy("b", "c", "w");
  }

  private long handOver(String to) {
    return server.request(Kind.TRANSFER, Buffer.buffer(to));
  }

  private Reason refusal(long call) {
    return assertInstanceOf(Ready.Refusal.class, server.reply(call)).reason().reason();
  }

  private void done(long call, String result) {
    assertEquals(new Ready.OperationReply(call, Buffer.buffer(result)), server.reply(call));
  }

  @Test
  void aTransferIsDoneOnceTheTargetLeads() {
    long call = handOver("b");
    server.vote(3, "b", 2, 2);
    assertFalse(server.isAnswered(call), "a still leads");
    server.append(3, "b", 2, 2, 0);
    done(call, "b");
  }

  /** The transfer fails only after an election timeout, because until then the target may still take over. */
  @Test
  void aTransferFailsIfThisServerRemainsTheLeader() {
    long call = handOver("b");
    server.leads(TIMEOUT - 1, "b", "c");
    assertFalse(server.isAnswered(call));
    server.pass(1);
    assertEquals(Reason.TRANSFER_FAILED, refusal(call));
    server.propose(Buffer.buffer("requests are taken again"));
  }

  @Test
  void aTransferFailsIfAnotherServerIsElected() {
    long call = handOver("b");
    server.append(3, "c", 2, 2, 0);
    assertEquals(Reason.TRANSFER_FAILED, refusal(call));
  }

  @Test
  void aTransferFailsIfNoLeaderIsKnownInTime() {
    long call = handOver("b");
    server.vote(3, "b", 2, 2);
    server.pass(RaftOptions.DEFAULT_REQUEST_TIMEOUT - RaftOptions.DEFAULT_MAX_ELECTION_TIMEOUT - 1);
    assertFalse(server.isAnswered(call));
    server.pass(1);
    assertEquals(Reason.TRANSFER_FAILED, refusal(call));
  }

  @Test
  void oneTransferAtATime() {
    handOver("b");
    assertEquals(Reason.TRANSFERRING, refusal(handOver("c")));
  }

  @Test
  void aTransferToTheLeaderItselfIsDoneAtOnce() {
    done(handOver("a"), "a");
  }

  @Test
  void aTransferToAServerThatCannotLeadIsRejected() {
    server.passToDeadline().followedBy("b", "c", "w");
    for (String impossible : List.of("nobody", "l", "w")) {
      assertEquals(Reason.INVALID_CHANGE, refusal(handOver(impossible)), impossible);
    }
    server.leads(2 * TIMEOUT, "b", "w");
    assertEquals(Reason.INVALID_CHANGE, refusal(handOver("c")), "c is down");
    server.propose(Buffer.buffer("it goes on as before"));
  }

  @Test
  void aFollowerNamesTheLeader() {
    server.append(3, "c", 2, 2, 0);
    long call = handOver("b");
    assertEquals(Reason.NOT_LEADER, refusal(call));
    assertEquals("c", ((Ready.Refusal) server.reply(call)).reason().leaderId());
  }

  @Test
  void aMalformedMembershipChangeIsRejected() {
    assertEquals(Reason.INVALID_CHANGE, refusal(server.request(Kind.CHANGE, Buffer.buffer("{\"add\":7}"))));
  }

  /**
   * Tells a follower to take over, and returns the number of votes that it requests. The leader expects the follower to
   * have the entries up to {@code prevLogIndex}.
   */
  private static int votesAskedWhenToldToTakeOver(UnaryOperator<RaftOptions> options, long prevLogIndex) {
    CoreBench follower = CoreBench.of(options, List.of("a", "b", "c"), 2, 1, 2);
    follower.core().receive(follower.now(), 77, new AppendEntries(CoreBench.CLUSTER, CoreBench.ME, 2,
      CoreBench.server("b"), prevLogIndex, 2, List.of(), 0, true, 1));
    follower.turn();
    return (int) follower.votesAsked().stream().filter(asked -> !asked.message().preVote()).count();
  }

  @Test
  void aFollowerToldToTakeOverCampaignsAtOnceIfItIsUpToDateAndMayLead() {
    assertEquals(2, votesAskedWhenToldToTakeOver(UnaryOperator.identity(), 2));
    assertEquals(0, votesAskedWhenToldToTakeOver(UnaryOperator.identity(), 3), "it lacks entry 3");
    assertEquals(0, votesAskedWhenToldToTakeOver(options -> options.setWitness(true), 2), "a witness");
  }

  @Test
  void aTransferMayBeginInTheTurnInWhichTheLastOneFails() {
    long first = handOver("b");
    server.leads(TIMEOUT - 1, "b", "c").core().tick(server.now() + 1);
    assertFalse(server.isAnswered(handOver("c")));
    assertEquals(Reason.TRANSFER_FAILED, refusal(first));
  }

  @Test
  void aTransferWithoutATargetIsRejectedIfNoVoterHasAnswered() {
    CoreBench leader = CoreBench.of(List.of("a", "b", "c"), 1, 1).elected();
    assertEquals(Reason.INVALID_CHANGE, leader.refusal(leader.request(Kind.TRANSFER, Buffer.buffer())).reason());
  }
}
