package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.raft.DerivedProtocolTimeout;
import io.rafty.vertx.internal.protocol.raft.Progress;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds out which server is at an address. For each address and {@link Purpose}, it keeps the last response, the time
 * of that response, and the earliest time for the next request. The other classes of this package send and read their
 * probes here, and keep no backoff or response of their own.
 *
 * <p>A probe is created with its first request, so its response is never older than the reason for the probe. It
 * expires one election timeout after it could have been repeated.
 */
final class ServerIdentityProber {

  /**
   * The cluster id that marks an anonymous request, which only asks for the recipient's cluster. A request in the name
   * of a member could change the configuration.
   */
  private static final String NO_SUCH_CLUSTER = "?";
  /**
   * The maximum number of probes per purpose that other servers can trigger. Without it, a flood of addresses would
   * open a flood of connections.
   */
  private static final int MAX_PROMPTED_PROBES = 64;

  /** Why an address is probed. */
  enum Purpose {
    /** A new server sends join requests in rounds. The responses to these requests are kept until they are replaced. */
    ROUND,
    /** This server is being admitted, and repeats its join request, because admission takes a few round trips. */
    FOLLOW_UP,
    /** A peer has just sent a join request as a new server, which shows that it is running. */
    STARTED,
    /** A peer has just sent a join request as a member, which shows that it has bootstrapped the cluster. */
    FOUNDED,
    /** A leader sends its address to a member that has lost its disk. */
    INVITATION,
    /** This server looks for another process with its identity. */
    OWN_IDENTITY,
    /** A server claims to be at the address, and the probe verifies that claim. */
    CLAIMED_ADDRESS,
    /** A server of another cluster has contacted this server, which probes that caller anonymously. */
    CALLER,
    /** This server anonymously asks a voter of the caller's cluster, which may know that the caller is out of date. */
    VOTER_OF_CALLER
  }

  /** The state of the requests with one purpose to one address. */
  static final class Probe {

    final String address;
    private final Purpose purpose;
    /** The server that the probe looks for; {@link ServerId#NONE} if it looks for no particular server. */
    final ServerId about;
    final long since;
    private long askedAt = Progress.NEVER;
    private long pause;
    private Optional<JoinResponse> answer = Optional.empty();
    private long answeredAt = Progress.NEVER;
    private boolean settled;

    private Probe(String address, Purpose purpose, ServerId about, long since) {
      this.address = address;
      this.purpose = purpose;
      this.about = about;
      this.since = since;
    }

    Optional<JoinResponse> answer() {
      return answer;
    }

    long answeredAt() {
      return answeredAt;
    }

    /** True if the last request has got a response, or has failed. */
    boolean isSettled() {
      return settled;
    }
  }

  private final Replica replica;
  private final RaftOptions options;
  private final List<Probe> probes = new ArrayList<>();

  ServerIdentityProber(Replica replica) {
    this.replica = replica;
    this.options = replica.options();
  }

  /** Creates an anonymous request, which asks a server for its cluster without asking to join. */
  static JoinRequest asStranger(RaftOptions options) {
    return new JoinRequest(NO_SUCH_CLUSTER, new ServerId(options.getNodeId(), 0), options.getAddress(), List.of());
  }

  static boolean isOfStranger(JoinRequest request) {
    return request.clusterId().equals(NO_SUCH_CLUSTER);
  }

  /** Sends a request without recording its response. */
  void send(String address, JoinRequest request) {
    replica.send(new Ready.SendJoin(address, request));
  }

  /** Sends the request, unless the same probe was sent to that address too recently. */
  void ask(String address, Purpose purpose, JoinRequest request) {
    ask(address, purpose, ServerId.NONE, request);
  }

  /** Like the method above, but looks for a particular server. */
  void ask(String address, Purpose purpose, ServerId about, JoinRequest request) {
    Probe probe = find(address, purpose, about).orElse(null);
    if (probe == null) {
      probes.removeIf(this::isForgotten);
      if ((purpose == Purpose.CLAIMED_ADDRESS || purpose == Purpose.CALLER)
        && all(purpose).size() >= MAX_PROMPTED_PROBES) {
        return;
      }
      probe = new Probe(address, purpose, about, replica.now());
      probes.add(probe);
    }
    if (replica.now() >= probe.askedAt + probe.pause) {
      probe.askedAt = replica.now();
      probe.pause = nextPause(probe);
      probe.settled = false;
      send(address, request);
    }
  }

  /** The backoff in milliseconds before a probe may be repeated. */
  private long nextPause(Probe probe) {
    long longest = DerivedProtocolTimeout.PROBE_PAUSE.millis(options);
    return switch (probe.purpose) {
      case ROUND, VOTER_OF_CALLER -> 0;
      case CLAIMED_ADDRESS -> 1;
      // otherwise two servers could keep triggering each other's probes
      case STARTED, FOUNDED, CALLER -> options.getHeartbeatInterval();
      case INVITATION -> options.getMinElectionTimeout();
      case FOLLOW_UP -> Math.min(probe.pause + probe.pause / 2 + 1, longest);
      case OWN_IDENTITY -> Math.min(Math.max(2 * probe.pause, options.getHeartbeatInterval()), longest);
    };
  }

  /** The earliest time at which this probe may be repeated. */
  long nextAllowed(String address, Purpose purpose) {
    return find(address, purpose, ServerId.NONE).map(probe -> probe.askedAt + probe.pause).orElse(replica.now());
  }

  Optional<Probe> find(String address, Purpose purpose, ServerId about) {
    return probes.stream().filter(probe -> probe.purpose == purpose && probe.address.equals(address)
      && probe.about.equals(about) && !isForgotten(probe)).findFirst();
  }

  List<Probe> all(Purpose purpose) {
    return probes.stream().filter(probe -> probe.purpose == purpose && !isForgotten(probe)).toList();
  }

  private boolean isForgotten(Probe probe) {
    return probe.purpose != Purpose.ROUND && !replica.recent(probe.askedAt + probe.pause);
  }

  /** Removes the matching probes, which are no longer needed. */
  void forget(Purpose purpose, Predicate<Probe> over) {
    probes.removeIf(probe -> probe.purpose == purpose && over.test(probe));
  }

  /** Records a response or a failure. Responses to anonymous requests contain less, so they are kept separately. */
  void settle(Ready.SendJoin sent, Optional<JoinResponse> answer) {
    for (Probe probe : probes) {
      boolean asStranger = probe.purpose == Purpose.CALLER || probe.purpose == Purpose.VOTER_OF_CALLER;
      if (probe.address.equals(sent.address()) && asStranger == isOfStranger(sent.message())) {
        probe.settled = true;
        if (answer.isPresent()) {
          probe.answer = answer;
          probe.answeredAt = replica.now();
        }
      }
    }
  }
}
