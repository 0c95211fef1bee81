package io.rafty.vertx.examples;

import io.rafty.vertx.Codec;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.Registration;
import io.rafty.vertx.shared.ServiceInstance;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.Counter;
import java.util.List;
import java.util.TreeMap;

/** Counters, maps and discovery. */
final class SharedDataExample {

  private final RaftSharedData shared;

  SharedDataExample(RaftSharedData shared) {
    this.shared = shared;
  }

  Future<Long> nextNumber() {
    return shared.getCounter("numbers").compose(Counter::incrementAndGet);
  }

  // tag::map[]
  /** A shopping cart that expires after an hour. */
  Future<Void> remember(String user, String cart) {
    return shared.getAsyncMap("carts", Codec.text()).compose(carts -> carts.put(user, cart, 3_600_000));
  }
  // end::map[]

  /** A copy of the map on this server, which follows every change. */
  Future<TreeMap<String, String>> copy() {
    TreeMap<String, String> copy = new TreeMap<>();
    return shared.getAsyncMap("carts", Codec.text()).compose(carts -> carts.follow("", all -> {
      copy.clear();
      copy.putAll(all.entries());
    }, change -> copy.compute(change.key(), (key, old) -> change.value().orElse(null)))).map(copy);
  }

  Future<Registration> offer(String id, String host, int port) {
    return shared.services().register("pdf", id, new JsonObject().put("host", host).put("port", port));
  }

  void follow(Handler<List<ServiceInstance>> handler) {
    shared.services().watch("pdf", handler);
  }
}
