package io.rafty.vertx.page;

import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.internal.health.MemberReport;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The addresses of the page on other servers.
 *
 * @param given   the addresses that the application has set. They replace those that the servers report
 * @param ofPeers the pages of the configured peers, by their addresses
 */
record PageLinks(Optional<Function<Member, String>> given, Map<String, String> ofPeers) {

  /** Empty if the address is unknown. */
  String of(Member member, Optional<JsonObject> report) {
    if (given.isPresent()) {
      return member.address().isEmpty() ? "" : given.get().apply(member);
    }
    return report.map(MemberReport::read).flatMap(MemberReport::page).orElse("");
  }

  void addTo(JsonObject view, NodeState own) {
    view.put("pagesGiven", given.isPresent());
    if (given.isEmpty() && own.configuration().members().isEmpty()) {
      view.put("peerPages", new JsonObject(Map.copyOf(ofPeers)));
    }
  }
}
