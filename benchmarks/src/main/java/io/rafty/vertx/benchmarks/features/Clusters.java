package io.rafty.vertx.benchmarks.features;

import io.rafty.vertx.benchmarks.contenders.BankService;
import io.rafty.vertx.benchmarks.contenders.Groups;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.report.Names;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The clusters of one JVM. Each starts when the first row needs it, and ends with the process. */
public final class Clusters {

  /** A typical round trip between the zones of a cloud region. */
  private static final int ZONES_ROUND_TRIP_MILLIS = 2;

  /**
   * With the default of ten minutes, the digests of the keys would fill their share of the heap, and the leader would
   * reject new keys.
   */
  private static final long KEYS_TIMEOUT_MILLIS = 60_000;

  private interface Starter<T> {

    T start(Setup setup) throws InterruptedException;
  }

  private final Path folder;
  private final Map<String, Object> started = new HashMap<>();

  public Clusters(Path folder) {
    this.folder = folder;
  }

  private <T> T once(String name, Class<T> type, Starter<T> starter) throws InterruptedException {
    if (!started.containsKey(name)) {
      started.put(name, starter.start(Setup.of(3, true, true, folder.resolve(name))));
    }
    return type.cast(started.get(name));
  }

  public RawLoads raw() throws InterruptedException {
    return once("raw", RawLoads.class, setup -> new RawLoads(setup, options -> options));
  }

  /** Keys fill the table of sessions, which would slow down the other rows of a shared cluster. */
  public RawLoads rawForKeys() throws InterruptedException {
    return once("keys", RawLoads.class,
      setup -> new RawLoads(setup, options -> options.setSessionTimeout(KEYS_TIMEOUT_MILLIS)));
  }

  public SharedDataLoads sharedData() throws InterruptedException {
    return once("shared-data", SharedDataLoads.class, SharedDataLoads::new);
  }

  public Groups groups() throws InterruptedException {
    return once("groups", Groups.class, setup -> Groups.start(setup, 100));
  }

  public BankService bank() throws InterruptedException {
    return once("bank", BankService.class, BankService::new);
  }

  public BankService distantBank() throws InterruptedException {
    return once("distant", BankService.class, setup -> new BankService(setup.withRoundTrip(Names.ROUND_TRIP_MILLIS)));
  }

  public ShopService shop() throws InterruptedException {
    return once("shop", ShopService.class, ShopService::new);
  }

  public WebLoads web() throws InterruptedException {
    ShopService shop = shop();
    return once("web", WebLoads.class, _ -> new WebLoads(shop));
  }

  public ZoneLoads zones() throws InterruptedException {
    return once("zones", ZoneLoads.class,
      setup -> new ZoneLoads(new ShopService(setup.withRoundTrip(ZONES_ROUND_TRIP_MILLIS))));
  }

  public ConsumerLoads consumer() throws InterruptedException {
    return once("consumer", ConsumerLoads.class, ConsumerLoads::new);
  }

  public RecoveryLoads recovery() throws InterruptedException {
    return once("recovery", RecoveryLoads.class, RecoveryLoads::new);
  }
}
