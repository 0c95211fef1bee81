package io.rafty.vertx.internal.transport.wire;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.SnapshotOptions;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WireLimitsTest {

  /** The JSON in the log is the largest form of a configuration. */
  @Test
  void theSmallestLimitsHoldAHundredMembersAndAsManyRemovedOnes() {
    List<Member> members = IntStream.range(0, 200).mapToObj(number -> new Member("i".repeat(80) + number,
      "h".repeat(200) + ":" + number, MemberRole.LEARNER, 1000, ServerId.LARGEST_INCARNATION, 1L << 50)).toList();
    Configuration large = new Configuration("c", members.subList(0, 100)).after(new Configuration("c", members));
    RaftOptions smallest = new RaftOptions().setMaxBytesPerAppend(1).setMaxCommandBytes(1)
      .setSnapshots(new SnapshotOptions().setChunkBytes(1));
    assertTrue(large.toBuffer().length() + 1024 < WireLimits.of(smallest).message());
  }
}
