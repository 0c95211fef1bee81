package io.rafty.vertx.cluster.internal.directory;

import java.util.NavigableSet;
import java.util.Set;

/** A consumer of one node. In a sorted set, those of an address are next to each other. */
public record Registration(String address, long seq) implements Comparable<Registration> {

  public static Set<Registration> at(String address, NavigableSet<Registration> all) {
    return all.subSet(new Registration(address, Long.MIN_VALUE), true, new Registration(address, Long.MAX_VALUE), true);
  }

  @Override
  public int compareTo(Registration other) {
    int order = address.compareTo(other.address);
    return order != 0 ? order : Long.compare(seq, other.seq);
  }
}
