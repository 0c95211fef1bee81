package io.rafty.vertx.sim.invariant;

import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelopes;
import io.rafty.vertx.internal.session.SessionId;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A command with the same number or key is applied at only one index of the log (dissertation, section 6.3). */
final class ExactlyOnce implements Observer {

  private final Coverage coverage;
  private final Map<String, Map<Long, String>> logs = new HashMap<>();
  private final Map<String, Long> appliedAt = new HashMap<>();
  private final Set<SessionId> sessions = new HashSet<>();

  ExactlyOnce(SimCluster cluster) {
    this.coverage = cluster.coverage();
  }

  @Override
  public void handedToLog(SimServer server, List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      if (entry.type() == EntryType.COMMAND) {
        remember(server, entry.index(), entry.data());
      }
    }
  }

  private void remember(SimServer server, long index, Buffer data) {
    Map<Long, String> log = logs.computeIfAbsent(server.id(), id -> new HashMap<>());
    log.remove(index);
    if (Envelopes.session(data).filter(sessions::add).isPresent()) {
      coverage.count("sessions begun");
    }
    Envelopes.identity(data).ifPresent(identity -> {
      log.put(index, identity);
      if (appliedAt.getOrDefault(identity, index) < index) {
        coverage.count("commands that come again after they were applied");
      }
    });
  }

  @Override
  public void response(SimServer from, SimServer to, Object request, Object message) {
    if (message instanceof CommandResponse response && response.outcome() == CommandResponse.Outcome.RESULT
      && Answer.read(response.result()).kind() == Answer.Kind.EXPIRED) {
      coverage.count("commands of sessions that were forgotten");
    }
  }

  @Override
  public void applied(SimServer server, long index, Buffer command) {
    String identity = logs.getOrDefault(server.id(), Map.of()).get(index);
    if (identity != null) {
      Long earlier = appliedAt.putIfAbsent(identity, index);
      if (earlier != null && earlier != index) {
        throw new Violation("exactly once", server.id() + " applies " + identity + " at entry " + index
          + ", after entry " + earlier);
      }
    }
  }
}
