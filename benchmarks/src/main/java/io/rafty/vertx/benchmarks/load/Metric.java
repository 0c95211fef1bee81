package io.rafty.vertx.benchmarks.load;

/** The figures that a measurement can have. Shares of the processor are in percent of one core. */
public enum Metric {

  PER_SECOND("per second"),
  OFFERED("offered per second"),
  REJECTED("rejected per second"),
  UNKNOWN("unknown outcomes"),
  /** New terms. */
  ELECTIONS("elections"),
  P50("p50 ms"),
  P99("p99 ms"),
  P999("p99.9 ms"),
  MAX("max ms"),
  /** Of all servers and the load generator. */
  CPU("us of CPU each"),
  ALLOCATED("bytes allocated each"),
  /** Processor time since the process began. */
  COMPILERS("s of the JIT compilers since the start"),
  COMPILING("% JIT compilers"),
  START("ms to start the servers"),
  SENT("sent"),
  FAILURES("failures"),
  LOST("lost"),
  LATE("late"),
  MILLIS("ms"),
  BUSY("% of a core"),
  HEAP("MiB of heap"),
  RESIDENT("MiB resident"),
  GENERATOR("% load generator"),
  OTHER_LOAD("% other load");

  private final String unit;

  Metric(String unit) {
    this.unit = unit;
  }

  public String unit() {
    return unit;
  }

  /** How many times better our figure is than theirs. Only for throughput is a higher figure the better one. */
  public double advantage(double our, double their) {
    return this == PER_SECOND ? our / their : their / our;
  }
}
