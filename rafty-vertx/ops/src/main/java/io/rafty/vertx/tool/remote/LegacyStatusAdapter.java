package io.rafty.vertx.tool.remote;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.conditions.HealthConditionKind;
import io.rafty.vertx.status.ServerStatus;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;

/**
 * Adds the machine-readable fields to the status of a server of release fdcaaf62 or older, which sends only text. No
 * other code of the command line parses status texts.
 */
final class LegacyStatusAdapter {

  private LegacyStatusAdapter() {
  }

  /** The response to {@code GET /status/cluster}, as a server of this release would give it. */
  static JsonObject completed(JsonObject json) {
    if (json.containsKey("settled")) {
      return json;
    }
    List<JsonObject> servers = Overview.servers(json);
    String headline = json.getString("headline").strip();
    for (JsonObject server : servers) {
      String next = server.getString("next");
      server.put("action", next.contains("rafty repair " + server.getString("id")) ? "repair"
        : next.contains("No majority agrees") ? "choose-state" : "");
      if (!next.isEmpty() && next.equals(json.getString("next").strip()) && !json.containsKey("about")) {
        json.put("about", server.getString("id"));
      }
    }
    boolean attention = servers.stream().flatMap(LegacyStatusAdapter::conditionKinds)
      .anyMatch(kind -> HealthConditionKind.impactOf(kind) != HealthConditionKind.Impact.NONE);
    return json.put("situation", headline.startsWith("Two clusters") ? "two-clusters" : "")
      .put("settled", headline.startsWith("Works") && !attention && isSettled(servers))
      .put("title", headline.replaceFirst("can lose (\\d+) more$", "would survive the loss of $1 servers")
        .replace("loss of 1 servers", "loss of 1 server")
        .replace("; the next loss stops it", ", but cannot tolerate another failure")
        .replace("; the next loss may stop it", ", but may not tolerate another failure"));
  }

  private static Stream<String> conditionKinds(JsonObject server) {
    return Overview.report(server).conditions().orElse(List.of()).stream().map(each -> each.condition().kind());
  }

  private static boolean isSettled(List<JsonObject> servers) {
    Configuration members = servers.stream().filter(server -> server.getBoolean("leads")).findFirst()
      .flatMap(leader -> Overview.report(leader).state().configuration()).orElseThrow();
    return !members.joint() && servers.stream().allMatch(server -> Overview.is(server, ServerStatus.Condition.WELL)
      || (Overview.is(server, ServerStatus.Condition.STANDBY) && (server.getBoolean("readReplica", false)
        || members.enoughVoters(Overview.report(server).vitals().maxVoters().orElse(0)))));
  }
}
