package io.rafty.vertx.shared.internal.services;

import io.rafty.vertx.Codec;
import io.rafty.vertx.internal.options.OptionBounds;
import io.rafty.vertx.shared.Registration;
import io.rafty.vertx.shared.ServiceInstance;
import io.rafty.vertx.shared.ServiceRegistry;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.Watch;
import io.rafty.vertx.shared.internal.access.Caller;
import io.rafty.vertx.shared.internal.access.LeaseKeeper;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.shared.internal.format.Bytes;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.maps.LoggingMapWatch;
import io.rafty.vertx.shared.internal.maps.ResyncingMapWatch;
import io.rafty.vertx.shared.internal.maps.SharedMap;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The registry: a map with one entry for each instance, whose key is the service and the id. */
public final class Services implements ServiceRegistry {

  private static final String MAP = "services";

  private final StateAccess access;
  private final SharedDataOptions options;
  private final SharedMap<String, JsonObject> map;

  public Services(StateAccess access, SharedDataOptions options) {
    this.access = access;
    this.options = options;
    this.map = new SharedMap<>(access, MAP, Codec.text(), Codec.json());
  }

  @Override
  public Future<Registration> register(String service, String id, JsonObject metadata) {
    return register(service, id, metadata, options.getLeaseMillis());
  }

  @Override
  public Future<Registration> register(String service, String id, JsonObject metadata, long ttlMillis) {
    Caller caller = Caller.current(access.env());
    return access.enter(() -> {
      OptionBounds.range("ttlMillis", ttlMillis, Limits.SHORTEST_LEASE, Limits.MILLIS);
      Buffer value = access.value(MAP, metadata.toBuffer());
      LeaseKeeper lease = new LeaseKeeper(access, ttlMillis, options.getMaxClockDrift(), LeaseKeeper.RENEWALS);
      String key = Bytes.toKey(Buffer.buffer(StateAccess.name(prefix(service), id)));
      return new ServiceRegistration(access, lease, MAP, key, value).begin(caller);
    });
  }

  static String prefix(String service) {
    if (service.isEmpty() || service.indexOf('/') >= 0) {
      throw new IllegalArgumentException("the name of a service must not be empty or contain '/': '" + service + "'");
    }
    return StateAccess.name("", service + "/");
  }

  @Override
  public Future<List<ServiceInstance>> lookup(String service) {
    return access.enter(() -> map.state(prefix(service)).map(state -> instances(service, state.entries())));
  }

  static List<ServiceInstance> instances(String service, Map<String, JsonObject> entries) {
    return entries.entrySet().stream().map(entry -> new ServiceInstance(service,
      entry.getKey().substring(service.length() + 1), entry.getValue())).toList();
  }

  @Override
  public Watch watch(String service, Handler<List<ServiceInstance>> handler) {
    Map<String, JsonObject> entries = new TreeMap<>();
    ResyncingMapWatch<String, JsonObject> watch = new ResyncingMapWatch<>(access, map, prefix(service), state -> {
      entries.clear();
      entries.putAll(state.entries());
      handler.handle(instances(service, entries));
    }, change -> {
      change.value().ifPresentOrElse(value -> entries.put(change.key(), value), () -> entries.remove(change.key()));
      handler.handle(instances(service, entries));
    });
    access.env().execute(() -> watch.begin(Optional.empty()));
    return LoggingMapWatch.of(access, Caller.current(access.env()), "service '" + service + "'", watch);
  }
}
