package io.rafty.vertx.internal.node.reads;

import io.rafty.vertx.ChangePage;
import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Tracks the readers that wait for the next events of a state machine. The state machine stores the events, and a
 * reader holds only its position, so a stalled reader costs nothing here. All readers at the same position share one
 * call to the state machine, and the resulting page.
 */
public final class WaitingEventReaders {

  /** A reader's position. If the state machine is a service, the reader takes up to {@code pages} pages at once. */
  public record Position(String machine, long after, int pages) {
  }

  /** The readers at one position. */
  private static final class Group {

    private final Set<Promise<ChangePage>> readers = new LinkedHashSet<>();
    /** The number of applied commands when the state machine was last asked. */
    private long askedAt = -1;
    private boolean asking;
    /** True if the readers have events that this server lacks. */
    private boolean ahead;
    /**
     * A read index that covers all entries that were committed when the readers arrived. Used only if {@code ahead}.
     */
    private long confirmedBy = Long.MAX_VALUE;
  }

  private final NodeContext context;
  private final RaftCore core;
  private final CommandRouter commands;
  private final Reads reads;
  private final Map<Position, Group> groups = new LinkedHashMap<>();
  private final List<String> services;
  private boolean confirming;
  /** When the readers are rejected, unless a leader is known by then. */
  private long deadline = Long.MAX_VALUE;

  public WaitingEventReaders(NodeContext context, RaftCore core, CommandRouter commands, Reads reads) {
    this.context = context;
    this.core = core;
    this.commands = commands;
    this.reads = reads;
    this.services = List.copyOf(context.machines().transactional().keySet());
  }

  /** Completes {@code reader} with the page that follows its position, as soon as there is such a page. */
  public void await(Position position, Promise<ChangePage> reader) {
    reads.refuseWithoutState(position.machine);
    groups.computeIfAbsent(position, first -> new Group()).readers.add(reader);
    context.wake();
  }

  /** Removes a waiting reader. */
  public void cancel(Position position, Promise<ChangePage> reader) {
    groups.computeIfPresent(position, (same, group) -> {
      group.readers.remove(reader);
      return group.readers.isEmpty() ? null : group;
    });
  }

  /** Called once per turn. A partitioned server must release its readers, so that they can move to another server. */
  public void watchLeader() {
    if (groups.isEmpty() || !core.leaderId().isEmpty()) {
      deadline = Long.MAX_VALUE;
    } else if (deadline == Long.MAX_VALUE) {
      deadline = context.now() + context.options().getRequestTimeout();
    }
  }

  /** When {@link #tick} must be called next. */
  public long deadline() {
    return deadline;
  }

  public void tick(long now) {
    if (deadline <= now && core.leaderId().isEmpty()) {
      failAll(RejectedException.Reason.NO_LEADER, "this server has had no leader for "
        + context.options().getRequestTimeout() + " ms: continue on another server, or retry a little later");
    }
    deadline = deadline <= now ? Long.MAX_VALUE : deadline;
  }

  /** Asks the state machines for the next events of the waiting readers. Called between two commands. */
  public void serve() {
    if (groups.isEmpty()) {
      return;
    }
    long applied = context.machine().commands();
    new LinkedHashMap<>(groups).forEach((position, group) -> {
      boolean confirmed = group.confirmedBy <= core.lastApplied();
      if (!group.asking && (group.askedAt != applied || confirmed)) {
        ask(position, group);
      }
    });
  }

  private void ask(Position position, Group group) {
    boolean confirmed = group.confirmedBy <= core.lastApplied();
    group.asking = true;
    group.askedAt = context.machine().commands();
    context.ask(() -> read(position.machine, position.after, services.contains(position.machine) ? position.pages : 1),
      page -> found(position, group, page, confirmed), failure -> end(position, group, Future.failedFuture(failure)));
  }

  /**
   * Reads up to {@code pages} pages. Further pages are appended only while the state machine returns them
   * synchronously, so that no command is applied between them, and while their numbers have no gap.
   */
  private Future<ChangePage> read(String name, long after, int pages) {
    Future<ChangePage> first = context.machines().read(name, "changesAfter()", machine -> machine.changesAfter(after))
      .map(Objects::requireNonNull);
    if (pages == 1 || !first.succeeded() || first.result().first() != after + 1
      || after + first.result().events().size() >= first.result().last()) {
      return first;
    }
    List<Buffer> events = new ArrayList<>(first.result().events());
    return read(name, after + events.size(), pages - 1).map(rest -> {
      if (rest.first() != rest.previous() + 1) {
        return first.result();
      }
      events.addAll(rest.events());
      return new ChangePage(after + 1, events, rest.last(), first.result().previous());
    });
  }

  private void found(Position position, Group group, ChangePage page, boolean confirmed) {
    group.asking = false;
    group.ahead = position.after() > page.last();
    if (group.ahead ? confirmed : position.after() < page.last() && page.previous() != position.after()) {
      end(position, group, Future.failedFuture(new ChangesLostException(position.after(), page.last())));
    } else if (!group.ahead && !page.events().isEmpty()) {
      end(position, group, Future.succeededFuture(page));
    } else if (group.ahead) {
      confirm();
    } else {
      group.confirmedBy = Long.MAX_VALUE;
    }
    if (group.askedAt != context.machine().commands()) {
      context.wake();
    }
  }

  /**
   * Requests a read index for the readers that are ahead of this server. It shows whether this server merely lags
   * behind their previous server, or their events come from another history.
   */
  private void confirm() {
    if (confirming || groups.values().stream().noneMatch(WaitingEventReaders::needsReadIndex)) {
      return;
    }
    List<Group> unconfirmed = groups.values().stream().filter(WaitingEventReaders::needsReadIndex).toList();
    confirming = true;
    Promise<Buffer> answer = Promise.promise();
    commands.readIndexes().readIndex(context.now(), true, answer);
    context.back(answer.future().map(index -> index.getLong(0)), (index, failure) -> {
      if (failure == null) {
        unconfirmed.forEach(group -> group.confirmedBy = index);
        context.wake();
      }
      context.after(context.options().getHeartbeatInterval(), () -> {
        confirming = false;
        confirm();
      });
    });
  }

  private static boolean needsReadIndex(Group group) {
    return group.ahead && group.confirmedBy == Long.MAX_VALUE;
  }

  private void end(Position position, Group group, Future<ChangePage> outcome) {
    groups.remove(position, group);
    List.copyOf(group.readers).forEach(reader -> reader.handle(outcome));
    group.readers.clear();
  }

  /** Fails all readers, because the node is stopping or its state machine has failed. */
  public void abandon(String why) {
    failAll(RejectedException.Reason.STOPPED, why);
  }

  private void failAll(RejectedException.Reason reason, String why) {
    new LinkedHashMap<>(groups).forEach((position, group) ->
      end(position, group, Future.failedFuture(new RejectedException(reason, why))));
  }
}
