package io.rafty.vertx.internal.transport.dns;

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
 * The cached addresses of one host name. A result is cached for half a second, regardless of its TTL: a server that has
 * moved is found quickly, and attempts to reach a dead server do not flood DNS. The last address stays in use until DNS
 * confirms that the name no longer exists. All state is confined to one context.
 */
public final class CachedHost {

  private static final long CACHE_MILLIS = 500;

  /** How long a request waits for a lookup before it uses an older result. */
  private static final long LOOKUP_GRACE_MILLIS = 200;

  private final Vertx vertx;
  private final String name;
  private final AddressResolverOptions options;
  private final AtomicReference<String> origin = new AtomicReference<>("");
  private final List<NameLookup> open = new ArrayList<>();
  private final Set<Promise<String>> waiting = new LinkedHashSet<>();
  /** The known addresses of the host. New connections go to the first address. */
  private final List<String> addresses = new ArrayList<>();
  private Optional<Throwable> failure = Optional.empty();
  private long asked;
  private long answered;
  private boolean fresh;
  private boolean wantIpv6;
  private int failures;
  /** True while lookups are failing or timing out, so that requests should not wait for them. */
  private boolean slow;

  public CachedHost(Vertx vertx, String name, AddressResolverOptions options) {
    this.vertx = vertx;
    this.name = name;
    this.options = options;
  }

  /**
   * Resolves the name now. While the query that last succeeded is failing, this fails too, and does not fall back to
   * another search domain or address family.
   */
  public Future<List<InetAddress>> all(boolean ipv6) {
    return new NameLookup(vertx, options, name, ipv6, origin, false).run();
  }

  /**
   * The address to connect to.
   *
   * @param timeout the timeout in milliseconds
   * @return fails with {@link UnknownHostException}
   */
  public Future<String> address(long timeout) {
    if (!fresh) {
      ask();
    }
    if (answered == asked || (slow && !addresses.isEmpty())) {
      return best();
    }
    Promise<String> found = Promise.promise();
    waiting.add(found);
    long timer = vertx.setTimer(Math.max(1, addresses.isEmpty() ? timeout : Math.min(LOOKUP_GRACE_MILLIS, timeout)),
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

  /**
   * Starts a lookup without waiting for the previous one, whose packet may be lost. Of the pending lookups, only the
   * oldest continues.
   */
  private void ask() {
    long question = ++asked;
    fresh = true;
    vertx.setTimer(CACHE_MILLIS, over -> fresh = false);
    if (failures > addresses.size()) {
      // the name may also have addresses of the other family, and only those may be reachable
      failures = 0;
      wantIpv6 = !wantIpv6;
    }
    if (open.size() > 1) {
      open.remove(1).end();
    }
    NameLookup lookup = new NameLookup(vertx, options, name, wantIpv6, origin, false);
    open.add(lookup);
    lookup.run().onComplete((found, why) -> {
      if (open.remove(lookup) && question > answered) {
        answered = question;
        failure = Optional.ofNullable(why);
        slow = why != null && !(why instanceof NameLookup.Gone);
        if (!slow) {
          learn(why == null ? found.stream().map(InetAddress::getHostAddress).toList() : List.of());
        }
        List<Promise<String>> waiters = List.copyOf(waiting);
        waiting.clear();
        waiters.forEach(each -> each.handle(best()));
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
      failure.orElseGet(() -> new UnknownHostException("DNS has not responded yet for the host '" + name + "'")));
  }
}
