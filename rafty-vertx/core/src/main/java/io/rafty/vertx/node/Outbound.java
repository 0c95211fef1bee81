package io.rafty.vertx.node;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.protocol.Ready;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Calls to other servers. Timeouts use the node's own clock, so a peer that never answers costs only a little memory.
 * Entries and chunks of snapshots have none, because a link may be slow: their senders limit how many are in flight,
 * and ask for those that are overdue.
 */
final class Outbound {

  private final Env env;
  private final NodeThread thread;
  private final RaftCore core;
  private final PeerCache peerCache;
  private final Instrumentation instrumentation;
  private final Runnable input;
  private final String application;
  private final Calls messages;
  private final Calls commands;
  private final Invitations invitations;

  /**
   * Creates the calls of one node.
   *
   * @param input called when the protocol has received an answer
   */
  Outbound(NodeContext context, RaftCore core, PeerCache peerCache, Instrumentation instrumentation, Runnable input) {
    this.env = context.env();
    this.thread = context.thread();
    this.core = core;
    this.peerCache = peerCache;
    this.instrumentation = instrumentation;
    this.input = input;
    this.invitations = new Invitations(context, core, input);
    this.application = context.machine().application();
    this.messages = new Calls(context.options().getMaxElectionTimeout());
    this.commands = new Calls(context.options().getRequestTimeout());
  }

  void send(Ready.Send message) {
    if (message instanceof Ready.SendAppend append) {
      append(append);
    } else if (message instanceof Ready.SendVote vote) {
      call(() -> peerCache.at(vote.address(), env.now()).requestVote(vote.message()),
        response -> core.answered(env.now(), vote, response), () -> { });
    } else if (message instanceof Ready.SendJoin join) {
      call(() -> peerCache.at(join.address(), env.now()).join(join.message().withApplication(application)),
        response -> core.answered(env.now(), join, response), () -> core.lost(env.now(), join));
    } else if (message instanceof Ready.WarmUp way) {
      // opens a connection early; exceptions and failures are ignored
      thread.ask(() -> {
        peerCache.at(way.address(), env.now()).warmUp();
        return Future.succeededFuture();
      });
    }
  }

  /** A late answer counts like any other. */
  private void append(Ready.SendAppend append) {
    int entries = append.message().entries().size();
    Runnable lost = () -> {
      core.lost(env.now(), append);
      input.run();
    };
    Optional<Calls.Call> timed = entries == 0 ? Optional.of(messages.begin(env.now(), lost)) : Optional.empty();
    Consumer<AppendEntriesResponse> answered = instrumentation.asking(append.to(), entries,
      response -> core.answered(env.now(), append, response));
    thread.ask(() -> invitations.unlessKnown(append.address(),
      peerCache.at(append.address(), env.now()).appendEntries(append.message())), response -> {
      timed.ifPresent(messages::end);
      answered.accept(response);
      input.run();
    }, failure -> {
      if (timed.map(messages::end).orElse(true)) {
        lost.run();
      }
    });
  }

  /** Sends a chunk of a snapshot. */
  void install(Ready.Install install, InstallSnapshot piece, Consumer<InstallSnapshotResponse> answered,
               Runnable lost) {
    thread.ask(() -> peerCache.at(install.address(), env.now()).installSnapshot(piece), response -> {
      answered.accept(response);
      input.run();
    }, failure -> lost.run());
  }

  private <T> void call(Supplier<Future<T>> request, Consumer<T> answered, Runnable lost) {
    Runnable failed = () -> {
      lost.run();
      input.run();
    };
    Calls.Call call = messages.begin(env.now(), failed);
    thread.ask(request, response -> {
      if (messages.end(call)) {
        answered.accept(response);
        input.run();
      }
    }, failure -> {
      if (messages.end(call)) {
        failed.run();
      }
    });
  }

  /** Forwards a request to the leader. */
  Future<Buffer> forward(String address, CommandRequest request) {
    Promise<Buffer> promise = env.promise();
    promise.future().onFailure(failure -> suspect());
    Calls.Call call = commands.begin(env.now(), () -> promise.fail(new UnknownOutcomeException(
      "the leader at " + address + " did not answer in time; the request may still take effect")));
    thread.ask(() -> peerCache.at(address, env.now()).command(request), response -> {
      if (commands.end(call)) {
        response.toFuture().onComplete(promise::complete, failure -> promise.fail(forCaller(address, failure)));
      }
    }, failure -> {
      if (commands.end(call)) {
        promise.fail(new UnknownOutcomeException("the connection to the leader at " + address
          + " failed; the request may still take effect: " + failure.getMessage()));
      }
    });
    return promise.future();
  }

  /** A new server at the address of a dead leader is not the caller's mistake: an election will follow. */
  private static Throwable forCaller(String address, Throwable failure) {
    return failure instanceof RejectedException rejected && rejected.reason() == Reason.FOREIGN_CLUSTER
      ? new RejectedException(Reason.NO_LEADER, "the leader is no longer at " + address + ": retry a little later")
      : failure;
  }

  /** A failed forward is an early sign that the leader is gone: followers of an idle leader notice that late. */
  void suspect() {
    if (core.suspect(env.now())) {
      input.run();
    }
  }

  /** The number of forwarded requests that are not answered yet. */
  int forwarded() {
    return commands.size();
  }

  void expire(long now) {
    messages.expire(now);
    commands.expire(now);
  }

  long deadline() {
    return Math.min(messages.deadline(), commands.deadline());
  }

  /** The node stops: the outcome of forwarded requests stays unknown. */
  void abandon() {
    commands.expire(Long.MAX_VALUE);
  }
}
