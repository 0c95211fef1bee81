package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.input.WrittenText;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * Distinguishes the nodes of one application from those of another. This is needed because a pod may inherit the
 * address of a stopped pod, and because the programs on a developer's machine share its ports.
 *
 * @param program a hash of the command line, if the node clusters only with instances of the same program; otherwise
 *     empty
 * @param bare true if this node sets no option that distinguishes applications. Not sent to other nodes
 */
public record ApplicationIdentity(String clusterName, String dns, String program, boolean bare) {

  private static final Pattern TEST_RUNNER =
    Pattern.compile("(?i)surefire|GradleWorkerMain|junit|testng|plexus\\.classworlds");
  /** Marks the name of a program that runs tests. The process id follows this mark. */
  private static final String TESTS = "-";
  private static final long PID = ProcessHandle.current().pid();
  private static final AtomicInteger OPEN_NODES = new AtomicInteger();
  private static volatile boolean ranSeveralNodes;
  private static volatile String thisProgram = program(System.getProperty("sun.java.command", ""), PID);

  public static ApplicationIdentity of(RaftClusterOptions options) {
    return of(options, thisProgram);
  }

  /**
   * Creates the identity of this node. With the default options, all programs on one machine form one cluster, except
   * for tests and for programs with their own data folders.
   */
  static ApplicationIdentity of(RaftClusterOptions options, String program) {
    boolean bare = new NodeAddresses(options).onLoopback()
      && options.getPort() == RaftClusterOptions.DEFAULT_PORT
      && options.getClusterName().equals(RaftClusterOptions.DEFAULT_CLUSTER_NAME);
    boolean separate = bare && (program.contains(TESTS) || !options.getDataFolder().isEmpty());
    return new ApplicationIdentity(options.getClusterName(), options.getDns(), separate ? program : "", bare);
  }

  /** Counts open nodes. A JVM that ran several nodes at once and closed them all is treated as a test run. */
  public static void countOpenNodes(int change) {
    int open = OPEN_NODES.addAndGet(change);
    if (open > 1) {
      ranSeveralNodes = true;
    } else if (open == 0 && ranSeveralNodes && !thisProgram.contains(TESTS)) {
      thisProgram = TESTS + PID;
    }
  }

  /**
   * Hashes the stable part of a command line. Instances of one program differ in flags and numbers, such as a port,
   * while a launcher's first words name its verticle. Each test run counts as a separate program.
   */
  static String program(String commandLine, long pid) {
    String start = commandLine.split(" -", 2)[0];
    String words = start.replaceFirst("^.*[/\\\\](?=[^/\\\\ ]*\\.jar\\b)", "").replaceAll("\\d", "").strip();
    boolean tests = TEST_RUNNER.matcher(start).find() && !commandLine.contains(" exec:java");
    return Integer.toHexString(words.hashCode()) + (tests ? TESTS + pid : "");
  }

  /** Returns why a node with the other identity is ignored; empty if it belongs to this application. */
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

  /**
   * Returns the identity to show to a caller from another application, which may not know the secret. It shows which
   * fields differ, but none of their values.
   */
  public ApplicationIdentity maskedFor(ApplicationIdentity caller) {
    return new ApplicationIdentity(hasNameOf(caller) ? caller.clusterName : "not " + caller.clusterName, "?",
      caller.program.isEmpty() ? "" : "?", false);
  }

  private boolean hasNameOf(ApplicationIdentity other) {
    return WrittenText.visible(clusterName).equals(WrittenText.visible(other.clusterName));
  }

  /** True if the first name is empty, equals the longer name, or may be expanded to it by a DNS search domain. */
  private static boolean mayBeShortFor(String name, String longer) {
    return name.isEmpty() || (longer + ".").regionMatches(true, 0, name + ".", 0, name.length() + 1);
  }
}
