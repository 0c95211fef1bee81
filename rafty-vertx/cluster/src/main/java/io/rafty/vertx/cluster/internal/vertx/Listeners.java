package io.rafty.vertx.cluster.internal.vertx;

import io.rafty.vertx.cluster.internal.directory.View;
import io.vertx.core.Completable;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Takes changes of the view from the node's thread to the listeners of Vert.x. */
public final class Listeners implements View.Observer {

  private final Sidecar sidecar;
  private final NodeEvents events;
  private final Supplier<RegistrationListener> selector;
  /** How many lookups of each address are open. */
  private final Map<String, Integer> lookups = new ConcurrentHashMap<>();
  private final Set<String> withheld = ConcurrentHashMap.newKeySet();

  public Listeners(Sidecar sidecar, NodeEvents events, Supplier<RegistrationListener> selector) {
    this.sidecar = sidecar;
    this.events = events;
    this.selector = selector;
  }

  @Override
  public void nodeChanged(String nodeId, boolean added, List<String> after) {
    events.report(nodeId, added, after);
  }

  @Override
  public boolean wantsUpdatesFor(String address) {
    return selector.get().wantsUpdatesFor(address);
  }

  /** On an empty list, the selector of Vert.x forgets the messages that wait for a lookup: so that ends first. */
  @Override
  public void registrationsChanged(String address, List<RegistrationInfo> all) {
    sidecar.answer(() -> {
      if (all.isEmpty() && lookups.containsKey(address)) {
        withheld.add(address);
      } else {
        selector.get().registrationsUpdated(new RegistrationUpdateEvent(address, all));
      }
    });
  }

  /** Counts a lookup as open until it is answered. */
  public Completable<List<RegistrationInfo>> lookingUp(String address, Completable<List<RegistrationInfo>> promise) {
    lookups.merge(address, 1, Integer::sum);
    return (all, failure) -> {
      lookups.computeIfPresent(address, (same, open) -> open == 1 ? null : open - 1);
      promise.complete(all, failure);
      if (!lookups.containsKey(address) && withheld.remove(address) && failure == null) {
        selector.get().registrationsUpdated(new RegistrationUpdateEvent(address, all));
      }
    };
  }
}
