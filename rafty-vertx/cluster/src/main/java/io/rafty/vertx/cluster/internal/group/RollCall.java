package io.rafty.vertx.cluster.internal.group;

import io.netty.channel.ConnectTimeoutException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.cluster.internal.group.RollCallResponse.ReplicaInfo;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Who answers at some addresses. This works without a leader, and across clusters.
 *
 * @param begin     when the questions were asked. An answer may be that old
 * @param answers   by address; only those of nodes of the same application
 * @param strangers the addresses at which a node of another application has answered
 * @param refusals  by address: why nodes have denied access
 * @param silent    the addresses at which a node may be, but has not answered. With discovery, no failure means that no
 *                  node is there, because a firewall or a stopped tunnel refuses connections too. Without discovery,
 *                  any failure but a timeout does: the port is free, or another program has it
 * @param closed    the addresses that have refused the connection. No other failure shows that a port is closed
 */
public record RollCall(long begin, Set<String> asked, Map<String, RollCallResponse> answers,
                       Set<String> strangers, Map<String, String> refusals, Set<String> silent, Set<String> closed) {

  /**
   * The kernel's timeout of a connection has the same exception as a refusal, so only the time tells them apart. Linux
   * tries to connect for at least 3 s, while a refusal takes one round trip.
   */
  private static final long SLOWEST_REFUSAL_MILLIS = 2000;

  /**
   * Asks all addresses at once.
   *
   * @param enough true for an address and its answer after which slow ones are not worth a long wait
   */
  static Future<RollCall> take(Self self, Set<String> addresses, BiPredicate<String, RollCallResponse> enough) {
    Host host = self.host();
    Timing timing = self.timing();
    long begin = host.env().now();
    RollCall roll = new RollCall(begin, addresses, new TreeMap<>(), new TreeSet<>(), new TreeMap<>(),
      new TreeSet<>(addresses), new TreeSet<>());
    Promise<Void> decided = Promise.promise();
    Future<?> all = Future.join(addresses.stream().map(address -> ask(self, address).andThen((presence, failure) -> {
      boolean timedOut = failure instanceof ConnectTimeoutException
        || (failure instanceof ConnectException && host.env().now() - begin > SLOWEST_REFUSAL_MILLIS);
      boolean refused = failure instanceof ConnectException && !timedOut;
      boolean noNode = self.binding().onLoopback() && !timedOut;
      if (failure == null || failure instanceof RejectedException || noNode) {
        roll.silent.remove(address);
      }
      if (failure instanceof RejectedException) {
        roll.refusals.put(address, failure.getMessage());
        self.fates().onDenial(address);
      } else if (refused) {
        roll.closed.add(address);
      } else if (failure == null && presence.reasonToIgnore(self.options()).isPresent()) {
        roll.strangers.add(address);
      } else if (failure == null) {
        roll.answers.put(address, presence);
        self.fates().onResponse(address, presence, host.env().now() - begin);
        self.folder().onResponse(address, presence, begin);
        if (enough.test(address, presence)) {
          decided.tryComplete();
        }
      }
    })).toList()).onComplete(end -> decided.tryComplete());
    return host.atMost(timing.answer(), decided.future().compose(soon -> host.atMost(timing.tick(), all)))
      .map(over -> new RollCall(begin, addresses, new TreeMap<>(roll.answers), Set.copyOf(roll.strangers),
        new TreeMap<>(roll.refusals), new TreeSet<>(roll.silent), Set.copyOf(roll.closed)));
  }

  private static Future<RollCallResponse> ask(Self self, String address) {
    return self.clocks().observe(address, self.host().ask(address));
  }

  public Stream<ReplicaInfo> seats(String group) {
    return answers.values().stream().flatMap(presence -> presence.replicaIn(group).stream());
  }

  List<String> addressesOf(String nodeId) {
    return answers.keySet().stream().filter(address -> answers.get(address).nodeId().equals(nodeId)).toList();
  }

  /** The addresses that are silent or deny access. A cluster of this application may be there. */
  public Set<String> unknown() {
    return Stream.concat(silent.stream(), refusals.keySet().stream()).collect(Collectors.toCollection(TreeSet::new));
  }

  /** The ids of the nodes that have answered. */
  public Set<String> present() {
    return answers.values().stream().map(RollCallResponse::nodeId)
      .collect(Collectors.toCollection(TreeSet::new));
  }
}
