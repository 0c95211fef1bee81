package io.rafty.vertx.client;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.client.AttemptResult.Failed;
import io.rafty.vertx.internal.options.FixedLimits;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.Optional;

/**
 * What a client must know before it sends a command. First, the id of the cluster: an address may lead to another
 * cluster later. Second, the index of an entry that was applied shortly before: it proves to the cluster that the
 * command is new. It must be known before the first attempt, because the answer to that attempt may be lost.
 */
final class KnownCluster {

  private static final long NEVER = Long.MIN_VALUE;

  private final long fresh;
  private String clusterId;
  private long applied;
  private long heardAt = NEVER;

  /**
   * Creates it with what the options say.
   *
   * @param clusterId the id of the cluster; if empty, that of the first server that answers
   * @param fresh     for how many milliseconds an applied index may be used for new commands
   */
  KnownCluster(String clusterId, long fresh) {
    this.clusterId = clusterId;
    this.fresh = fresh;
  }

  /** True if a text can be a cluster id, and the value of a header. */
  static boolean isClusterId(String text) {
    return FixedLimits.isKey(text);
  }

  /** True if enough is known to send a request. A new command also needs a fresh applied index. */
  boolean isFresh(boolean newCommand, long now) {
    return heardAt != NEVER && (!newCommand || now - heardAt < fresh);
  }

  String clusterId() {
    return clusterId;
  }

  /** The highest index that some server is known to have applied. */
  long applied() {
    return applied;
  }

  /** A server of the cluster has applied this index; 0 if its reply named none. */
  void heard(long index, long now) {
    if (index > 0) {
      applied = Math.max(applied, index);
      heardAt = now;
    }
  }

  /**
   * Reads an answer to {@code /status}. Returns why the server cannot be used, or nothing if it can.
   *
   * @param forCalls false if only the members were wanted. The first command after a pause then still asks for the
   *                 index: the newer that is, the longer the command can be repeated
   */
  Optional<Failed> readStatus(JsonObject json, long now, boolean forCalls) {
    String id = Objects.toString(json.getValue("clusterId"), "");
    if (!isClusterId(id)) {
      return Optional.of(HttpResponses.refused(json.containsKey("clusterId") ? "belongs to no cluster yet"
        : "does not report a cluster id at /status: is it a rafty-vertx server?", 0));
    }
    if (Boolean.TRUE.equals(json.getValue(FixedLimits.RETIRED))) {
      return Optional.of(HttpResponses.refused("is not serving requests, because it has detected a second cluster:"
        + " check its status", 0));
    }
    if (clusterId.isEmpty()) {
      clusterId = id;
    }
    if (!clusterId.equals(id)) {
      return Optional.of(new Failed(new RejectedException(Reason.FOREIGN_CLUSTER, "belongs to cluster '" + id
        + "', but this client uses '" + clusterId + "'"), true, false, Optional.empty(), 0));
    }
    // the commit index is as good: a command that was not sent yet can only come after it in the log
    long index = Math.max(number(json, "lastApplied"), number(json, "commitIndex"));
    if (index == 0 && json.containsKey("commitIndex")) {
      return Optional.of(HttpResponses.refused("has just started, and does not know its commit index yet", 0));
    }
    if (forCalls) {
      heardAt = now;
      heard(index, now);
    }
    return Optional.empty();
  }

  private static long number(JsonObject json, String name) {
    return json.getValue(name) instanceof Number number ? number.longValue() : 0;
  }
}
