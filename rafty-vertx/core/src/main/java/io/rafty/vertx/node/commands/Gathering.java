package io.rafty.vertx.node.commands;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.node.Env;
import io.vertx.core.Completable;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Holds commands back until the leader's earlier entries are committed, if many groups of the server are busy. Load
 * that is spread over many groups otherwise gives each command its own messages, write and turns, which cost several
 * times as much as the command. A single group needs no help: its commands meet in one turn. To the protocol, a held
 * command is one that arrives later.
 */
final class Gathering {

  /** With fewer leaders at work, it is faster to send each command at once. */
  private static final int CROWD = 16;

  /** So many commands, or bytes, are worth their own messages. */
  private static final int ENOUGH_COMMANDS = 64;
  private static final int ENOUGH_BYTES = 64 << 10;

  /** The arguments of an attempt that is held. */
  record Command(Buffer body, int hops, Completable<Buffer> handler) {
  }

  private final AtomicInteger busyLeaders;
  private final long patience;
  private final ObjLongConsumer<Command> perform;
  private final Queue<Command> held = new ArrayDeque<>();
  private long bytes;
  private long since;
  private boolean busy;
  private int releases;

  /**
   * Creates the gathering of one node.
   *
   * @param busyLeaders counts the nodes of the server that wait for a commit
   * @param patience    after so many milliseconds, the next turn releases the commands even without a commit
   * @param perform     receives each released command, and the time
   */
  Gathering(AtomicInteger busyLeaders, long patience, ObjLongConsumer<Command> perform) {
    this.busyLeaders = busyLeaders;
    this.patience = patience;
    this.perform = perform;
  }

  /** True if the next command must be held. It never overtakes one that is. */
  boolean holds() {
    return !held.isEmpty() || busy && busyLeaders.get() >= CROWD;
  }

  void hold(long now, Command command) {
    since = held.isEmpty() ? now : since;
    held.add(command);
    bytes += command.body.length();
    // a caller that retries during a release must see its rejection at once, or the release would never end
    if (releases > 0 || held.size() >= ENOUGH_COMMANDS || bytes >= ENOUGH_BYTES) {
      release(now);
    }
  }

  /** Called before each turn. A leader that awaits a commit has one at least for each heartbeat. */
  void turn(Env env, BooleanSupplier awaitsCommit) {
    if (!held.isEmpty() && (!awaitsCommit.getAsBoolean() || env.now() - since >= patience)) {
      busy(false);
      release(env.now());
    }
    busy(awaitsCommit.getAsBoolean());
  }

  private void busy(boolean now) {
    if (busy != now) {
      busy = now;
      busyLeaders.addAndGet(now ? 1 : -1);
    }
  }

  void release(long now) {
    releases++;
    while (!held.isEmpty()) {
      Command next = held.remove();
      bytes -= next.body.length();
      perform.accept(next, now);
    }
    releases--;
  }

  /** The node is about to stop. Held commands are in no log. */
  void abandon(String why) {
    busy(false);
    while (!held.isEmpty()) {
      held.remove().handler.fail(new RejectedException(RejectedException.Reason.STOPPED, why));
    }
  }
}
