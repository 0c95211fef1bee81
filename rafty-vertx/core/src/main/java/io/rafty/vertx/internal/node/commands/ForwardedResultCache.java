package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.Member;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Holds the large results of the commands that this follower has forwarded. A burst of them exceeds what the leader can
 * buffer or remember, so the follower takes them from its own state machine.
 *
 * <p>The cache delivers a result only once a leader has applied the command too, because an operator may skip a command
 * at which all leaders have failed. Until then, it holds the result. When the cache holds too many bytes, the state
 * machine pauses, and the follower asks the leader for its last applied index.
 */
public final class ForwardedResultCache {

  private static final int LARGE_RESULT_BYTES = 4 << 10;
  private static final int MAX_HELD_BYTES = 2 << 20;

  private record Held(long index, int bytes, RequestTable.LocalResult result) {
  }

  private final NodeContext context;
  private final RaftCore core;
  private final CommandRouter commands;
  private final Inspection inspection;
  private final Deque<Held> held = new ArrayDeque<>();
  private long heldBytes;
  private long appliedByLeader;
  /**
   * The state machine does not pause again before this time. It is set when a leader has failed to confirm the held
   * results in time.
   */
  private long nextPauseAt = Long.MIN_VALUE;

  public ForwardedResultCache(NodeContext context, RaftCore core, CommandRouter commands, Inspection inspection) {
    this.context = context;
    this.core = core;
    this.commands = commands;
    this.inspection = inspection;
  }

  /** Called when this server's state machine has applied an entry. */
  public void applied(EncodedEntryRange run, long index, Answer answer) {
    if (answer.length() > LARGE_RESULT_BYTES && answer.length() <= context.options().getMaxCommandBytes()
      && commands.hasForwarded() && !core.appliedState().isStopped()) {
      Envelope.read(run.entry(index).data()).flatMap(command -> commands.appliedHere(command, answer))
        .ifPresent(result -> {
          held.add(new Held(index, answer.length(), result));
          heldBytes += answer.length();
          deliverConfirmed();
        });
    }
  }

  private void deliverConfirmed() {
    while (!held.isEmpty() && (held.element().index <= appliedByLeader || !held.element().result.isHeld())) {
      Held first = held.remove();
      heldBytes -= first.bytes;
      first.result.deliver();
    }
  }

  /** Drops the held results. Their requests keep waiting for the leader's responses. */
  public void dropAll() {
    held.forEach(each -> each.result.drop());
    deliverConfirmed();
  }

  /** True if the state machine must wait for {@link #makeRoom}. */
  public boolean isFull() {
    deliverConfirmed();
    return heldBytes > MAX_HELD_BYTES;
  }

  /** Delivers or drops results until there is room, and then runs the task. */
  public void makeRoom(Runnable then) {
    long now = context.now();
    confirm(now < nextPauseAt ? now : now + context.options().getMaxElectionTimeout(), then);
  }

  private void confirm(long deadline, Runnable then) {
    Optional<Member> leader = core.state().configuration().member(core.leaderId());
    if (!isFull()) {
      then.run();
    } else if (leader.isEmpty() || core.isLeader() || context.now() >= deadline) {
      nextPauseAt = context.now() + context.options().getRequestTimeout();
      dropAll();
      then.run();
    } else {
      context.back(inspection.of(leader.get(), core.clusterId()), (report, silent) -> {
        if (silent == null && report.isLeader()) {
          appliedByLeader = Math.max(appliedByLeader, report.lastApplied());
        }
        context.after(silent == null ? 1 : context.options().getHeartbeatInterval(), () -> confirm(deadline, then));
      });
    }
  }
}
