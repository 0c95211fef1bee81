package io.rafty.vertx.internal.transport.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlacementCodecTest {

  private static final Member VOTER = new Member("a", "at-a", MemberRole.VOTER).in(1);
  private static final Member LEARNER = new Member("r", "at-r", MemberRole.LEARNER).in(2);
  private static final List<ServerId> REMOVED = List.of(new ServerId("gone", 3));
  private static final Configuration PLAIN = new Configuration("c", List.of(VOTER, LEARNER)).barring(REMOVED);
  private static final Configuration PLACED = PLAIN.with(VOTER.placed("eu-1a", false)).with(LEARNER.placed("", true));

  private static <T> T received(WireMessageType<T> kind, T message) {
    return kind.decode(kind.encode(message));
  }

  private static JoinResponse answer(Configuration members, long term) {
    return new JoinResponse(VOTER.serverId(), JoinResponse.Standing.ACCEPTED, members, term, "at-a", List.of());
  }

  @Test
  void zonesAndReadReplicasArriveInEveryMessageAndInTheLog() {
    JoinRequest request = new JoinRequest("c", LEARNER.serverId(), "at-r", List.of("at-a"), 0, false, 1, true, "",
      false, "far", true);
    InstallSnapshot piece = new InstallSnapshot("c", LEARNER.serverId(), 7, VOTER.serverId(),
      new SnapshotMeta(9, 6, PLACED, 3), 0, Buffer.buffer("state"), true);

    assertEquals(request, received(WireMessageType.JOIN_REQUEST, request));
    assertEquals(PLACED, received(WireMessageType.JOIN_RESPONSE, answer(PLACED, 7)).configuration());
    assertEquals(PLACED, received(WireMessageType.INSTALL_SNAPSHOT, piece).snapshot().configuration());
    assertEquals(PLACED, Configuration.fromBuffer(PLACED.toBuffer()));
  }

  @Test
  void aLeaderOfAnEarlierReleaseThatRepeatsThemDoesNotSeemToKnowItsReadReplica() {
    Configuration asStored = new Configuration("c", PLAIN.members())
      .barring(PlacementCodec.removedWithPlacements(PLACED, 7));

    assertEquals(PLAIN, received(WireMessageType.JOIN_RESPONSE, answer(asStored, 8)).configuration());
  }
}
