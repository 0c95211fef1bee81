package io.rafty.vertx.internal.util;

import io.rafty.vertx.BatchStateMachine;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Sharing;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.RaftMeasurements;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * All code that an application gives to the node of one server. While the fault is switched on ({@code armed}), one
 * method of that code misbehaves.
 */
final class FaultyApplication implements Plant, Nodes {

  static final String SERVER = "1";
  /** The only command at which a faulty codec misbehaves. */
  static final String GARBAGE = "garbage";

  /** The interfaces that applications implement. A subtype comes before its supertype. */
  static final List<Class<?>> TYPES = List.of(DiskStateMachine.class, BatchStateMachine.class, StateMachine.class,
    ChunkSource.class, Codec.class, Handler.class, RaftMeasurements.class, Log.class, SnapshotStore.class,
    SnapshotStore.Writer.class, SnapshotStore.Reader.class, PeersProvider.class, Peer.class);

  private final Class<?> type;
  private final String method;
  private final Misbehaviour misbehaviour;
  private final List<String> reports = new ArrayList<>();
  private boolean armed;
  private int calls;

  FaultyApplication(Class<?> type, String method, Misbehaviour misbehaviour) {
    this.type = type;
    this.method = method;
    this.misbehaviour = misbehaviour;
  }

  void arm(boolean on) {
    armed = on;
  }

  /** How often the method has misbehaved. */
  int calls() {
    return calls;
  }

  @SuppressWarnings("unchecked") // the proxy implements an interface of the object, and callers use only that interface
  private <T> T wrapped(T part) {
    if (part instanceof Future<?> future) {
      return (T) future.map(this::wrapped);
    }
    if (part instanceof Optional<?> optional) {
      return (T) optional.map(this::wrapped);
    }
    return TYPES.stream().filter(each -> each.isInstance(part)).findFirst()
      .map(each -> (T) Forwarders.of(each, (proxy, called, arguments) -> call(each, part, called, arguments)))
      .orElse(part);
  }

  private Object call(Class<?> of, Object target, Method called, Object[] arguments) throws Throwable {
    // a leader whose codec fails at every command is right to refuse them all
    boolean spared = called.getName().equals("command") && of == Codec.class
      && !GARBAGE.equals(arguments[0].toString());
    if (armed && of == type && called.getName().equals(method) && !spared) {
      calls++;
      return misbehaviour.play();
    }
    if (called.getName().equals("commandCodec")) {
      return Optional.of(wrapped(Codec.text()));
    }
    try {
      return wrapped(called.invoke(target, arguments));
    } catch (InvocationTargetException thrown) {
      throw thrown.getCause();
    }
  }

  /**
   * Gives the machine a version if {@code versionReached} is under test, since a node calls that method only on a state
   * machine with a version.
   */
  private StateMachine versioned(StateMachine machine) {
    if (!method.equals("versionReached")) {
      return machine;
    }
    Class<? extends StateMachine> kind = machine instanceof DiskStateMachine ? DiskStateMachine.class
      : StateMachine.class;
    return Forwarders.of(kind, (proxy, called, arguments) ->
      called.getName().equals("machineVersion") ? 1 : called.invoke(machine, arguments));
  }

  @Override
  public boolean excuses(SimServer server) {
    return server.id().equals(SERVER) && calls > 0;
  }

  @Override
  public Nodes nodes() {
    return this;
  }

  @Override
  public RaftNode node(Env env, RaftOptions options, Log log, SnapshotStore snapshots, StateMachine machine,
                       PeersProvider peers) {
    if (!options.getNodeId().equals(SERVER)) {
      return PLAIN.node(env, options, log, snapshots, versioned(machine), peers);
    }
    RaftNode node = PLAIN.node(recording(env), options, wrapped(log), wrapped(snapshots), wrapped(versioned(machine)),
      wrapped(peers)).onChange(wrapped(state -> { })).onEvent(wrapped(event -> { }));
    node.measure(wrapped(RaftMeasurements.NONE));
    return node.onConditions(conditions -> conditions.forEach(condition -> reports.add(condition.detail())));
  }

  private Env recording(Env env) {
    return Forwarders.of(Env.class, (proxy, called, arguments) -> {
      if (called.getName().equals("log")) {
        reports.add(arguments[1] + " " + arguments[2]);
      }
      try {
        return called.invoke(env, arguments);
      } catch (InvocationTargetException thrown) {
        throw thrown.getCause();
      }
    });
  }

  /** True if one log line or condition has named both the method and its misbehaviour. */
  boolean isNamed() {
    String name = type.getName().substring(type.getPackageName().length() + 1).replace('$', '.') + "." + method + "()";
    return reports.stream().anyMatch(report -> report.contains(name) && misbehaviour.isShownBy(report));
  }

  /** The log lines and conditions of the faulty server. */
  List<String> reports() {
    return reports;
  }

  @Override
  public Log log(Disk disk, int segmentBytes) {
    return PLAIN.log(disk, segmentBytes);
  }

  @Override
  public SnapshotStore snapshots(Disk disk) {
    return PLAIN.snapshots(disk);
  }

  @Override
  public StateMachine shared() {
    return PLAIN.shared();
  }

  @Override
  public Sharing sharing(Env env, RaftNode node, SharedDataOptions options) {
    return PLAIN.sharing(env, node, options);
  }
}
