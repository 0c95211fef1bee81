package io.rafty.vertx.metrics;

import io.micrometer.core.instrument.Clock;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.status.Diagnosis;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * The meters for which a node must ask the other members or its disk: a follower hears only from its leader, and
 * without a leader from no server. A gauge cannot wait, so it shows the result of the last poll, or NaN.
 */
final class PolledMeters {

  /** A server may have a thousand groups, and a poll costs far more than the heartbeats of an idle one. */
  private static final long QUIET_INTERVAL_OF_GROUPS = 60_000;

  /** What a node knows of the margin without asking. */
  private record View(Optional<String> leader, Configuration members, int alive, boolean well,
                      List<NodeCondition> conditions) {

    static View of(NodeVitals vitals, List<NodeCondition> conditions) {
      int alive = 0;
      for (NodeVitals.Follower follower : vitals.followers()) {
        alive += follower.alive() ? 1 : 0;
      }
      return new View(vitals.state().leaderId(), vitals.state().configuration(), alive,
        !vitals.diskStalled() && vitals.failedAt() == 0, conditions);
    }
  }

  private record Values(double margin, double attention, MemberReport report) {

    static final Values UNKNOWN = new Values(Double.NaN, Double.NaN, MemberReport.NONE);

    static Values of(Diagnosis diagnosis) {
      ClusterStatus status = diagnosis.status();
      MemberReport report = status.servers().stream().filter(server -> server.member().id().equals(status.server()))
        .flatMap(own -> own.report().stream()).findFirst().map(MemberReport::read).orElse(MemberReport.NONE);
      return new Values(status.margin().isPresent() ? status.margin().getAsInt() : Double.NaN,
        NodeMeters.bit(diagnosis.needsAttention()), report);
    }
  }

  /** A poll that is still open has the values of the one before. */
  private record Poll(long began, View view, boolean open, Values values) {
  }

  private final RaftNode node;
  private final MeterSet meters;
  private final Clock clock;
  private final long interval;
  private final long quietInterval;
  private final AtomicReference<Poll> latest;
  private volatile double certificateExpiry = Double.NaN;
  private volatile long electionTimeout;
  private volatile View view = new View(Optional.empty(), Configuration.NONE, 0, false, List.of());

  PolledMeters(RaftNode node, MeterSet meters, Clock clock, RaftMetersOptions options) {
    this.node = node;
    this.meters = meters;
    this.clock = clock;
    this.interval = options.getPollInterval();
    this.quietInterval = options.getQuietPollInterval() == 0 && !node.group().isEmpty() ? QUIET_INTERVAL_OF_GROUPS
      : options.getQuietPollInterval();
    this.latest = new AtomicReference<>(new Poll(now() - interval, view, false, Values.UNKNOWN));
    meters.gauge("rafty.quorum.margin", "",
      "Voters that the cluster can still lose; negative if it has lost too many, NaN if this server cannot tell",
      () -> values().margin());
    meters.gauge("rafty.attention", "",
      "1 if the cluster is not known to work, or a server is missing or has a condition that needs attention",
      () -> values().attention());
    ofDisk(meters, "rafty.log.size", "Size of the files of the log", MemberReport::logBytes);
    ofDisk(meters, "rafty.snapshot.size", "Size of all snapshot files of the node", MemberReport::snapshotBytes);
    ofDisk(meters, "rafty.disk.free", "Free space on the disk of the log", MemberReport::freeBytes);
  }

  private void ofDisk(MeterSet meters, String name, String description, Function<MemberReport, Optional<Long>> field) {
    meters.gauge(name, "bytes", description,
      () -> field.apply(values().report()).map(Long::doubleValue).orElse(Double.NaN));
  }

  void turned(NodeVitals vitals) {
    electionTimeout = vitals.maxElectionTimeout();
    view = View.of(vitals, node.conditions());
    pollIfDue();
  }

  private Values values() {
    // A node whose event loop is blocked has no turns. This poll then stays open, and the old values expire.
    pollIfDue();
    Poll poll = latest.get();
    return poll.open() && now() - poll.began() > interval + electionTimeout ? Values.UNKNOWN : poll.values();
  }

  private void pollIfDue() {
    Poll last = latest.get();
    long now = now();
    View seen = view;
    if (!last.open() && now - last.began() >= interval
      && (now - last.began() >= quietInterval || !seen.equals(last.view()) || Double.isNaN(last.values().margin()))
      && latest.compareAndSet(last, new Poll(now, seen, true, last.values()))) {
      Diagnosis.of(node).map(Values::of).otherwise(Values.UNKNOWN).onSuccess(this::noteCertificate)
        .onSuccess(values -> latest.set(new Poll(now, seen, false, values)));
    }
  }

  /** A server without TLS has no such time series. */
  private void noteCertificate(Values values) {
    if (values.report().certificateExpiry().isPresent()) {
      boolean first = Double.isNaN(certificateExpiry);
      certificateExpiry = values.report().certificateExpiry().get();
      if (first) {
        meters.gauge("rafty.certificate.expiry", "seconds",
          "Unix time at which the server's certificate, or one of its CA certificates, expires; only with TLS",
          () -> certificateExpiry);
      }
    }
  }

  private long now() {
    return TimeUnit.NANOSECONDS.toMillis(clock.monotonicTime());
  }
}
