package io.rafty.vertx.sim;

import io.rafty.vertx.Internals;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Gives each node a small session table and a heap. It uses reflection, because the nodes may be mutated classes. */
public final class SmallTables implements ChangedEnv {

  /** The most sessions and keys in a table. */
  public static final int SESSIONS = 100;

  private static final long NUMBERS = 1 << 20;
  private static final long ANSWER_BYTES = 300;
  private static final String TABLE = "context.machine.table";

  private final Nodes nodes;
  private final Function<String, HeapUsage> heaps;

  /** Wraps these nodes. {@code heaps} is called with the id of each server that starts. */
  public SmallTables(Nodes nodes, Function<String, HeapUsage> heaps) {
    this.nodes = nodes;
    this.heaps = heaps;
  }

  @Override
  public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                       PeersProvider peers) {
    HeapUsage heap = heaps.apply(options.getNodeId());
    RaftNode node =
      nodes.node(ChangedEnv.with(env, Map.of("heapUsage", none -> heap)), options, log, snapshots, machine, peers);
    Object sessions = value(node, "context.machine");
    Class<?> limits = value(node, TABLE + ".limits").getClass();
    try {
      Constructor<?> create = limits.getDeclaredConstructor(int.class, long.class, long.class);
      Method limit = sessions.getClass().getDeclaredMethod("limitedTo", limits);
      create.setAccessible(true);
      limit.setAccessible(true);
      limit.invoke(sessions, create.newInstance(SESSIONS, NUMBERS, ANSWER_BYTES));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
    return node;
  }

  private static Object value(Object root, String path) {
    return Objects.requireNonNull(Internals.get(root, path));
  }

  public static boolean keepsDigests(SimServer server) {
    return Internals.isSet(server.node(), TABLE + ".keepsDigests");
  }

  public static boolean hasDigests(SimServer server) {
    return Internals.isSet(server.node(), TABLE + ".digests.queues");
  }

  /** Everything in a server's table that decides whether a key is applied. */
  static List<String> describe(SimServer server) {
    Object table = value(server.node(), TABLE);
    List<String> lines = new ArrayList<>(List.of("digests: " + keepsDigests(server),
      "time: " + value(table, "time"), "forgotten: " + value(table, "forgotten"), "keys: " + value(table, "keys")));
    for (String part : List.of("withoutAnswers", "withAnswers")) {
      ((Map<?, ?>) value(table, part)).forEach((id, session) -> lines.add(id + " " + value(session, "lastUsed")
        + " " + value(session, "lastApplied") + " " + value(session, "floor")));
    }
    for (Object queue : (List<?>) value(table, "digests.queues")) {
      for (Object chunk : (List<?>) value(queue, "chunks")) {
        lines.add(value(chunk, "bounds") + Arrays.toString(
          Arrays.copyOf((long[]) value(chunk, "digests"), (int) Internals.number(chunk, "size"))));
      }
    }
    return lines;
  }
}
