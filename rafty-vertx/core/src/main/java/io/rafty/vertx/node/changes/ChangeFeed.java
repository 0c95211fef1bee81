package io.rafty.vertx.node.changes;

import io.rafty.vertx.ChangePage;
import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.node.commands.CommandRouter;
import io.rafty.vertx.node.reads.Reads;
import io.rafty.vertx.protocol.RaftCore;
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
 * Readers that wait for the next events of a state machine. The state keeps the events, and a reader only its number,
 * so a stalled one costs nothing here. All readers at one number share a call of the state machine, and its page.
 */
public final class ChangeFeed {

  /** Where a reader waits; of a service, it takes up to so many {@code pages} at once. */
  public record Position(String machine, long after, int pages) {
  }

  /** The readers at one place. */
  private static final class Group {

    private final Set<Promise<ChangePage>> readers = new LinkedHashSet<>();
    /** The count of commands at which the state machine was last asked. */
    private long askedAt = -1;
    private boolean asking;
    /** True if the readers have events that this server lacks. */
    private boolean ahead;
    /** For those, an entry with all that was committed when they came. */
    private long confirmedBy = Long.MAX_VALUE;
  }

  private final NodeContext context;
  private final RaftCore core;
  private final CommandRouter commands;
  private final Reads reads;
  private final Map<Position, Group> groups = new LinkedHashMap<>();
  private final List<String> services;
  private final List<String> replayingServices;
  private boolean confirming;
  /** When the readers are sent away, unless a leader is known by then. */
  private long deadline = Long.MAX_VALUE;

  public ChangeFeed(NodeContext context, RaftCore core, CommandRouter commands, Reads reads) {
    this.context = context;
    this.core = core;
    this.commands = commands;
    this.reads = reads;
    this.services = context.machine().kinds().services();
    this.replayingServices = services.stream().filter(name -> !context.machines().isTransactional(name)).toList();
  }

  /** Completes {@code reader} with the page that begins after that number, as soon as there is one. */
  public void await(Position place, Promise<ChangePage> reader) {
    reads.refuseWithoutState(place.machine);
    groups.computeIfAbsent(place, first -> new Group()).readers.add(reader);
    context.wake();
  }

  /** A reader waits no longer. */
  public void cancel(Position place, Promise<ChangePage> reader) {
    groups.computeIfPresent(place, (same, group) -> {
      group.readers.remove(reader);
      return group.readers.isEmpty() ? null : group;
    });
  }

  /** Called once a turn. A server that is cut off must not keep its readers from one that gets the events. */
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
      failAll(RejectedException.Reason.NO_LEADER, "this server has known no leader for "
        + context.options().getRequestTimeout() + " ms: continue on another one, or a little later");
    }
    deadline = deadline <= now ? Long.MAX_VALUE : deadline;
  }

  /** Called between two commands. */
  public void serve() {
    if (groups.isEmpty()) {
      return;
    }
    long applied = context.machine().commands();
    new LinkedHashMap<>(groups).forEach((place, group) -> {
      boolean confirmed = group.confirmedBy <= core.lastApplied();
      if (!group.asking && (group.askedAt != applied || confirmed)) {
        ask(place, group);
      }
    });
  }

  /**
   * A command of {@code Service.of} first waits for all due timers, which may emit more events than the state keeps.
   * That state can be read between two timers, so its readers keep pace.
   */
  public void serveDuring(Future<?> command) {
    if (!replayingServices.isEmpty() && !command.isComplete()) {
      new LinkedHashMap<>(groups).forEach((place, group) -> {
        if (!group.asking && replayingServices.contains(place.machine)) {
          ask(place, group);
          // the command itself may emit later
          group.askedAt = -1;
        }
      });
      context.after(1, () -> serveDuring(command));
    }
  }

  private void ask(Position place, Group group) {
    boolean confirmed = group.confirmedBy <= core.lastApplied();
    group.asking = true;
    group.askedAt = context.machine().commands();
    context.ask(() -> read(place.machine, place.after, services.contains(place.machine) ? place.pages : 1),
      page -> found(place, group, page, confirmed), failure -> end(place, group, Future.failedFuture(failure)));
  }

  /** Joins further pages only while they come at once, so that no command can be applied between them. */
  private Future<ChangePage> read(String name, long after, int pages) {
    Future<ChangePage> first = context.machines().read(name, "changesAfter()", machine -> machine.changesAfter(after))
      .map(Objects::requireNonNull);
    if (pages == 1 || !first.succeeded() || first.result().first() != after + 1
      || after + first.result().events().size() >= first.result().last()) {
      return first;
    }
    List<Buffer> events = new ArrayList<>(first.result().events());
    return read(name, after + events.size(), pages - 1).map(rest -> {
      events.addAll(rest.events());
      return new ChangePage(after + 1, events, rest.last());
    });
  }

  private void found(Position place, Group group, ChangePage page, boolean confirmed) {
    group.asking = false;
    group.ahead = place.after() > page.last();
    if (group.ahead ? confirmed : place.after() < page.last() && page.first() - 1 != place.after()) {
      end(place, group, Future.failedFuture(new ChangesLostException(place.after(), page.last())));
    } else if (!group.ahead && !page.events().isEmpty()) {
      end(place, group, Future.succeededFuture(page));
    } else if (group.ahead) {
      confirm();
    } else {
      group.confirmedBy = Long.MAX_VALUE;
    }
    if (group.askedAt != context.machine().commands()) {
      context.wake();
    }
  }

  /** Either this server is behind the one that its readers come from, or they have the events of another history. */
  private void confirm() {
    if (confirming || groups.values().stream().noneMatch(ChangeFeed::isInDoubt)) {
      return;
    }
    List<Group> doubted = groups.values().stream().filter(ChangeFeed::isInDoubt).toList();
    confirming = true;
    Promise<Buffer> answer = Promise.promise();
    commands.readIndexes().readIndex(context.now(), true, answer);
    context.back(answer.future().map(index -> index.getLong(0)), (index, failure) -> {
      if (failure == null) {
        doubted.forEach(group -> group.confirmedBy = index);
        context.wake();
      }
      context.after(context.options().getHeartbeatInterval(), () -> {
        confirming = false;
        confirm();
      });
    });
  }

  private static boolean isInDoubt(Group group) {
    return group.ahead && group.confirmedBy == Long.MAX_VALUE;
  }

  private void end(Position place, Group group, Future<ChangePage> outcome) {
    groups.remove(place, group);
    List.copyOf(group.readers).forEach(reader -> reader.handle(outcome));
    group.readers.clear();
  }

  /** The node stops, or its state machine has failed. */
  public void abandon(String why) {
    failAll(RejectedException.Reason.STOPPED, why);
  }

  private void failAll(RejectedException.Reason reason, String why) {
    new LinkedHashMap<>(groups).forEach((place, group) ->
      end(place, group, Future.failedFuture(new RejectedException(reason, why))));
  }
}
