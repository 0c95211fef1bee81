package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.peers.Peers;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.vertx.core.Completable;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Forwards a follower's commands to the leader, in their order. If the leader reads batches, the commands wait for the
 * next turn, and then share messages: a request and a response for each of them would double the cost of a command.
 */
final class CommandForwarder {

  /**
   * The first command of a batch arrives only with its last byte. A link of 1 Mbit/s needs 130 ms for this many bytes,
   * and every server accepts such a message, whatever its options are.
   */
  private static final int MAX_BATCH_BYTES = 16 << 10;

  record Command(Envelope envelope, int hops, boolean mayShare, Completable<Answer> handler) {

    boolean sharesWith(Command other) {
      return mayShare && other.mayShare && hops == other.hops && envelope.hasSameMachine(other.envelope);
    }
  }

  private final NodeContext context;
  private final Peers peers;
  private List<Command> waiting = new ArrayList<>();

  CommandForwarder(NodeContext context, Peers peers) {
    this.context = context;
    this.peers = peers;
  }

  /** The number of commands that wait for {@link #send}. */
  int size() {
    return waiting.size();
  }

  /** Forwards a command now or in the next turn. Does not throw: {@code handler} receives rejections, too. */
  void forward(Envelope envelope, int hops, Completable<Answer> handler) {
    boolean mayShare = (!waiting.isEmpty() || peers.leaderReadsBatches()) && mayShare(envelope);
    if (mayShare || !waiting.isEmpty()) {
      waiting.add(new Command(envelope, hops, mayShare, handler));
      context.wakeForEntries();
    } else {
      sendAlone(envelope, hops, handler);
    }
  }

  private boolean mayShare(Envelope envelope) {
    return envelope.length() <= MAX_BATCH_BYTES / 2
      && !(RequestLimits.mayBeUrgent(envelope.command().length()) && context.machine().isUrgent(envelope));
  }

  /** Sends the waiting commands. A command that a caller submits meanwhile waits for the next call. */
  void send() {
    if (waiting.isEmpty()) {
      return;
    }
    List<Command> commands = removeAll();
    for (int from = 0; from < commands.size(); ) {
      int to = endOfBatch(commands, from);
      if (to - from > 1 && peers.leaderReadsBatches()) {
        sendTogether(commands.subList(from, to));
      } else {
        commands.subList(from, to).forEach(each -> sendAlone(each.envelope, each.hops, each.handler));
      }
      from = to;
    }
  }

  /** The position after the last command that may share a message with the command at {@code from}. */
  static int endOfBatch(List<Command> commands, int from) {
    Command first = commands.get(from);
    int limit = Math.min(commands.size(), from + CommandBatchRequest.MAX_COMMANDS);
    int bytes = first.envelope.length();
    for (int end = from + 1; end < limit; end++) {
      Command next = commands.get(end);
      bytes += next.envelope.length();
      if (bytes > MAX_BATCH_BYTES || !first.sharesWith(next)) {
        return end;
      }
    }
    return limit;
  }

  private void sendAlone(Envelope envelope, int hops, Completable<Answer> handler) {
    try {
      peers.forward(Kind.COMMAND, envelope.toBuffer(), hops).map(Answer::read).onComplete(handler);
    } catch (RejectedException e) {
      handler.fail(e);
    }
  }

  private void sendTogether(List<Command> commands) {
    List<Buffer> bodies = new ArrayList<>(commands.size());
    List<Completable<Answer>> handlers = new ArrayList<>(commands.size());
    for (Command command : commands) {
      bodies.add(command.envelope.toBuffer());
      handlers.add(command.handler);
    }
    peers.forward(bodies, commands.getFirst().hops, handlers);
  }

  /** Rejects the waiting commands, because the node is about to stop. */
  void abandon(String why) {
    removeAll().forEach(command -> command.handler.fail(new RejectedException(Reason.STOPPED, why)));
  }

  private List<Command> removeAll() {
    List<Command> all = waiting;
    waiting = new ArrayList<>();
    return all;
  }
}
