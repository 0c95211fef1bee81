package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.load.Step;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.report.Names;
import java.util.List;
import java.util.stream.Stream;

/**
 * How many seconds the steps of a comparison take.
 *
 * @param cold    the measurement from the first request on
 * @param warmUp  from the first request until a cluster counts as warm
 * @param seconds each measurement after that
 */
record Timing(int cold, int warmUp, int seconds) {

  static Timing of(Choices choices) {
    int cold = choices.number("cold", 10, 1);
    return new Timing(cold, choices.number("warm-up", 4 * cold, cold + 1), choices.number("seconds", 3, 1));
  }

  /** For many groups: the compiler shares the cores with all their threads, so it finishes later. */
  Timing slowToWarm() {
    return new Timing(cold, warmUp * 3 / 2, seconds);
  }

  /** For loads that mostly wait for a disk or a network, which leaves the cores to the compiler. */
  Timing quickToWarm() {
    return new Timing(cold, (warmUp + 1) / 2, seconds);
  }

  /** A flood lasts as long as a cold measurement, so that queues fill and timeouts expire. */
  Step flood(String name, Work work) {
    return new Step(name, work, 0, cold, 0);
  }

  Step cold(String name, Work work) {
    return new Step(name + Names.COLD, work, 0, cold, 0);
  }

  /** The same load from the first request until it has been measured warm, with no second left out; then more. */
  List<Step> coldToWarm(String name, Work work, Step... then) {
    return Stream.concat(Stream.of(cold(name, work), new Step(name + Names.WARMING, work, 0, warmUp - cold, 0),
      new Step(name, work, 0, seconds, 0)), Stream.of(then)).toList();
  }

  /** The first step of a cluster that is only measured warm. */
  Step warmed(String name, Work work) {
    return new Step(name, work, warmUp, seconds, 0);
  }

  /** Another load for a warm cluster. */
  Step next(String name, Work work) {
    return new Step(name, work, 1, seconds, 0);
  }
}
