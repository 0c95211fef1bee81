package io.rafty.vertx.metrics;

import io.micrometer.core.instrument.Tags;
import java.util.Objects;

/** The options of {@link RaftMeters}, which reads them once, when it is created. */
public final class RaftMetersOptions {

  private Tags tags = Tags.empty();
  private boolean histograms;
  private long pollInterval = 5_000;
  private long quietPollInterval;

  /** Creates the default options. */
  public RaftMetersOptions() {
  }

  /** See {@link #setTags}. */
  public Tags getTags() {
    return tags;
  }

  /** Additional tags for all meters; they may replace {@code node} and {@code group}. Default: none. */
  public RaftMetersOptions setTags(Tags tags) {
    this.tags = Objects.requireNonNull(tags, "tags");
    return this;
  }

  /** See {@link #setHistograms}. */
  public boolean isHistograms() {
    return histograms;
  }

  /**
   * Whether timers and distributions publish histograms, which can be added up over servers, instead of percentiles.
   * Use the same value for all nodes in a registry. Default: false.
   */
  public RaftMetersOptions setHistograms(boolean histograms) {
    this.histograms = histograms;
    return this;
  }

  /** See {@link #setPollInterval}. */
  public long getPollInterval() {
    return pollInterval;
  }

  /**
   * How often the node asks all members for their reports, in milliseconds. The quorum margin and the sizes on disk
   * come from these reports. Default: 5000.
   *
   * @throws IllegalArgumentException unless it is from 100 ms to an hour
   */
  public RaftMetersOptions setPollInterval(long pollInterval) {
    if (pollInterval < 100 || pollInterval > 3_600_000) {
      throw new IllegalArgumentException("pollInterval is " + pollInterval + " ms; allowed: 100 to 3600000");
    }
    this.pollInterval = pollInterval;
    return this;
  }

  /** See {@link #setQuietPollInterval}. */
  public long getQuietPollInterval() {
    return quietPollInterval;
  }

  /**
   * How often the node asks while it sees no change of its leader, its members, the followers that it hears, or its own
   * health, in milliseconds; never more often than {@link #setPollInterval} says. The default, 0, means a minute in a
   * group of {@link io.rafty.vertx.RaftGroups}, and the poll interval elsewhere.
   *
   * @throws IllegalArgumentException unless it is from 0 to an hour
   */
  public RaftMetersOptions setQuietPollInterval(long quietPollInterval) {
    if (quietPollInterval < 0 || quietPollInterval > 3_600_000) {
      throw new IllegalArgumentException("quietPollInterval is " + quietPollInterval + " ms; allowed: 0 to 3600000");
    }
    this.quietPollInterval = quietPollInterval;
    return this;
  }
}
