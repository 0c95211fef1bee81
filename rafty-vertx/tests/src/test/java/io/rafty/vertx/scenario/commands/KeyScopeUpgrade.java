package io.rafty.vertx.scenario.commands;

import io.rafty.vertx.Internals;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.KeyScopes;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.ScopedCommand;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A cluster whose data has no announcement that keys are scoped. Its old servers never write one, like leaders of
 * 21e07575 that wait for a member which is down. They obey an announcement once they have applied it.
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
    cluster.previousRelease().add(ids.toArray(String[]::new));
    cluster.start(ids.toArray(String[]::new)).run(5_000);
  }

  SimCluster cluster() {
    return cluster;
  }

  /** Completes with the leader that first sends the announcement that keys are scoped. */
  Future<SimServer> announcer() {
    return announcer.future();
  }

  /** Restarts a server with the current release. */
  void upgrade(SimServer server) {
    server.kill();
    old.remove(server.id());
    cluster.previousRelease().upgrade(server.id());
    server.start();
  }

  /** Sends a command of a user. */
  Future<Buffer> send(SimServer server, String user, String key, OptionalLong since, String command) {
    return server.node().endpoint().request("", scoped(user, key, since, command));
  }

  /** The user's subject differs from its scope, so the key has three forms. */
  static ScopedCommand scoped(String user, String key, OptionalLong since, String command) {
    return new ScopedCommand(user + "/" + key, "name-of-" + user + "/" + key, key, since, true, Buffer.buffer(command));
  }

  /** The message with which a server would forward a user's command now. */
  CommandRequest forwardedBy(SimServer server, String user, String key, OptionalLong since, String command) {
    ScopedCommand scoped = scoped(user, key, since, command);
    Envelope envelope = scopesOf(server).envelope(new Envelope.Writer(), KeyScopes.Forms.of(scoped),
      since.orElse(server.state().lastApplied()), sessionTimeout, scoped.command());
    return new CommandRequest(server.state().configuration().clusterId(), CommandRequest.Kind.COMMAND,
      envelope.toBuffer(), 1);
  }

  private static KeyScopes scopesOf(SimServer server) {
    return ((NodeContext) Internals.get(server.node(), "context")).machine().commandCheck().keyScopes();
  }

  /** From now on, the server stores new entries, but no leader tells it that they are committed. */
  void hideCommitsFrom(SimServer server) {
    uninformed.add(server.id());
  }

  /** Leaves the server as if it had restored a snapshot that a release without scopes has taken after a rollback. */
  void forgetAnnouncement(SimServer server) {
    set(scopesOf(server), "from", OptionalLong.empty());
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
      preventAnnouncement(cluster.server(from).node());
    }
    return message;
  }

  /** Called for a candidate, so it takes effect before that server leads. */
  private static void preventAnnouncement(RaftNode node) {
    if (Internals.get(node, "loop.core") instanceof RaftCore core) {
      core.appliedState().openWith(Buffer.buffer());
      set(Internals.get(node, "loop.applier.keyScopes.survey"), "next", Long.MAX_VALUE);
    }
  }

  private static void set(Object owner, String name, Object value) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      field.set(owner, value);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
