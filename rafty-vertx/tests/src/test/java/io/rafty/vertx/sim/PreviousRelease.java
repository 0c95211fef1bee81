package io.rafty.vertx.sim;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.JoinResponse;
import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.Set;

/**
 * Lets servers look like those of the previous release, so that a cluster starts without its format switch. Such a
 * server offers no formats to a founder, and reports the previous level. It also sees the others that way, so that it
 * never writes the switch itself.
 */
public final class PreviousRelease {

  private final Set<String> servers = new HashSet<>();

  PreviousRelease() {
  }

  public void add(String... ids) {
    servers.addAll(Set.of(ids));
  }

  /** From now on, the server shows its real formats. The switch follows once all servers do. */
  public void upgrade(String id) {
    servers.remove(id);
  }

  public void upgradeAll() {
    servers.clear();
  }

  @SuppressWarnings("unchecked") // a response is replaced by a response of the same type
  <T> T response(String from, String to, Object request, T message) {
    if (!servers.contains(from) && !servers.contains(to)) {
      return message;
    } else if (message instanceof JoinResponse join && join.standing() == JoinResponse.Standing.FRESH) {
      Configuration offer = new Configuration(Configuration.NO_CLUSTER,
        join.configuration().members().stream().map(member -> member.since(0)).toList());
      return (T) new JoinResponse(join.server(), join.standing(), offer, join.term(), join.leaderAddress(),
        join.peers());
    } else if (request instanceof CommandRequest asked && asked.kind() == CommandRequest.Kind.INSPECT
      && message instanceof CommandResponse response && response.outcome() == CommandResponse.Outcome.RESULT) {
      JsonObject report = response.result().toJsonObject();
      report.getMap().computeIfPresent("formatLevel", (_, _) -> MemberReport.FORMAT_LEVEL - 1);
      return (T) CommandResponse.result(report.toBuffer());
    }
    return message;
  }
}
