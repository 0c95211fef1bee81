package io.rafty.vertx.http.names;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.dns.AddressResolverOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Where a host name leads. An answer serves for half a second, whatever its time to live: a server that has moved is
 * found at once, and attempts to reach a dead one do not flood DNS. The last address stays in use until the name is
 * certainly gone. All state belongs to one context.
 */
public final class CachedHost {

  private static final long CACHE_MILLIS = 500;

  /** The milliseconds that a request waits for a lookup although there is an older answer. */
  private static final long LOOKUP_GRACE_MILLIS = 200;

  private final Vertx vertx;
  private final String name;
  private final AddressResolverOptions options;
  private final AtomicReference<String> origin = new AtomicReference<>("");
  private final List<NameLookup> open = new ArrayList<>();
  private final Set<Promise<String>> waiting = new LinkedHashSet<>();
  /** The first one is in use. */
  private final List<String> addresses = new ArrayList<>();
  private Optional<Throwable> failure = Optional.empty();
  private long asked;
  private long answered;
  private boolean fresh;
  private boolean six;
  private int failures;
  /** True while DNS keeps requests waiting in vain. */
  private boolean slow;

  public CachedHost(Vertx vertx, String name, AddressResolverOptions options) {
    this.vertx = vertx;
    this.name = name;
    this.options = options;
  }

  /** Looks the name up now. Fails rather than turn to another domain or family while the last one has trouble. */
  public Future<List<InetAddress>> all(boolean ipv6) {
    return new NameLookup(vertx, options, name, ipv6, origin, false).run();
  }

  /**
   * The address to connect to.
   *
   * @param patience the most milliseconds to wait for it
   * @return fails with {@link UnknownHostException}
   */
  public Future<String> address(long patience) {
    if (!fresh) {
      ask();
    }
    if (answered == asked || (slow && !addresses.isEmpty())) {
      return best();
    }
    Promise<String> found = Promise.promise();
    waiting.add(found);
    long timer = vertx.setTimer(Math.max(1, addresses.isEmpty() ? patience : Math.min(LOOKUP_GRACE_MILLIS, patience)),
      late -> {
        slow = true;
        waiting.remove(found);
        found.handle(best());
      });
    return found.future().onComplete(over -> vertx.cancelTimer(timer));
  }

  public boolean has(String address) {
    return addresses.contains(address);
  }

  /** No connection could be opened to this address, so the next attempt goes to another one, if there is one. */
  public void failed(String address) {
    if (!addresses.isEmpty() && addresses.get(0).equals(address)) {
      addresses.add(addresses.remove(0));
      failures++;
    }
  }

  /** Does not wait for the last lookup: its packet may be lost. Of those that are open only the oldest goes on. */
  private void ask() {
    long question = ++asked;
    fresh = true;
    vertx.setTimer(CACHE_MILLIS, over -> fresh = false);
    if (failures > addresses.size()) {
      // the name may also have addresses of the other family, and only those may be reachable
      failures = 0;
      six = !six;
    }
    if (open.size() > 1) {
      open.remove(1).end();
    }
    NameLookup lookup = new NameLookup(vertx, options, name, six, origin, false);
    open.add(lookup);
    lookup.run().onComplete((found, why) -> {
      if (open.remove(lookup) && question > answered) {
        answered = question;
        failure = Optional.ofNullable(why);
        slow = why != null && !(why instanceof NameLookup.Gone);
        if (!slow) {
          learn(why == null ? found.stream().map(InetAddress::getHostAddress).toList() : List.of());
        }
        List<Promise<String>> told = List.copyOf(waiting);
        waiting.clear();
        told.forEach(each -> each.handle(best()));
      }
    });
  }

  /** Keeps the order of known addresses, which DNS may rotate. */
  private void learn(List<String> found) {
    addresses.retainAll(found);
    found.stream().filter(each -> !addresses.contains(each)).forEach(addresses::add);
  }

  private Future<String> best() {
    return !addresses.isEmpty() ? Future.succeededFuture(addresses.get(0)) : Future.failedFuture(
      failure.orElseGet(() -> new UnknownHostException("DNS has not answered yet for the host '" + name + "'")));
  }
}
