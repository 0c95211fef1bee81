package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.message.CommandBatchResponse;
import io.rafty.vertx.message.CommandResponse;
import io.vertx.core.Handler;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the outcomes of one forwarded batch. The small results of consecutive commands share a response if they arise
 * in the same task. No outcome waits for a later command, which may be held until the follower has reacted to it.
 */
final class BatchResponder {

  /**
   * The transport never drops a response of up to 1 KiB for each command. A larger result gets a response of its own,
   * so that it meets the limits of memory and size alone, as the result of a single command does.
   */
  private static final int MAX_SHARED_BYTES = 960;

  private final Env env;
  private final Handler<CommandBatchResponse> responses;
  private List<CommandResponse> unsent = new ArrayList<>();
  private int firstUnsent;
  private int open;

  BatchResponder(Env env, int commands, Handler<CommandBatchResponse> responses) {
    this.env = env;
    this.open = commands;
    this.responses = responses;
  }

  /** Called once for each position in the batch, with an answer or a failure. */
  void respond(int position, Answer answer, @Nullable Throwable failure) {
    boolean shares = failure == null && answer.length() <= MAX_SHARED_BYTES;
    // a transport that sends a response may read further requests, which may end further commands of this batch
    while (!unsent.isEmpty() && !(shares && position == firstUnsent + unsent.size())) {
      send();
    }
    firstUnsent = position - unsent.size();
    unsent.add(failure == null ? CommandResponse.result(answer.toBuffer()) : CommandResponse.failure(failure));
    open--;
    if (!shares || open == 0) {
      send();
    } else if (unsent.size() == 1) {
      env.pass(this::send);
    }
  }

  private void send() {
    if (!unsent.isEmpty()) {
      CommandBatchResponse response = new CommandBatchResponse(firstUnsent, unsent, open == 0);
      unsent = new ArrayList<>();
      responses.handle(response);
    }
  }
}
