package io.rafty.vertx.benchmarks.contenders;

import java.util.List;

/**
 * What a child process measures.
 *
 * @param name of its results
 * @param jvm  the options that only its JVM needs
 */
public record Subject(String name, List<String> jvm) {

  public static Subject of(String name) {
    return new Subject(name, name.equals(Contender.AERON) ? AeronContender.JVM : List.of());
  }
}
