package io.rafty.vertx.scenario.faults;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.internal.transport.link.PeerLimits;
import io.rafty.vertx.sim.Circumstances;
import io.rafty.vertx.sim.Impairment;
import io.rafty.vertx.sim.Impairments;
import io.rafty.vertx.sim.Load;
import io.rafty.vertx.sim.Names;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.Site;
import io.rafty.vertx.sim.TrueStatus;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.sim.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A cluster with the default timeouts suffers one to three faults that occur in production, most of which never end.
 * Besides the usual invariants, {@link TrueStatus} checks the cluster all the time, and {@link FairShare} at the end.
 */
public final class FieldRun {

  /** The faults that a test can combine, because a random run rarely does. */
  enum Fault {
    SATURATED_LINKS, NARROW_LINKS, NARROW_LINKS_OF_LEADER, SLOW_APPLY, LEADER_HANGS, FOLLOWER_HANGS, LEADER_STALLS,
    OLD_IMAGE
  }

  private static final long TIME_TO_LIVE_MICROS = 5_000_000;
  private static final long RECOVERY_MILLIS = 1_500;

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final List<Site> sites;
  private final Load load;
  private final Circumstances circumstances;
  private final List<String> troubles = new ArrayList<>();

  private FieldRun(long seed, Plant plant) {
    // no buffering proxy is used here, because behind such a proxy single requests overtake each other and waste much
    // of a saturated link
    cluster = SimCluster.of(seed).plant(plant).overHttpInOneOf(3, 0);
    random = cluster.world().split("field");
    circumstances = new Circumstances(cluster, Workload.FIELD);
    long logBytes = random.nextBoolean() ? 0 : 500_000;
    boolean leases = random.nextBoolean();
    boolean preferences = random.nextInt(4) == 0;
    int sessionMillis = random.nextBoolean() ? 0 : 600_000;
    cluster.withoutAppliedMarks();
    cluster.diskLatency(() -> 200 + random.nextLong(2_000)).limits(options -> options.setSegmentBytes(1 << 16)
      .setSnapshots(new SnapshotOptions().setLogBytes(logBytes)).setLeaseReads(leases).setSessionTimeout(sessionMillis)
      .setPriority(preferences && options.getNodeId().equals("1") ? 1 : 0));
    if (random.nextInt(4) == 0) {
      cluster.withJournals();
    }
    List<String> ids = random.nextInt(3) == 0 ? List.of("1", "2", "3", "4", "5") : List.of("1", "2", "3");
    sites = ids.stream().map(id -> new Site(cluster, cluster.add(id, ids))).toList();
    load = new Load(cluster);
  }

  /** Returns the faults that were played. Throws a {@link Violation} if an invariant is broken. */
  public static List<String> run(long seed, Plant plant) {
    return run(seed, plant, List.of());
  }

  /** Plays these faults under load, or random ones if there are none. */
  static List<String> run(long seed, Plant plant, List<Fault> script) {
    FieldRun run = new FieldRun(seed, plant);
    try {
      run.play(script);
      return run.troubles;
    } catch (Violation broken) {
      String seen = broken.getMessage().substring(broken.invariant().length() + 2).lines().findFirst().orElse("");
      throw new Violation(broken.invariant(), seen + ", at " + run.cluster.world().millis() + " ms after "
        + run.troubles + run.circumstances + run.cluster.http().map(tuning -> " over HTTP, " + tuning).orElse("")
        + "\n" + run.cluster.describe());
    } finally {
      run.cluster.close();
    }
  }

  private void play(List<Fault> script) {
    sites.forEach(Site::start);
    cluster.run(3_000);
    new TrueStatus(cluster, sites, load).keepAsking();
    if (circumstances.isVaried()) {
      playImpairments();
    }
    // a quiet cluster has no writes that would reveal what is broken
    boolean quiet = script.isEmpty() && random.nextInt(4) == 0;
    int faults = script.isEmpty() ? 1 + random.nextInt(3) : script.size();
    for (int i = 0; i < faults; i++) {
      if (!quiet) {
        load.begin();
      }
      cluster.run(random.nextInt(4_000));
      if (script.isEmpty()) {
        trouble();
      } else {
        trouble(script.get(i));
      }
    }
    cluster.run(quiet ? 6_000 : 0);
    load.begin();
    FairShare.judge(cluster, sites, load);
  }

  /** One member that is impaired or down leaves a healthy quorum, which must carry the whole load. */
  private void playImpairments() {
    load.begin();
    for (int i = 0; i < Circumstances.TURNS; i++) {
      circumstances.impairNext();
      Impairments.Active impairment = circumstances.impairments().active().orElseThrow();
      troubles.add(impairment + " at " + cluster.world().millis());
      FairShare.judgeFullLoad(cluster, load, hiddenMillis(impairment));
      circumstances.impairments().end();
      cluster.run(RECOVERY_MILLIS);
    }
    Site down = sites.get(random.nextInt(sites.size()));
    tell(List.of(down), "is down for a while");
    down.server().crash();
    FairShare.judgeFullLoad(cluster, load, 0);
    down.start();
    cluster.run(RECOVERY_MILLIS);
  }

