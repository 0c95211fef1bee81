package io.rafty.vertx.protocol.members;

import io.rafty.vertx.Member;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.protocol.raft.FollowerHealth;
import io.rafty.vertx.protocol.raft.Replica;
import io.rafty.vertx.protocol.raft.Threshold;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Proposes to remove members under the option removeUnreachableAfter. Only those without a vote go, so no quorum
 * changes: whether a voter loses its vote is for {@link Seats} and {@link Promotion} to say.
 */
final class UnreachableMembers {

  private final Replica replica;
  /** When each member was first seen near its limit. To a leader that was paused, all members seem unreachable. */
  private final Map<String, Long> suspectedAt = new TreeMap<>();

  UnreachableMembers(Replica replica) {
    this.replica = replica;
  }

  /** The members that stay, if any should go. */
  Optional<List<Member>> remaining(FollowerHealth health) {
    RaftOptions options = replica.options();
    if (options.getRemoveUnreachableAfter() == 0) {
      return Optional.empty();
    }
    long grace = Threshold.ARRIVAL.millis(options);
    long limit = Math.max(options.getRemoveUnreachableAfter(), Threshold.GONE.millis(options));
    List<Member> members = replica.configuration().members();
    List<String> suspects = members.stream()
      .filter(member -> !member.role().votes() && health.unreachedFor(member.id()) >= limit - grace).map(Member::id)
      .toList();
    suspectedAt.keySet().retainAll(suspects);
    return suspects.stream()
      .filter(id -> replica.now() - suspectedAt.computeIfAbsent(id, first -> replica.now()) >= grace).toList().stream()
      .findFirst().map(gone -> members.stream().filter(member -> !member.id().equals(gone)).toList());
  }
}
