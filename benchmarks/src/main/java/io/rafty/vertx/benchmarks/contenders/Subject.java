package io.rafty.vertx.benchmarks.contenders;

import java.util.List;

/**
 * What a child process measures.
 *
 * @param name of its results
 * @param jvm  the options that only its JVM needs
 */
public record Subject(String name, List<String> jvm) {

  /** The system property with which our state machine gets a part of an array, as those of the peers do. */
  static final String BORROWS = "rafty.benchmarks.borrows";

  /** rafty-vertx with a state machine that overrides {@code borrowsCommands()}. */
  public static final Subject BORROWING = new Subject(Contender.BORROWING, List.of("-D" + BORROWS + "=true"));

  public static Subject of(String name) {
    return new Subject(name, name.equals(Contender.AERON) ? AeronContender.JVM : List.of());
  }
}
