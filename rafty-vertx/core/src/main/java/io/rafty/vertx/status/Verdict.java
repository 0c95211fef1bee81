package io.rafty.vertx.status;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.conditions.ConditionKind;
import io.rafty.vertx.quorum.Quorum;
import io.rafty.vertx.status.ClusterStatus.Health;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * Judges a cluster. "Works" needs a leader that answers and a majority that it hears. "Stopped" needs proof that the
 * silent servers cannot be working without the others. Everything else is unknown.
 */
final class Verdict {

  private static final String ASK_ANOTHER = "Ask another server.";
  private static final String ANOTHER_CLUSTER = "; another cluster may have replaced this one";
  private static final String LAST_RESORT = "Use rafty recover only if the missing data is permanently lost.";

  private final Survey survey;
  private final String self;
  private final Configuration configuration;
  private final List<String> voters;
  private final List<ServerStatus> servers;
  private final Predicate<String> counts;
  private final int margin;

  Verdict(Survey survey) {
    this.survey = survey;
    this.self = survey.own().id();
    this.configuration = survey.configuration();
    this.voters = configuration.everybody().stream().map(Member::id).filter(configuration::isVoter).toList();
    this.servers = survey.servers();
    this.counts = id -> survey.stores(id) && (survey.leader().isEmpty() || survey.heard(id))
      && configuration.member(id).filter(Member::readReplica).isEmpty();
    // a fragile server works until its restart, so it cannot make the margin negative
    this.margin = Math.max(Math.min(0, margin(counts)), margin(counts.and(id -> !survey.fragile(id))));
  }

  ClusterStatus status() {
    if (!survey.own().running()) {
      return unknown(self + " is not running, and cannot ask the others", stepFor(self::equals) + " " + ASK_ANOTHER);
    }
    if (survey.reported(self, ConditionKind.FOUNDED_SECOND_CLUSTER).isPresent()) {
      return status(Health.STOPPED, "Stopped: " + self + " has founded a second cluster", "Choose the cluster to keep,"
        + " as the note of " + self + " says. Until then, keep all data folders.");
    }
    Optional<String> gaveWay = survey.reported(self, ConditionKind.GAVE_WAY).filter(why -> !why.isEmpty());
    if (gaveWay.isPresent()) {
      return stopped(self + " was restored or recovered beside another cluster",
        "T" + gaveWay.get().substring(1) + ".");
    }
    if (survey.leader().isEmpty() && survey.removed(self)) {
      return unknown(self + " was removed from the cluster", stepFor(self::equals) + " " + ASK_ANOTHER);
    }
    if (survey.leader().isEmpty() && configuration.member(self).isEmpty()) {
      return unknown(self + " has not joined a cluster yet", "If this lasts, check that its peers run and reach it.");
    }
    return survey.leader().map(this::led).orElseGet(this::leaderless);
  }

  private ClusterStatus led(Report leader) {
    int hoped = margin(counts.or(id -> survey.silent(id) && survey.heard(id) && !survey.lags(id))
      .and(id -> margin < 0 || !survey.damaged(id)));
    if (margin < 0) {
      return hoped >= 0 ? unconfirmed() : halted();
    }
    if (leader.diskStalled() || leader.failedAt() > 0 || witness(leader.id())) {
      return stopped(leader.id() + " leads, but cannot apply commands",
        "Wait for another server to take over. " + stepFor(leader.id()::equals));
    }
    Optional<Report.Rival> rival = survey.rival();
    if (rival.isPresent()) {
      return beside(rival.get());
    }
    List<String> diverged = servers.stream().filter(server -> server.condition() == ServerStatus.Condition.DIVERGED)
      .map(server -> server.member().id()).toList();
    if (!diverged.isEmpty()) {
      return status(Health.AT_RISK, "Replicas differ: " + list(diverged, "and") + ", at the latest since entry "
        + diverged.stream().mapToLong(survey.diverged()::get).min().orElseThrow(), stepFor(diverged::contains));
    }
    if (!leader.caughtUp() || leader.isNewLeader()) {
      return unknown(leader.id() + " leads, but commands are slow or stuck",
        "If this lasts, check the load, the disks, and whether the state machine of " + leader.id() + " hangs.");
    }
    String next = stepFor(id -> true);
    if (margin > 0) {
      return status(next.isEmpty() ? Health.WELL : Health.AT_RISK, "Works; can lose " + margin + " more", next);
    }
    return status(Health.AT_RISK, hoped > 0 ? "Works; the next loss may stop it" : "Works; the next loss stops it",
      next.isEmpty() ? growth() : next);
  }

