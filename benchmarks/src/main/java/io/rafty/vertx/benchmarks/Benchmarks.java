package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.load.Work.Kind;
import io.rafty.vertx.benchmarks.machine.Limits;
import io.rafty.vertx.benchmarks.machine.Scratch;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Runs all benchmarks: the first argument says which one. */
public final class Benchmarks {

  private static final String HELP = """
    java -jar benchmarks.jar WHAT [name=value ...]

      compare      rafty-vertx beside other libraries, etcd and PostgreSQL. Each part replaces its results in 'out'
                   parts=main, which is durable,all-servers,slow-syncs,service,transfers,distant,overload,failover,
                     groups,http,client,start,idle (30 minutes a round); slow-syncs is simulated, and needs Linux and cc
                   rounds=3 cold=10 warm-up=40 seconds=3 losses=20 groups=100 idle=60 neighbours=0
                   baseline=FOLDER (a built checkout of another commit) example=launcher (or java)
                   java-home=FOLDER (another JDK, on which the example's start is measured, too)
                   contenders=rafty-vertx,jgroups-raft,Aeron,SOFAJRaft,etcd,PostgreSQL
                   out=benchmarks/target/results
      publish      writes the results in that folder into the manual, README and benchmarks/results.md: out=...
      ratios       each feature beside its yardstick, and beside another commit, in JVMs that take turns
                   rows=raw-1024,... (all by default; benchmarks/README.md lists them) baseline=FOLDER
                   runs=1 (each has new JVMs; 3 give a verdict) rounds=3 seconds=2 warm-up=60 (at most, for each row)
      cluster      the cluster manager beside vertx-hazelcast (10 minutes); cuts need unshare, nsenter and ip
                   parts=faults,costs nodes=10 faults=restart,kill,freeze,cut rounds=3 registrations=100000 patience=60
                   contenders=rafty-vertx,vertx-hazelcast out=benchmarks/target/cluster-results
      publish-cluster  writes the results in that folder into the manual and benchmarks/results.md: out=...
      throughput   commands a second at the leader, CPU and bytes allocated for each
      replication  the same at leader and follower
      reads        linearizable reads at leader and follower;  leases: reads at the leader that trust in clocks
                   nodes=1,3,5 transport=http,inProcess log=file,memory payload=100,1024,65536
                   outstanding=1,256,1024 contenders=... rounds=1 seconds=3 warm-up=10 neighbours=0
                   rate=0 (requests a second, for an open loop) baseline=FOLDER
      election     the leader is frozen and killed: nodes=3,5 timeout=0,150 loss=killed,frozen log=file,memory losses=10
                   patience=60 (seconds for a new leader) trace=false contenders=... baseline=FOLDER
      idle-groups  what groups cost that have nothing to do: groups=1000 seconds=20 slowdown=0
      limits       fsync, loopback, handoff
      jmh          JMH, with its arguments: Election and Replication (latency), Request (throughput), Parts
    """;

  private static final int MEASUREMENT_FAILED = 1;
  private static final int WRONG_ARGUMENTS = 64;

  /** Servers in this process would bury the results in their logs. */
  private static final Logger ROOT = Logger.getLogger("");

  private Benchmarks() {
  }

  /** Runs a benchmark, and ends the process. */
  public static void main(String[] args) throws Exception {
    ROOT.setLevel(Level.SEVERE);
    String what = args.length == 0 ? "help" : args[0];
    List<String> rest = args.length == 0 ? List.of() : List.of(args).subList(1, args.length);
    try {
      if (what.equals("jmh")) {
        org.openjdk.jmh.Main.main(rest.toArray(String[]::new));
      } else {
        asked(what, new Choices(rest), List.of(args));
      }
    } catch (UsageException e) {
      System.err.println(e.getMessage());
      System.exit(WRONG_ARGUMENTS);
    }
    System.exit(0);
  }

  private static void asked(String what, Choices choices, List<String> args) throws Exception {
    switch (what) {
      case "compare" -> exitUnless(new Compare(choices).run(args));
      case "publish" -> Compare.publish(choices);
      case "ratios" -> exitUnless(new RatiosRun(choices).run(args));
      case "cluster" -> exitUnless(ClusterRun.run(choices, args));
      case "publish-cluster" -> ClusterRun.publish(choices);
      case "throughput" -> exitUnless(new LoadRun(List.of(Kind.WRITE), false).run(choices));
      case "replication" -> exitUnless(new LoadRun(List.of(Kind.WRITE, Kind.WRITE_AT_FOLLOWER), false).run(choices));
      case "reads" -> exitUnless(new LoadRun(List.of(Kind.READ, Kind.READ_AT_FOLLOWER), false).run(choices));
      case "leases" -> exitUnless(new LoadRun(List.of(Kind.READ), true).run(choices));
      case "election" -> exitUnless(ElectionRun.run(choices));
      case "idle-groups" -> IdleGroups.run(choices);
      case "limits" -> {
        choices.check();
        try (Scratch scratch = Scratch.create()) {
          System.out.println(Limits.measure(scratch.path()).text());
        }
      }
      case "help" -> System.out.println(HELP);
      default -> throw new UsageException("there is nothing called '" + what + "' to measure; 'help' lists what is");
    }
  }

  private static void exitUnless(boolean complete) {
    if (!complete) {
      System.err.println("a measurement has failed, so the results above are incomplete");
      System.exit(MEASUREMENT_FAILED);
    }
  }
}
