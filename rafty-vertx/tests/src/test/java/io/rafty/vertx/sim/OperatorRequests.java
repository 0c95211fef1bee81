package io.rafty.vertx.sim;

import io.rafty.vertx.Member;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.sim.invariant.Observer;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A dimension of a {@link SimRun} in which operators ask for backups, snapshots, handovers, changes of members, reports
 * and the status. Requests come in bursts, so that they overlap, and mostly go to one server. A burst also follows
 * events of a node, so that requests meet elections, changes of members and snapshots in progress.
 */
public final class OperatorRequests implements Observer {

  /** A name that no server has. */
  private static final String NOBODY = "nobody";
  private static final long MEAN_GAP_MICROS = 1_200_000;
  private static final long FULL_DISK_MICROS = 300_000;
  /** Requests cause events. Without this pause between two reactions, the cluster would never recover. */
  private static final long MIN_REACTION_GAP_MILLIS = 800;

  private final SimCluster cluster;
  private final Chaos chaos;
  private final RequestHistory history;
  private final RandomGenerator random;
  private final BackupContents contents;
  private final BackupRequests backups;
  private final HandoverRequests handovers;
  private final StatusRequests statuses;
  private long nextReactionAt;

  OperatorRequests(SimCluster cluster, Chaos chaos) {
    this.cluster = cluster;
    this.chaos = chaos;
    this.history = chaos.requests();
    this.random = cluster.world().split("requests of operators");
    this.contents = new BackupContents(cluster, history);
    this.backups = new BackupRequests(cluster, history, contents);
    this.handovers = new HandoverRequests(history);
    this.statuses = new StatusRequests(cluster, history);
  }

  /** Begins the requests. They end together with the faults. */
  void begin() {
    history.enforceDeadlines();
    cluster.watch(this);
    repeatBursts();
  }

  private void repeatBursts() {
    chaos.unlessOver(random.nextLong(2 * MEAN_GAP_MICROS), () -> {
      (random.nextBoolean() ? cluster.leader() : Faults.randomServer(cluster, random)).ifPresent(this::sendBurst);
      repeatBursts();
    });
  }

  @Override
  public void told(SimServer server, RaftEvent event) {
    if (cluster.world().millis() >= nextReactionAt && random.nextInt(4) == 0) {
      nextReactionAt = cluster.world().millis() + MIN_REACTION_GAP_MILLIS;
      sendBurst(server);
    }
  }

  private void sendBurst(SimServer server) {
    long spreadMicros = List.of(100L, 5_000L, 50_000L, 1_000_000L).get(random.nextInt(4));
    for (int left = 1 + random.nextInt(6); left > 0; left--) {
      chaos.unlessOver(random.nextLong(spreadMicros), () ->
        (random.nextInt(4) == 0 ? Faults.randomServer(cluster, random) : Optional.of(server))
          .filter(SimServer::running).ifPresent(this::askAnything));
    }
  }

  private void askAnything(SimServer asked) {
    switch (random.nextInt(13)) {
      case 0, 1 -> backups.ask(asked);
      case 2, 3, 4 -> askForBackupAfterCommand(asked);
      case 5 -> handovers.ask(asked, Optional.of(anyName()));
      case 6 -> handovers.ask(asked, Optional.empty());
      case 7 -> chaos.changeMembers();
      case 8 -> chaos.requestChange(asked, changeWithoutEffect(asked));
      case 9 -> statuses.askForReport(asked, anyName());
      case 10 -> askForBackupOnFullDisk(asked);
      default -> statuses.askForStatus(asked);
    }
  }

  /** The command is acknowledged at the last possible moment, often while an earlier backup is being written. */
  private void askForBackupAfterCommand(SimServer asked) {
    if (random.nextBoolean()) {
      backups.ask(asked);
    }
    contents.writeNote(cluster.leader().orElse(asked)).onSuccess(acknowledged -> chaos.unlessOver(0, () -> {
      if (asked.running()) {
        backups.ask(asked);
      }
    }));
  }

  /** Random faults seldom fill the disk during the short time in which a snapshot is written. */
  private void askForBackupOnFullDisk(SimServer asked) {
    asked.snapshotDisk().failWrites(true);
    chaos.unlessOver(random.nextLong(FULL_DISK_MICROS), () -> asked.snapshotDisk().failWrites(false));
    backups.ask(asked);
  }

  private String anyName() {
    List<SimServer> all = List.copyOf(cluster.servers());
    return random.nextInt(10) == 0 ? NOBODY : all.get(random.nextInt(all.size())).name();
  }

  /** A voter is added again, or a member is to be replaced by a server that never starts. */
  private MembershipChange changeWithoutEffect(SimServer asked) {
    Optional<Member> voter = asked.state().configuration().member(anyName()).filter(member -> member.role().votes());
    return voter.isPresent() && random.nextBoolean()
      ? MembershipChange.NONE.adding(voter.get().id(), voter.get().address())
      : MembershipChange.NONE.adding(NOBODY, NOBODY).removing(voter.map(Member::id).orElse(asked.name()));
  }

  /** Called when all faults have ended. */
  void awaitOutcomes() {
    history.awaitOutcomes();
  }

  /** Called when all members are up to date. */
  void checkCalmStatus() {
    cluster.leader().ifPresent(statuses::checkCalmStatus);
  }
}