  /** Which of two clusters has the data that counts is for a person to say. */
  private ClusterStatus beside(Report.Rival rival) {
    return status(Health.AT_RISK, "Two clusters: " + rival.address() + " belongs to cluster " + rival.clusterId()
      + (rival.led() ? ", which has a leader too" : ", which has no leader now"),
      "Keep this cluster's servers running, and all data folders. Ask " + rival.address() + " alone for its status."
        + " If the two are meant to be separate, correct their peers. Otherwise, see 'Two clusters' in the manual.");
  }

  private String growth() {
    return servers.stream().filter(server -> server.condition() == ServerStatus.Condition.JOINING)
      .filter(server -> !server.member().readReplica()).findFirst()
      .map(server -> "Wait until " + server.member().id() + " has joined.")
      .orElse("Add servers: it takes three voters, at most one of them a witness, to survive a loss.");
  }

  private ClusterStatus leaderless() {
    return voters.stream().flatMap(id -> survey.running(id).stream())
      .filter(report -> !report.leader().isEmpty() && survey.silent(report.leader())).findFirst()
      .map(report -> unknown(report.id() + " follows " + report.leader() + ", which does not answer " + self,
        "If this lasts, check the network between " + self + " and " + report.leader() + ". " + ASK_ANOTHER))
      .orElseGet(this::halted);
  }

  /** The servers that answer do not work. */
  private ClusterStatus halted() {
    if (Quorum.of(configuration, survey::silent)) {
      return unconfirmed();
    }
    if (!Quorum.of(configuration, counts)) {
      return withoutMajority();
    }
    if (margin >= 0) {
      return stopped("no leader yet; " + answering(),
        "Wait for the election. If it takes more than a few seconds, read the servers' notes, and check the"
          + " network between them.");
    }
    return voters.stream().filter(survey::machineFailed).flatMap(id -> survey.running(id).stream())
      .min(Comparator.comparing(Report::needsNewDisk))
      .map(report -> stopped("the state machine has failed at " + report.failed(),
        report.needsUpgrade() ? "Upgrade the servers, or start one that has the newer version. If they have the newest"
          + " version, put back the command or field that it has renamed or removed."
          : report.failedAtTimer() ? "Restart the servers with a version that applies the scheduled command in their"
            + " notes, or refuses it with a CommandFailedException."
          : report.needsNewDisk() ? "Replace no disk now: every voter that answers contains this skipped entry. Start"
            + " the other servers. If none of them can continue either, restore a backup."
          : report.failedAtBatch() ? "Correct any local cause that the servers' notes name, such as a full disk, and"
            + " restart them: they then apply these entries one by one."
          : "If the servers' notes name a local cause, such as a full disk, correct it and restart them. Otherwise,"
            + " restart them with a version that can apply the command, or skip the entry with rafty skip."))
      .orElseGet(() -> stopped("only witnesses are left", stepFor(counts.negate())));
  }

  private ClusterStatus unconfirmed() {
    List<String> silent = voters.stream().filter(survey::silent).toList();
    if (silent.stream().anyMatch(survey::foreign)) {
      return unknown(answering() + ANOTHER_CLUSTER, stepFor(survey::foreign));
    }
    if (silent.stream().allMatch(survey::empty)) {
      return unknown(answering() + "; no data on " + list(silent, "and"), stepFor(survey::empty) + " " + LAST_RESORT);
    }
    return unknown(answering() + "; " + self + " may be cut off",
      "Ask " + list(silent, "or") + ". If there is no answer there either, start the servers that are down.");
  }

