package io.rafty.vertx.scenario.commands;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.KeyScopes;
import io.rafty.vertx.internal.session.SessionId;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.ScopedCommand;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A cluster whose servers treat keys as f0f00534 does, until they are upgraded. Such a server sends a user's key
 * without its scope or a mark, does not report that it can scope keys, and never announces that they are scoped.
 */
final class KeyScopeUpgrade implements Plant {

  private final SimCluster cluster;
  private final Set<String> old = new HashSet<>();
  private final Set<String> uninformed = new HashSet<>();
  private final long sessionTimeout;
  private final Promise<SimServer> announcer = Promise.promise();

  /** Starts old servers. One with the id {@code w} is a witness. */
  KeyScopeUpgrade(long seed, long sessionTimeout, List<String> ids) {
    this.sessionTimeout = sessionTimeout;
    old.addAll(ids);
    cluster = SimCluster.of(seed).plant(this).limits(options -> options.setSessionTimeout(sessionTimeout)
      .setWitness(options.getNodeId().equals("w"))
      .setSnapshots(new SnapshotOptions().setLogBytes(8_000)));
    cluster.start(ids.toArray(String[]::new)).run(5_000);
  }

  SimCluster cluster() {
    return cluster;
  }

  /** Completes with the leader that first sends the announcement that keys are scoped. */
  Future<SimServer> announcer() {
    return announcer.future();
  }

  boolean isOld(SimServer server) {
    return old.contains(server.id());
  }

  /** Restarts a server with the current release, or with the old one. */
  void restart(SimServer server, boolean asOld) {
    server.kill();
    if (asOld) {
      old.add(server.id());
    } else {
      old.remove(server.id());
    }
    server.start();
  }

  /** Sends a command of a user, as the release of that server does. */
  Future<Buffer> send(SimServer server, String user, String key, OptionalLong since, String command) {
    RaftNode node = server.node();
    Buffer bytes = Buffer.buffer(command);
    if (isOld(server)) {
      return since.isEmpty() ? node.request(key, bytes) : node.request(key, since.getAsLong(), bytes);
    }
    return node.endpoint().request("", new ScopedCommand(key, user + "/" + key, since, true, bytes));
  }

  /** The message with which an old server would forward a command now. */
  CommandRequest forwardedBy(SimServer server, String key, OptionalLong since, String command) {
    Envelope envelope = new Envelope.Writer().keyed(SessionId.ofKey(key), since.orElse(server.state().lastApplied()),
      sessionTimeout, Buffer.buffer(command));
    return new CommandRequest(server.state().configuration().clusterId(), CommandRequest.Kind.COMMAND,
      envelope.stamp(0).toBuffer(), 1);
  }

  /** From now on, the server stores new entries, but no leader tells it that they are committed. */
  void hideCommitsFrom(SimServer server) {
    uninformed.add(server.id());
  }

  /** Leaves the server as if it had restored a snapshot that the old release has taken after a rollback. */
  void forgetAnnouncement(SimServer server) {
    KeyScopes scopes = ((NodeContext) field(server.node(), "context")).machine().commandCheck().keyScopes();
    try {
      accessible(scopes, "from").set(scopes, OptionalLong.empty());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  @SuppressWarnings("unchecked")
  public <T> T request(String from, String to, T message) {
    if (message instanceof AppendEntries append
      && append.entries().stream().anyMatch(entry -> entry.data().toString().contains("scopedFrom"))) {
      announcer.tryComplete(cluster.server(from));
    }
    if (uninformed.contains(to) && message instanceof AppendEntries append) {
      return (T) new AppendEntries(append.clusterId(), append.to(), append.term(), append.leaderId(),
        append.prevLogIndex(), append.prevLogTerm(), append.entries(), 0, append.timeoutNow(), append.timeoutFactor());
    }
    if (old.contains(from) && message instanceof RequestVote && cluster.server(from).running()) {
      ((Optional<?>) field(cluster.server(from).node(), "loop"))
        .ifPresent(loop -> ((RaftCore) field(loop, "core")).appliedState().openWith(Buffer.buffer()));
    }
    if (old.contains(from) && message instanceof CommandRequest command && command.hops() == 1
      && command.kind() == CommandRequest.Kind.COMMAND) {
      Envelope envelope = Envelope.read(command.body()).orElseThrow();
      return envelope.isKeyedUntilScoped() ? message
        : (T) new CommandRequest(command.clusterId(), command.kind(), envelope.stamp(0).toBuffer(), command.hops());
    }
    return message;
  }

  @Override
  @SuppressWarnings("unchecked")
  public <T> T response(String from, String to, Object request, T message) {
    if ((old.contains(from) || old.contains(to)) && request instanceof CommandRequest asked
      && asked.kind() == CommandRequest.Kind.INSPECT && message instanceof CommandResponse response
      && response.outcome() == CommandResponse.Outcome.RESULT) {
      JsonObject report = response.result().toJsonObject();
      report.remove("formatLevel");
      return (T) CommandResponse.result(report.toBuffer());
    }
    return message;
  }

  private static Field accessible(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static Object field(Object owner, String name) {
    try {
      return accessible(owner, name).get(owner);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
