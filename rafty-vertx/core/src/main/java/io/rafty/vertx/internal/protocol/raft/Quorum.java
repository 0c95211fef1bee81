package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Majorities of the voters in force; in a joint configuration, of both sets of voters (Raft paper, section 6). The
 * protocol, the status, the cluster manager and the tools all count here. Non-voters do not count, not even the leader.
 */
public final class Quorum {

  private Quorum() {
  }

  /** The fewest that are more than half of {@code all}. */
  public static int majority(int all) {
    return all / 2 + 1;
  }

  /** True if a quorum of the voters satisfies {@code condition}. */
  public static boolean of(Configuration configuration, Predicate<String> condition) {
    return margin(configuration, condition) >= 0;
  }

  /** How many of the voters that satisfy {@code condition} a quorum can do without. Negative if it lacks so many. */
  public static int margin(Configuration configuration, Predicate<String> condition) {
    int margin = spare(configuration.voters(), condition);
    return configuration.joint() ? Math.min(margin, spare(configuration.outgoingVoters(), condition)) : margin;
  }

  /** The highest index that a quorum of the voters has reached. */
  public static long reached(Configuration configuration, ToLongFunction<String> index) {
    long reached = majorityReached(configuration.members(), false, index);
    return configuration.joint()
      ? Math.min(reached, majorityReached(configuration.outgoing(), true, index)) : reached;
  }

  private static int spare(List<String> voters, Predicate<String> condition) {
    int agreeing = 0;
    for (String voter : voters) {
      if (condition.test(voter)) {
        agreeing++;
      }
    }
    return agreeing - majority(voters.size());
  }

  private static long majorityReached(List<Member> members, boolean allVote, ToLongFunction<String> index) {
    long[] all = new long[members.size()];
    int voters = 0;
    for (int i = 0; i < all.length; i++) {
      if (allVote || members.get(i).role().votes()) {
        all[voters++] = index.applyAsLong(members.get(i).id());
      }
    }
    long[] reached = voters == all.length ? all : Arrays.copyOf(all, voters);
    Arrays.sort(reached);
    return voters == 0 ? 0 : reached[reached.length - majority(reached.length)];
  }
}