  /**
   * A preferred server whose calls a firewall drops still responds, so it is offered the leadership. It learns of the
   * firewall only when its open connections time out.
   */
  private long hiddenMillis(Impairments.Active impairment) {
    RaftOptions options = cluster.server(impairment.member()).options();
    boolean isHidden = impairment.kind() == Impairment.NO_OUTBOUND && impairment.isFirewall()
      && options.getPriority() > 0;
    return isHidden ? PeerLimits.longestSilence(options) : 0;
  }

  private void trouble() {
    Site any = sites.get(random.nextInt(sites.size()));
    Site site = random.nextBoolean() ? any : sites.stream().filter(this::leads).findFirst().orElse(any);
    List<Site> some = random.nextBoolean() ? sites : List.of(site);
    switch (random.nextInt(9)) {
      case 0 -> tell(List.of(site), "dies").forEach(Site::die);
      case 1, 2 -> tell(List.of(site), "has disks that stall for ever").forEach(Site::stall);
      case 3 -> tell(List.of(site), "hangs in apply").forEach(Site::hang);
      case 4 -> slowDown(some, 2_000 + random.nextLong(40_000));
      case 5, 6 -> narrow(some, random.nextDouble(0.5, 2));
      case 7 -> move(site);
      default -> setBack(any);
    }
  }

  private void trouble(Fault fault) {
    Site leader = sites.stream().filter(this::leads).findFirst().orElse(sites.getFirst());
    Site follower = sites.stream().filter(site -> site != leader && site.healthy()).findFirst().orElseThrow();
    switch (fault) {
      case SATURATED_LINKS -> narrow(sites, random.nextDouble(0.5, 0.7));
      case NARROW_LINKS -> narrow(sites, random.nextDouble(0.5, 2));
      case NARROW_LINKS_OF_LEADER -> narrow(List.of(leader), random.nextDouble(0.5, 2));
      case SLOW_APPLY -> slowDown(sites, 10_000 + random.nextLong(32_000));
      case LEADER_HANGS -> tell(List.of(leader), "hangs in apply").forEach(Site::hang);
      case FOLLOWER_HANGS -> tell(List.of(follower), "hangs in apply").forEach(Site::hang);
      case LEADER_STALLS -> tell(List.of(leader), "has disks that stall for ever").forEach(Site::stall);
      case OLD_IMAGE -> setBack(follower);
    }
  }

  private void slowDown(List<Site> victims, long micros) {
    tell(victims, "takes " + micros / 1000 + " ms to apply").forEach(each -> each.applyIn(micros));
  }

  private boolean leads(Site site) {
    return cluster.leader().equals(Optional.of(site.server()));
  }

  private List<Site> tell(List<Site> victims, String what) {
    String text = (victims.size() > 1 ? "each" : (leads(victims.get(0)) ? "leader " : "") + victims.get(0).id()) + " "
      + what;
    troubles.add(text + " at " + cluster.world().millis());
    cluster.world().tell(text);
    return victims;
  }

  /** Limits the bandwidth of the victims' links to this multiple of what the load needs. */
  private void narrow(List<Site> victims, double share) {
    long bytes = (long) (Load.PER_SECOND * Load.BYTES * share);
    tell(victims, "has links of " + bytes / 125 + " kbit/s").forEach(each -> each.carry(bytes));
    for (Site from : sites) {
      sites.stream().filter(to -> victims.contains(from) || victims.contains(to))
        .forEach(to -> cluster.network().narrow(from.id(), to.id(), (long) (8 * from.bytesPerSecondTo(to)), 50_000));
    }
  }

  /**
   * Moves a server to another machine, as happens to a pod. For a while, its name still leads to silence, a closed
   * port, or another server of the cluster.
   */
  private void move(Site site) {
    if (site.healthy()) {
      String instead = List.of(Names.SILENCE, "a closed port", sites.get((sites.indexOf(site) + 1) % sites.size()).id())
        .get(random.nextInt(3));
      tell(List.of(site), "moves, and its name leads to " + instead);
      site.server().kill();
      cluster.servers().forEach(caller ->
        cluster.names().mislead(caller, site.id(), instead, random.nextLong(TIME_TO_LIVE_MICROS)));
      site.start();
    }
  }

  /**
   * Resets a server to an old disk image. No protocol survives if all servers that have stored a vote or an entry
   * forget it. So only a follower is reset, and only while all servers are healthy, and the next fault waits until that
   * follower has caught up.
   */
  private void setBack(Site site) {
    Runnable restore = site.server().image();
    cluster.run(random.nextInt(4_000));
    if (sites.stream().allMatch(Site::healthy) && cluster.leader().isPresent() && !leads(site)) {
      tell(List.of(site), "is set back to an old image");
      long had = site.server().durableIndex();
      restore.run();
      site.start();
      long end = cluster.world().millis() + 30_000;
      while (site.server().durableIndex() < had) {
        if (cluster.world().millis() > end) {
          throw new Violation("liveness", site.id() + " does not get back the entries up to " + had);
        }
        cluster.run(100);
      }
    }
  }
}
