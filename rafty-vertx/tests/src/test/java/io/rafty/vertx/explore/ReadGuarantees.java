package io.rafty.vertx.explore;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.raft.Ready;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the reads of one process (Raft dissertation, section 6.4). This class numbers the reads itself, and does not
 * rely on the rounds of the protocol.
 */
final class ReadGuarantees {

  private final Life life;
  /** For each read, the highest index that any server had applied when the read arrived. */
  private final List<Long> appliedBefore = new ArrayList<>();
  /**
   * For each server, the latest read for which it has confirmed this process as the leader. A server confirms a read by
   * accepting a message from this leader after the read has arrived.
   */
  private final Map<ServerId, Integer> confirmed = new TreeMap<>(Comparator.comparing(ServerId::toString));

  ReadGuarantees(Life life) {
    this.life = life;
  }

  /** The number of reads that have arrived. */
  int count() {
    return appliedBefore.size();
  }

  /**
   * Records that a read has arrived, and returns the number of its call. Reads have negative numbers, unlike messages.
   */
  long begin(long appliedAnywhere) {
    appliedBefore.add(appliedAnywhere);
    return -count();
  }

  /** Records that a response has arrived. */
  void arrives(Flight.Answer answer) {
    if (answer.asked().reads() > 0 && Shapes.acceptsLeader(answer.asked().send(), answer.reply())) {
      confirmed.merge(answer.name(), answer.asked().reads(), Math::max);
    }
  }

  /** Returns the rules that the server would break by serving this read. */
  List<Verdict> served(Ready.ReadReply reply, ServerId self, Configuration configuration) {
    int read = (int) -reply.call();
    List<Verdict> verdicts = new ArrayList<>();
    if (reply.index() < appliedBefore.get(read - 1)) {
      verdicts.add(new Verdict(Judge.FRESH_READS, life + " serves read " + read + " at index " + reply.index()
        + ", but entry " + appliedBefore.get(read - 1) + " was applied before the read arrived"));
    }
    Set<ServerId> followers = new HashSet<>(Set.of(self));
    confirmed.keySet().stream().filter(server -> confirmed.get(server) >= read).forEach(followers::add);
    if (!Shapes.majority(configuration, followers)) {
      verdicts.add(new Verdict(Judge.CONFIRMED_READS, life + " serves read " + read + ", which only "
        + new TreeSet<>(followers.stream().map(ServerId::toString).toList()) + " have confirmed among the voters "
        + configuration.voters()));
    }
    return verdicts;
  }
}
