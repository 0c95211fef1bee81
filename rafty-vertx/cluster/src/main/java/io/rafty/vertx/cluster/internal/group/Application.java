package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.input.WrittenText;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What tells the nodes of one application from those of another. A pod may have got the address of one that has
 * stopped, and the programs on a developer's machine share its ports.
 *
 * @param program a hash of the command line, if no option tells applications apart; otherwise empty
 */
public record Application(String clusterName, String dns, String program) {

  private static final Pattern TEST_RUNNER =
    Pattern.compile("(?i)surefire|GradleWorkerMain|junit|testng|plexus\\.classworlds");
  private static final String THIS_PROGRAM =
    program(System.getProperty("sun.java.command", ""), ProcessHandle.current().pid());

  public static Application of(RaftClusterOptions options) {
    boolean bare = new Binding(options).onLoopback() && options.getPort() == RaftClusterOptions.DEFAULT_PORT
      && options.getClusterName().equals(RaftClusterOptions.DEFAULT_CLUSTER_NAME);
    return new Application(options.getClusterName(), options.getDns(), bare ? THIS_PROGRAM : "");
  }

  /**
   * The instances of one program differ in flags and numbers, such as a port; a launcher's first words name its
   * verticle. Each run of tests is a program of its own.
   */
  static String program(String commandLine, long pid) {
    String start = commandLine.split(" -", 2)[0];
    String words = start.replaceFirst("^.*[/\\\\](?=[^/\\\\ ]*\\.jar\\b)", "").replaceAll("\\d", "").strip();
    return Integer.toHexString(words.hashCode()) + (TEST_RUNNER.matcher(start).find() ? "-" + pid : "");
  }

  /** Why a node of that application is ignored, if it is. */
  public Optional<String> reasonToIgnore(Application other) {
    if (!hasNameOf(other)) {
      return Optional.of("its option 'clusterName' is not '" + clusterName + "'");
    }
    if (!program.isEmpty() && !other.program.isEmpty() && !program.equals(other.program)) {
      return Optional.of("it was started by another command line. To form one cluster, set the same option"
        + " 'clusterName' on all nodes");
    }
    boolean same = !WrittenText.visible(clusterName).equals(RaftClusterOptions.DEFAULT_CLUSTER_NAME)
      || mayBeShortFor(dns, other.dns) || mayBeShortFor(other.dns, dns);
    return same ? Optional.empty() : Optional.of("its option 'dns' is not '" + dns + "'. If both names stand"
      + " for one application, set option 'clusterName' on all nodes");
  }

  /** For a caller of another application, who may lack the secret: shows what differs, and nothing of this one. */
  public Application maskedFor(Application caller) {
    return new Application(hasNameOf(caller) ? caller.clusterName : "not " + caller.clusterName, "?",
      program.isEmpty() ? "" : "?");
  }

  private boolean hasNameOf(Application other) {
    return WrittenText.visible(clusterName).equals(WrittenText.visible(other.clusterName));
  }

  /** Search domains complete a short name. */
  private static boolean mayBeShortFor(String name, String longer) {
    return name.isEmpty() || (longer + ".").regionMatches(true, 0, name + ".", 0, name.length() + 1);
  }
}