  private ClusterStatus withoutMajority() {
    List<String> missing = voters.stream().filter(counts.negate()).toList();
    if (missing.stream().anyMatch(survey::foreign)) {
      return stopped(answering() + ANOTHER_CLUSTER, stepFor(survey::foreign));
    }
    Optional<Report> uncopied = survey.leader().filter(leader -> leader.failedAt() > 0 && !leader.sendsSnapshot()
      && Quorum.of(configuration, counts.or(id -> survey.lags(id) && survey.heard(id))));
    if (uncopied.isPresent()) {
      return stopped(uncopied.get().id() + " has failed at " + uncopied.get().failed() + ", and the majority needs a"
        + " server that is behind", "If this lasts, restart " + uncopied.get().id() + ": a state machine that has"
        + " failed cannot be copied. If that does not help, restart it with a version that can apply the command.");
    }
    if (missing.stream().anyMatch(id -> survey.running(id).isPresent())) {
      return stopped((voters.size() - missing.size()) + " of " + voters.size() + " voters can store commands; repair "
        + choice(missing), stepFor(missing::contains));
    }
    String first = servers.stream()
      .filter(server -> server.condition() == ServerStatus.Condition.DISK_FULL || survey.empty(server.member().id()))
      .map(server -> server.next() + " ").findFirst().orElse("");
    return stopped(answering() + "; start " + choice(missing), first + "Keep the data folders: the cluster resumes as"
      + " soon as a majority runs. " + LAST_RESORT);
  }

  /** Which of the missing voters it takes. With witnesses or two sets of voters, not every choice would do. */
  private String choice(List<String> missing) {
    List<String> enough = missing.stream().filter(id -> margin(counts.or(id::equals)) >= 0).toList();
    if (!enough.isEmpty()) {
      return list(enough, "or");
    }
    boolean alike = !configuration.joint() && missing.stream().noneMatch(this::witness);
    return (alike && -margin < missing.size() ? -margin + " of " : "") + list(missing, "and");
  }

  private boolean witness(String id) {
    return configuration.member(id).filter(member -> member.role().witnesses()).isPresent();
  }

  /** A majority is not enough: a voter with a working state machine must be left, too. */
  private int margin(Predicate<String> votes) {
    long machines = configuration.members().stream().filter(member -> member.role() == MemberRole.VOTER)
      .map(Member::id).filter(id -> votes.test(id) && !survey.machineFailed(id) && !survey.appliesLate(id)).count();
    return Math.min(Quorum.margin(configuration, votes), (int) machines - 1);
  }

  private String answering() {
    long count = voters.stream().filter(id -> survey.running(id).isPresent()).count();
    return count + " of " + voters.size() + " voters " + (count == 1 ? "answers" : "answer");
  }

  /** The most urgent step for these servers. A lost vote comes first. */
  private String stepFor(Predicate<String> ids) {
    return servers.stream().filter(server -> ids.test(server.member().id()) && !server.next().isEmpty())
      .max(Comparator.comparing((ServerStatus server) -> voters.contains(server.member().id())
        && !counts.test(server.member().id())).thenComparing(ServerStatus::condition)
        .thenComparing(server -> survey.certificateExpired(server.member().id())))
      .map(ServerStatus::next).orElse("");
  }

  private static String list(List<String> ids, String word) {
    int last = ids.size() - 1;
    return last < 1 ? String.join("", ids) : String.join(", ", ids.subList(0, last)) + " " + word + " " + ids.get(last);
  }

  private ClusterStatus unknown(String why, String next) {
    return status(Health.UNKNOWN, "Unknown: " + why, next);
  }

  private ClusterStatus stopped(String why, String next) {
    return status(Health.STOPPED, "Stopped: " + why, next);
  }

  private ClusterStatus status(Health health, String headline, String next) {
    return new ClusterStatus(self, health, headline, next.strip(),
      health == Health.UNKNOWN ? OptionalInt.empty() : OptionalInt.of(margin), servers,
      health == Health.WELL || health == Health.AT_RISK ? ZoneLoss.describe(configuration, counts) : "");
  }
}
