package io.rafty.vertx.protocol.members;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.protocol.raft.ElectionTimeoutMultiple;
import io.rafty.vertx.protocol.raft.Progress;
import io.rafty.vertx.protocol.raft.Ready;
import io.rafty.vertx.protocol.raft.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Who is at an address. For each address and {@link Purpose}, this keeps the last answer, its time, and when to ask
 * again. The other classes of the package are rules that ask and read here, and keep no pause or answer of their own.
 *
 * <p>A probe begins with its first question, so it never has an answer from before the reason to ask. It is forgotten
 * an election timeout after it could have been repeated.
 */
final class AddressProbes {

  /** Servers answer a stranger with their cluster. A member's request would also change its entry in the log. */
  private static final String NO_SUCH_CLUSTER = "?";
  /** The most probes of one question that others can prompt: a flood of addresses must not open connections. */
  private static final int MAX_PROMPTED_PROBES = 64;

  /** Why an address is asked. */
  enum Purpose {
    /** A fresh server introduces itself in rounds. These answers stay until they are replaced. */
    ROUND,
    /** Its admission is under way, which takes a few round trips. */
    FOLLOW_UP,
    /** A peer has introduced itself as fresh, so it is up. */
    STARTED,
    /** A peer has introduced itself as a member, so it has founded the cluster. */
    FOUNDED,
    /** A leader tells a member that has lost its disk where it is. */
    INVITATION,
    /** This server looks for another process with its identity. */
    OWN_IDENTITY,
    /** A server claims to be at the address. */
    CLAIMED_ADDRESS,
    /** A server of another cluster has called. Asked as a stranger. */
    CALLER,
    /** A voter of that cluster may know that the caller is out of date. Asked as a stranger. */
    VOTER_OF_CALLER
  }

  /** One question at one address. */
  static final class Probe {

    final String address;
    private final Purpose purpose;
    /** The server that is looked for, if it is a particular one. */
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

    /** True if the last question was answered, or has failed. */
    boolean isSettled() {
      return settled;
    }
  }

  private final Replica replica;
  private final RaftOptions options;
  private final List<Probe> probes = new ArrayList<>();

  AddressProbes(Replica replica) {
    this.replica = replica;
    this.options = replica.options();
  }

  /** Asks a server for its cluster, without introducing this one. */
  static JoinRequest asStranger(RaftOptions options) {
    return new JoinRequest(NO_SUCH_CLUSTER, new ServerId(options.getNodeId(), 0), options.getAddress(), List.of());
  }

  static boolean isOfStranger(JoinRequest request) {
    return request.clusterId().equals(NO_SUCH_CLUSTER);
  }

  /** Sends a request whose answer nobody looks up later. */
  void send(String address, JoinRequest request) {
    replica.send(new Ready.SendJoin(address, request));
  }

  /** Sends the request, unless this question was asked there too recently. */
  void ask(String address, Purpose purpose, JoinRequest request) {
    ask(address, purpose, ServerId.NONE, request);
  }

  /** The same in search of a particular server. */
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

  /** The milliseconds after a question in which it is not repeated. */
  private long nextPause(Probe probe) {
    long longest = ElectionTimeoutMultiple.PROBE_PAUSE.millis(options);
    return switch (probe.purpose) {
      case ROUND, VOTER_OF_CALLER -> 0;
      case CLAIMED_ADDRESS -> 1;
      // or two servers could keep prompting each other
      case STARTED, FOUNDED, CALLER -> options.getHeartbeatInterval();
      case INVITATION -> options.getMinElectionTimeout();
      case FOLLOW_UP -> Math.min(probe.pause + probe.pause / 2 + 1, longest);
      case OWN_IDENTITY -> Math.min(Math.max(2 * probe.pause, options.getHeartbeatInterval()), longest);
    };
  }

  /** When this question may be asked there again. */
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

  /** The reason for this question is over for these probes. */
  void forget(Purpose purpose, Predicate<Probe> over) {
    probes.removeIf(probe -> probe.purpose == purpose && over.test(probe));
  }

  /** A request was answered, or has failed. A stranger is told less, so its answers are kept apart. */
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
