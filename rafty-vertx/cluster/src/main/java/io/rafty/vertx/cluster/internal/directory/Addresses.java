package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.cluster.ClusterOverview.Address;
import io.rafty.vertx.internal.node.Env;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The event bus addresses in a view, for operators. This runs on Raft's thread, so no question may be expensive. */
public final class Addresses {

  private static final int MOST_LISTED = 100;
  private static final long RECOUNT_MILLIS = 1000;

  private final Env env;
  private final Supplier<Directory> directory;
  private boolean stale;
  private long nextCount;
  private int count;

  Addresses(Env env, Supplier<Directory> directory) {
    this.env = env;
    this.directory = directory;
    this.nextCount = env.now();
  }

  public void changed() {
    stale = true;
  }

  /** Counting visits every registration, so it happens only after a change, and once a second at most. */
  public int count() {
    if (stale && env.now() >= nextCount) {
      Set<String> all = new HashSet<>(2 * count);
      directory.get().nodes().forEach(node -> node.registrations().forEach(each -> all.add(each.address())));
      count = all.size();
      stale = false;
      nextCount = env.now() + RECOUNT_MILLIS;
    }
    return count;
  }

  public List<Address> startingWith(String prefix) {
    return Stream.iterate(after(new Registration(prefix, Long.MIN_VALUE)),
        next -> next.filter(name -> name.startsWith(prefix)).isPresent(),
        last -> after(new Registration(last.orElseThrow(), Long.MAX_VALUE)))
      .limit(MOST_LISTED).map(name -> describe(name.orElseThrow())).toList();
  }

  private Optional<String> after(Registration position) {
    return directory.get().nodes().stream().flatMap(node -> Stream.ofNullable(node.registrations().higher(position)))
      .map(Registration::address).min(Comparator.naturalOrder());
  }

  private Address describe(String name) {
    List<Directory.Listing> nodes = directory.get().nodes().stream()
      .filter(node -> !Registration.at(name, node.registrations()).isEmpty()).toList();
    return new Address(name, nodes.stream().mapToInt(node -> Registration.at(name, node.registrations()).size()).sum(),
      nodes.stream().map(Directory.Listing::id).toList());
  }
}
