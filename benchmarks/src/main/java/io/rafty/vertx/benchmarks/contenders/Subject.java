package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.benchmarks.machine.SlowSyncs;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a child process measures.
 *
 * @param name     the name under which its results are recorded
 * @param jvm      the options that only its JVM needs
 * @param launcher the command that goes before {@code java}; usually empty
 */
public record Subject(String name, List<String> jvm, List<String> launcher) {

  /**
   * The system property that makes our state machine borrow its commands instead of getting copies, as the state
   * machines of the other libraries do.
   */
  static final String BORROWS = "rafty.benchmarks.borrows";

  /**
   * This prefix plus the name of a subject is the system property that holds additional options for that subject's JVM.
   */
  private static final String JVM_PROPERTY_PREFIX = "rafty.benchmarks.jvm.";

  /** Less inlining lets the JIT compiler finish sooner. */
  public static final String COLD_OPTION = "-XX:FreqInlineSize=50";

  public Subject(String name, List<String> jvm) {
    this(name, jvm, List.of());
  }

  public static Subject of(String name) {
    return new Subject(name, name.equals(Contender.AERON) ? AeronContender.JVM : List.of())
      .with(Stream.of(System.getProperty(JVM_PROPERTY_PREFIX + name, "").split(" ", -1))
        .filter(option -> !option.isBlank()).toList());
  }

  /** The same subject with more JVM options. */
  Subject with(List<String> options) {
    return new Subject(name, Stream.concat(jvm.stream(), options.stream()).toList(), launcher);
  }

  /** Returns this subject with the JVM option that may speed up the first seconds after a cold start. */
  public Subject tunedForColdStart() {
    return with(List.of(COLD_OPTION));
  }

  /**
   * Returns the settings of this subject that may be the fastest when followers get requests. jgroups-raft then sends a
   * message for each request and response. A bundler combines those messages, but adds a thread to their way.
   */
  public List<Subject> settingsForForwarding() {
    return name.equals(Contender.JGROUPS)
      ? List.of(this, with(List.of("-D" + JgroupsContender.BUNDLER + "=transfer-queue"))) : List.of(this);
  }

  /** The same subject on a simulated slow disk. */
  public Subject on(SlowSyncs disk) {
    return new Subject(name, with(List.of(SlowSyncs.JVM_OPTION)).jvm, disk.launcher());
  }
}
