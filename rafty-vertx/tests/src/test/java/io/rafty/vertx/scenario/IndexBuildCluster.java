package io.rafty.vertx.scenario;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.SlowPasses;
import io.vertx.core.Future;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A simulated cluster of a service in which a test decides how long each server takes to build its index. */
public final class IndexBuildCluster {

  /** The code that a server runs. */
  public enum Code {
    INDEXED,
    WITHOUT_INDEX,
    /** Code whose digests differ from the digests of all other servers. */
    DIVERGED,
    /** Code that has added a field without declaring a version. */
    CHANGED_SCHEMA
  }

  record Shop(Map<Integer, Integer> prices) {
  }

  record LargerShop(Map<Integer, Integer> prices, Map<Integer, String> names) {
  }

  record Put(int item) implements Command<Void> {
  }

  private static final Service<Shop, Void> PLAIN = Service.create("shop", Shop.class)
    .command(Put.class, (shop, put, step) -> {
      shop.prices.put(put.item % 10, put.item);
      return null;
    });
  private static final Service<Shop, Void> INDEXED = PLAIN.index(Index.on("price", Shop::prices, cents -> cents));
  private static final Service<LargerShop, Void> CHANGED = Service.create("shop", LargerShop.class)
    .command(Put.class, (shop, put, step) -> {
      shop.prices.put(put.item % 10, put.item);
      return null;
    });

  public final SimCluster sim;
  private final Map<String, Code> codes = new HashMap<>();
  private int written;

  /** Starts the servers, and gives each a snapshot with data, from which it must build its index after a restart. */
  public IndexBuildCluster(long seed, List<String> ids, Code code, UnaryOperator<RaftOptions> options) {
    this(seed, Plant.NONE, ids, code, options);
  }

  public IndexBuildCluster(long seed, Plant plant, List<String> ids, Code code, UnaryOperator<RaftOptions> options) {
    sim = SimCluster.of(seed).plant(new SlowPasses(plant.nodes())).unwrapped().withUnfitCode().limits(options);
    ids.forEach(id -> sim.add(id, ids));
    sim.servers().forEach(server -> start(server, code, 0));
    sim.run(5_000);
    sim.await(write());
    sim.servers().forEach(server -> sim.await(server.node().snapshot()).close());
  }

  public SimServer leader() {
    return Story.leader(sim);
  }

  public Future<Void> write() {
    SimServer leader = leader();
    Service<?, ?> service = code(leader) == Code.CHANGED_SCHEMA ? CHANGED
      : code(leader) == Code.WITHOUT_INDEX ? PLAIN : INDEXED;
    return service.on(leader.node()).request(new Put(written++));
  }

  public Code code(SimServer server) {
    return codes.get(server.id());
  }

  public static boolean has(SimServer server, String condition) {
    return server.running() && server.node().conditions().stream().anyMatch(each -> each.kind().equals(condition));
  }

  public static boolean isBuilding(SimServer server) {
    return has(server, "index-building");
  }

  /** Kills the server if it runs, and starts it. Its build makes no progress for {@code buildMillis}. */
  public void start(SimServer server, Code code, long buildMillis) {
    server.kill();
    codes.put(server.id(), code);
    long buildFrom = sim.world().millis() + buildMillis;
    sim.machines(() -> switch (code) {
      case INDEXED, DIVERGED -> altered(INDEXED.newMachine(), buildFrom, code == Code.DIVERGED);
      case WITHOUT_INDEX -> PLAIN.newMachine();
      case CHANGED_SCHEMA -> CHANGED.newMachine();
    });
    server.start();
  }

  private StateMachine altered(StateMachine machine, long buildFrom, boolean diverged) {
    Class<?>[] interfaces = Stream.<Class<?>>iterate(machine.getClass(), type -> type != null, Class::getSuperclass)
      .flatMap(type -> Stream.of(type.getInterfaces())).distinct().toArray(Class<?>[]::new);
    return (StateMachine) Proxy.newProxyInstance(getClass().getClassLoader(), interfaces, (proxy, method, given) -> {
      if (diverged && method.getName().equals("stateDigest")) {
        return machine.stateDigest().map(digest -> OptionalLong.of(digest.orElseThrow() + 1));
      }
      if (method.getName().equals("maintainIndexes") && sim.world().millis() < buildFrom) {
        given[0] = withoutProgress((BooleanSupplier) given[0]);
      }
      try {
        return method.invoke(machine, given);
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
    });
  }

  /** Uses up each time slice as a real index build does, but lets the build make no progress. */
  private static BooleanSupplier withoutProgress(BooleanSupplier mayBuild) {
    return () -> {
      boolean hasTime = true;
      while (hasTime) {
        hasTime = mayBuild.getAsBoolean();
      }
      return false;
    };
  }
}
