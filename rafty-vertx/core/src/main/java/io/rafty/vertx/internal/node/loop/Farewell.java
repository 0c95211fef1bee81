package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.CommandRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;

/** What a node does for its cluster before it stops, within a time limit. */
final class Farewell implements NodeLoopParticipant {

  /** The last server lets its answers reach the sockets before they close: the removed have no other server to ask. */
  private static final long LAST_ANSWERS_MILLIS = 10;

  private final NodeContext context;
  private final Env env;
  private final RaftOptions options;
  private final RaftCore core;
  private final CommandRouter commands;
  private final Promise<Void> left;

  Farewell(NodeContext context, RaftCore core, CommandRouter commands) {
    this.env = context.env();
    this.options = context.options();
    this.core = core;
    this.commands = commands;
    this.context = context;
    this.left = env.promise();
  }

  /**
   * Hands leadership over before the node stops, if it is the leader and another server can take over. Takes one
   * election timeout at most. Never completes within the current turn, because the rest of the turn needs a running
   * node.
   */
  Future<?> handOver(boolean wanted) {
    Promise<Buffer> done = env.promise();
    if (!wanted || !core.isLeader()) {
      env.execute(done::tryComplete);
      return done.future();
    }
    Env.Timer patience = env.schedule(options.getMaxElectionTimeout(), done::tryComplete);
    commands.perform(env.now(), CommandRequest.Kind.TRANSFER, Buffer.buffer(),
      (result, failure) -> env.execute(done::tryComplete));
    return done.future().onComplete(end -> patience.cancel());
  }

  /** Has this server removed. Never completes within the current turn either. */
  Future<Void> leave(long timeoutMillis) {
    Env.Timer patience = env.schedule(timeoutMillis, () -> endLeave("no leader has confirmed it within " + timeoutMillis
      + " ms"));
    core.members().leave(env.now());
    context.wake();
    return left.future().andThen(end -> patience.cancel());
  }

  @Override
  public void turn(Ready ready) {
    if (core.members().hasLeft() && core.isLeader()) {
      env.schedule(LAST_ANSWERS_MILLIS, () -> {
        if (core.members().hasLeft()) {
          env.execute(left::tryComplete);
        }
      });
    } else if (core.members().hasLeft()) {
      env.execute(left::tryComplete);
    }
  }

  /** Ends the wait for the removal. */
  void endLeave(String why) {
    if (core.members().removed() || core.members().hasLeft()) {
      left.tryComplete();
    } else {
      left.tryFail(new UnknownOutcomeException("server '" + options.getNodeId() + "' has stopped, and its removal is"
        + " uncertain: " + why + ". If it is still a member, ask another server to remove it"));
    }
  }
}
