package io.rafty.vertx.internal.node;

import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** Calls that the protocol has not answered yet. Each has a number, which the protocol's reply names. */
public final class PendingReplies implements NodeLoopParticipant {

  private record Call<T>(Promise<T> promise, Function<Ready.Reply, T> answer) {

    void end(Ready.Reply reply) {
      if (reply instanceof Ready.Refusal refusal) {
        promise.fail(refusal.reason());
      } else if (reply instanceof Ready.UnknownReply unknown) {
        promise.fail(new UnknownOutcomeException(unknown.why()));
      } else {
        promise.complete(answer.apply(reply));
      }
    }
  }

  private final NodeContext context;
  private final RaftCore core;
  private final Map<Long, Call<?>> calls = new HashMap<>();
  private long lastNumber;

  public PendingReplies(NodeContext context, RaftCore core) {
    this.context = context;
    this.core = core;
  }

  public Future<AppendEntriesResponse> append(AppendEntries request) {
    Promise<AppendEntriesResponse> promise = context.env().promise();
    boolean heartbeat = request.entries().isEmpty() && request.leaderCommit() <= core.appliedState().commitIndex();
    core.receive(context.now(), open(promise, reply -> ((Ready.AppendReply) reply).response()), request);
    if (heartbeat) {
      context.wake();
    } else {
      context.wakeForEntries();
    }
    return promise.future();
  }

  public Future<RequestVoteResponse> vote(RequestVote request) {
    return number(reply -> ((Ready.VoteReply) reply).response(), call -> core.receive(context.now(), call, request));
  }

  public Future<JoinResponse> join(JoinRequest request) {
    return number(reply -> ((Ready.JoinReply) reply).response(), call -> core.receive(context.now(), call, request));
  }

  /** Asks for the read index, on behalf of this server or of another one. */
  public Future<Long> readIndex() {
    return number(reply -> ((Ready.ReadReply) reply).index(), call -> core.readIndex(context.now(), call));
  }

  public Future<InstallSnapshotResponse> snapshot(LongConsumer input) {
    return number(reply -> ((Ready.SnapshotReply) reply).response(), input);
  }

  /** A request of an operator. */
  public Future<Buffer> operation(CommandRequest.Kind kind, Buffer body) {
    return number(reply -> ((Ready.OperationReply) reply).result(),
      call -> core.receive(context.now(), call, kind, body));
  }

  private <T> Future<T> number(Function<Ready.Reply, T> answer, LongConsumer input) {
    Promise<T> promise = context.env().promise();
    input.accept(open(promise, answer));
    context.wake();
    return promise.future();
  }

  private <T> long open(Promise<T> promise, Function<Ready.Reply, T> answer) {
    calls.put(++lastNumber, new Call<>(promise, answer));
    return lastNumber;
  }

  @Override
  public void turn(Ready ready) {
    for (int i = 0; i < ready.replies().size(); i++) {
      calls.remove(ready.replies().get(i).call()).end(ready.replies().get(i));
    }
  }

  /** The node stops: all open calls fail with an unknown outcome. */
  @Override
  public void abandon(String why) {
    List<Call<?>> waiting = List.copyOf(calls.values());
    calls.clear();
    waiting.forEach(call -> call.promise().fail(new UnknownOutcomeException(why)));
  }
}
