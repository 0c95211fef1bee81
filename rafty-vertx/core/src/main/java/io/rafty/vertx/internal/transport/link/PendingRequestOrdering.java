package io.rafty.vertx.internal.transport.link;

import io.rafty.vertx.internal.transport.exchange.RaftCall;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.InstallSnapshot;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks a link's pending requests, and decides which new requests may overtake them. Confined to the link's context.
 */
public final class PendingRequestOrdering {

  /** On a slow link, more bytes than this delay other messages noticeably. */
  static final int BULK_BYTES = 64 << 10;

  private static final int LIGHT_REQUEST_BYTES = 4 * RaftCall.SMALL;

  /** For each group, the newest pending request with entries or with a snapshot chunk. */
  private final Map<String, PendingCall<?, ?>> data = new HashMap<>();
  /** For each group, the newest pending request with a command. */
  private final Map<String, PendingCall<?, ?>> commands = new HashMap<>();
  private long bytes;

  public void begin(PendingCall<?, ?> call) {
    bytes += call.weight() - RaftCall.SMALL;
    if (isCommand(call)) {
      commands.put(call.group(), call);
    } else if (isData(call)) {
      data.put(call.group(), call);
    }
  }

  @SuppressWarnings("ReferenceEquality") // a promise identifies its call
  public void end(PendingCall<?, ?> call) {
    bytes -= call.weight() - RaftCall.SMALL;
    Map<String, PendingCall<?, ?>> newest = isCommand(call) ? commands : data;
    PendingCall<?, ?> found = newest.get(call.group());
    if (found != null && found.promise() == call.promise()) {
      newest.remove(call.group());
    }
  }

  public boolean isCongested() {
    return bytes > BULK_BYTES;
  }

  /** True if a request is small, and is valid even if it arrives before all pending requests. */
  public boolean mayOvertake(PendingCall<?, ?> call) {
    if (isCommand(call)) {
      return call.weight() <= LIGHT_REQUEST_BYTES && !commands.containsKey(call.group());
    }
    return call.weight() <= LIGHT_REQUEST_BYTES && !isData(call) && predecessor(call).isEmpty();
  }

  /** The pending request that must arrive first, or the follower would reject this request. */
  Optional<PendingCall<?, ?>> predecessor(PendingCall<?, ?> call) {
    return Optional.<PendingCall<?, ?>>ofNullable(data.get(call.group()))
      .filter(open -> continues(open.request(), call.request()));
  }

  private static boolean continues(Object earlier, Object later) {
    if (earlier instanceof AppendEntries first && later instanceof AppendEntries second) {
      return first.term() == second.term() && first.prevLogIndex() + first.entries().size() == second.prevLogIndex();
    }
    return earlier instanceof InstallSnapshot && later instanceof InstallSnapshot;
  }

  static boolean isCommand(PendingCall<?, ?> call) {
    return call.request() instanceof CommandBatchRequest
      || (call.request() instanceof CommandRequest request && request.kind() == CommandRequest.Kind.COMMAND);
  }

  private static boolean isData(PendingCall<?, ?> call) {
    return call.request() instanceof InstallSnapshot
      || (call.request() instanceof AppendEntries append && !append.entries().isEmpty());
  }
}
