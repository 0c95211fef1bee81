package io.rafty.vertx.internal.groups;

import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.LogLines;
import java.util.HashMap;
import java.util.Map;

/** The conditions of a server with groups, which each of its nodes reports. Used on the context of the server. */
public final class ServerHealthConditions {

  private record Key(HealthConditionKind kind, String subject) {
  }

  private final Env env;
  private final String serverId;
  private final Map<String, DeployedGroup> deployed;
  private final Map<Key, String> details = new HashMap<>();

  /** Creates the conditions. {@code deployed} is a live view of the deployed groups. */
  ServerHealthConditions(Env env, String serverId, Map<String, DeployedGroup> deployed) {
    this.env = env;
    this.serverId = serverId;
    this.deployed = deployed;
  }

  /** Sets a condition, and logs it once for all groups. */
  public void set(HealthConditionKind kind, String subject, String detail) {
    if (!detail.equals(details.put(new Key(kind, subject), detail))) {
      LogLines.advise(env, serverId, detail);
      deployed.values().forEach(group -> group.node().tell(kind, subject, detail));
    }
  }

  /** Clears a condition, if it is set. */
  public void clear(HealthConditionKind kind, String subject) {
    if (details.remove(new Key(kind, subject)) != null) {
      deployed.values().forEach(group -> group.node().tell(kind, subject, ""));
    }
  }

  /** Passes the current conditions to a newly deployed group. */
  void reportTo(DeployedGroup group) {
    details.forEach((key, detail) -> group.node().tell(key.kind, key.subject, detail));
  }
}
