package io.rafty.vertx.internal.transport.link;

import io.rafty.vertx.internal.transport.exchange.RaftCall;
import io.rafty.vertx.internal.transport.wire.Frames;
import io.rafty.vertx.internal.transport.wire.WireLimits;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the open requests to one server, for each group that shares the connection. A group may use at most half of
 * the capacity that the other groups leave free. One unresponsive group therefore cannot block the others. If several
 * do so together, each other group can still send one command, in the room that is reserved for heartbeats. It can
 * send one batch instead, as long as half of that room is free.
 */
final class OpenRequests {

  private static final class Load {

    private int calls;
    private long bytes;

    private void add(int more, long weight) {
      calls += more;
      bytes += weight;
    }
  }

  /** Requests up to this weight are not limited by bytes: heartbeats, and renewals of locks, for example. */
  private static final int LIGHT = 4 * RaftCall.SMALL;

  private static final Load NOTHING = new Load();

  private final WireLimits limits;
  private final Load all = new Load();
  private final Map<String, Load> groups = new HashMap<>();

  OpenRequests(WireLimits limits) {
    this.limits = limits;
  }

  /** True if there is no room for this request. A batch needs room for its first command. */
  boolean full(PendingCall<?, ?> call) {
    boolean shared = isShared(call);
    Load own = shared ? groups.getOrDefault(call.group(), NOTHING) : NOTHING;
    boolean firstOfGroup = shared && own.calls == 0;
    boolean forwarded = call.isForwarded() && (!firstOfGroup || call.count() > 1);
    boolean command = forwarded && !firstOfGroup && PendingRequestOrdering.isCommand(call);
    // operators, read indexes and the first batch of a group may use half of the room for heartbeats
    int calls = command ? limits.commands() : limits.calls() - (forwarded ? limits.reserved() / 2 : 0);
    long bytes = command ? limits.commandBytes() : limits.bytes();
    return all.calls + own.calls >= calls
      || call.weight() > LIGHT * call.count() && all.bytes + own.bytes + counted(call) > bytes;
  }

  /** A group may allow a message that is larger than the room of its server, and must be able to send it. */
  private long counted(PendingCall<?, ?> call) {
    return call.weight() > limits.commandBytes() ? limits.commandBytes() / 2 : call.weight();
  }

  void begin(PendingCall<?, ?> call) {
    all.add(call.count(), counted(call));
    if (isShared(call)) {
      groups.computeIfAbsent(call.group(), first -> new Load()).add(call.count(), counted(call));
    }
  }

  void end(PendingCall<?, ?> call) {
    all.add(-call.count(), -counted(call));
    if (isShared(call)) {
      groups.computeIfPresent(call.group(), (group, load) -> {
        load.add(-call.count(), -counted(call));
        return load.calls == 0 ? null : load;
      });
    }
  }

  /** True if the request belongs to a group, and so shares the connection with other groups. */
  private static boolean isShared(PendingCall<?, ?> call) {
    return !call.group().equals(Frames.NO_GROUP);
  }

  @Override
  public String toString() {
    return all.calls + " requests and " + all.bytes + " bytes";
  }
}
