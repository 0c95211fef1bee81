package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.input.WrittenText;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * What tells the nodes of one application from those of another. A pod may have got the address of one that has
 * stopped, and the programs on a developer's machine share its ports.
 *
 * @param program a hash of the command line, if the node keeps to its own program; otherwise empty
 * @param bare    true if this node has no option that tells applications apart. It is not sent to other nodes
 */
public record ApplicationIdentity(String clusterName, String dns, String program, boolean bare) {

  private static final Pattern TEST_RUNNER =
    Pattern.compile("(?i)surefire|GradleWorkerMain|junit|testng|plexus\\.classworlds");
  /** Marks a program that runs tests, and is followed by its process id. */
  private static final String TESTS = "-";
  private static final long PID = ProcessHandle.current().pid();
  private static final AtomicInteger OPEN_NODES = new AtomicInteger();
  private static volatile boolean ranSeveralNodes;
  private static volatile String thisProgram = program(System.getProperty("sun.java.command", ""), PID);

  public static ApplicationIdentity of(RaftClusterOptions options) {
    return of(options, thisProgram);
  }

  /** Programs on one machine form one cluster, except tests, and programs whose folders each have their own data. */
  static ApplicationIdentity of(RaftClusterOptions options, String program) {
    boolean bare = new PortBinding(options).onLoopback() && options.getPort() == RaftClusterOptions.DEFAULT_PORT
      && options.getClusterName().equals(RaftClusterOptions.DEFAULT_CLUSTER_NAME);
    boolean separate = bare && (program.contains(TESTS) || !options.getDataFolder().isEmpty());
    return new ApplicationIdentity(options.getClusterName(), options.getDns(), separate ? program : "", bare);
  }

  /** A JVM that has run several nodes at once, and closed them all, runs tests, whatever its command line is. */
  public static void countOpenNodes(int change) {
    int open = OPEN_NODES.addAndGet(change);
    if (open > 1) {
      ranSeveralNodes = true;
    } else if (open == 0 && ranSeveralNodes && !thisProgram.contains(TESTS)) {
      thisProgram = TESTS + PID;
    }
  }

  /**
   * The instances of one program differ in flags and numbers, such as a port; a launcher's first words name its
   * verticle. Each run of tests is a program of its own.
   */
  static String program(String commandLine, long pid) {
    String start = commandLine.split(" -", 2)[0];
    String words = start.replaceFirst("^.*[/\\\\](?=[^/\\\\ ]*\\.jar\\b)", "").replaceAll("\\d", "").strip();
    boolean tests = TEST_RUNNER.matcher(start).find() && !commandLine.contains(" exec:java");
    return Integer.toHexString(words.hashCode()) + (tests ? TESTS + pid : "");
  }

  /** Why a node of that application is ignored, if it is. */
  public Optional<String> reasonToIgnore(ApplicationIdentity other) {
    if (!hasNameOf(other)) {
      return Optional.of("its option 'clusterName' is not '" + clusterName + "'");
    }
    if (!other.program.isEmpty() && !other.program.equals(program.isEmpty() ? thisProgram : program)
      && (bare || other.program.contains(TESTS))) {
      return Optional.of("it was started by another command line, and one of the two nodes runs tests or has a data"
        + " folder. To form one cluster, set the same option 'clusterName' on all nodes");
    }
    boolean same = !WrittenText.visible(clusterName).equals(RaftClusterOptions.DEFAULT_CLUSTER_NAME)
      || mayBeShortFor(dns, other.dns) || mayBeShortFor(other.dns, dns);
    return same ? Optional.empty() : Optional.of("its option 'dns' is not '" + dns + "'. If both names stand"
      + " for one application, set option 'clusterName' on all nodes");
  }

  /** For a caller of another application, who may lack the secret: shows what differs, and nothing of this one. */
  public ApplicationIdentity maskedFor(ApplicationIdentity caller) {
    return new ApplicationIdentity(hasNameOf(caller) ? caller.clusterName : "not " + caller.clusterName, "?",
      caller.program.isEmpty() ? "" : "?", false);
  }

  private boolean hasNameOf(ApplicationIdentity other) {
    return WrittenText.visible(clusterName).equals(WrittenText.visible(other.clusterName));
  }

  /** Search domains complete a short name. */
  private static boolean mayBeShortFor(String name, String longer) {
    return name.isEmpty() || (longer + ".").regionMatches(true, 0, name + ".", 0, name.length() + 1);
  }
}
