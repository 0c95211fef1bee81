package io.rafty.vertx.internal.groups;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.groups.RegistryMessages.Request;
import io.rafty.vertx.internal.groups.RegistryMessages.Response;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.protocol.raft.DerivedProtocolTimeout;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Polls the other servers, with one request per server for all groups. Runs on the context of the server. */
final class PeerServerPoller {

  /** Receives the results of polling. */
  interface Listener {

    /**
     * Called when a server has responded after {@code millis} milliseconds.
     *
     * @param inContact true if this server already had all earlier entries of all other servers, and all those servers
     *   are reachable
     */
    void answered(String server, Response answer, long millis, boolean inContact);

    /** Called when a request has failed or timed out, or when the server is no longer polled. */
    void silent(String server);

    /** The factor by which timeouts are currently multiplied. */
    int timeoutFactor();

    /** Called when a server responds again after a restart or a period of silence. */
    void isBack(String server);
  }

  private static final class Neighbour {
    private final Peer peer;
    private long process;
    private int next;
    private Future<?> open = Future.succeededFuture();
    private boolean away;
    /** True if the last response contained all remaining entries. */
    private boolean complete;

    private Neighbour(Peer peer) {
      this.peer = peer;
    }
  }

  private final Env env;
  private final RaftOptions options;
  private final PeersProvider provider;
  private final Listener listener;
  private final Map<String, Neighbour> known = new HashMap<>();

  PeerServerPoller(Env env, RaftOptions options, PeersProvider provider, Listener listener) {
    this.env = env;
    this.options = options;
    this.provider = provider;
    this.listener = listener;
  }

  /** Polls these servers, and drops all others. Each Future succeeds once all entries of its server have arrived. */
  List<Future<?>> ask(Set<String> servers) {
    known.entrySet().removeIf(each -> {
      boolean unused = !servers.contains(each.getKey()) && each.getValue().open.isComplete();
      if (unused) {
        each.getValue().peer.close();
        listener.silent(each.getKey());
      }
      return unused;
    });
    return servers.stream().<Future<?>>map(server -> {
      Neighbour neighbour = at(server);
      if (neighbour.open.isComplete()) {
        neighbour.open = ask(server, neighbour, List.of(), "");
      }
      return neighbour.open;
    }).toList();
  }

  /** True if the last request to that server has failed or timed out. */
  boolean isAway(String server) {
    Neighbour neighbour = known.get(server);
    return neighbour != null && neighbour.away;
  }

  /** Sends deletions to a server, and succeeds when that server has applied them. */
  Future<?> order(String server, List<GroupRegistryEntry> deletions) {
    return askNow(server, deletions, "");
  }

  /** Asks a server about a group, and succeeds when that server has sent all its current entries about the group. */
  Future<?> inquire(String server, String group) {
    return askNow(server, List.of(), group);
  }

  private Future<?> askNow(String server, List<GroupRegistryEntry> order, String about) {
    Neighbour neighbour = at(server);
    neighbour.open = ask(server, neighbour, order, about);
    return neighbour.open;
  }

  private Neighbour at(String server) {
    return known.computeIfAbsent(server,
      first -> new Neighbour(provider.connect(server + GroupName.path(GroupName.SERVER))));
  }

  private Future<?> ask(String server, Neighbour neighbour, List<GroupRegistryEntry> order, String about) {
    long began = env.now();
    Promise<Response> answered = Promise.promise();
    Env.Timer timeout = env.schedule(listener.timeoutFactor() * DerivedProtocolTimeout.UNCALLABLE.millis(options),
      () -> answered.tryFail("no response before the timeout"));
    Request poll = new Request(neighbour.process, neighbour.next, order, about);
    CommandRequest request = new CommandRequest("", CommandRequest.Kind.INSPECT, poll.toBuffer(), 0);
    ExceptionSafeCalls.call(() -> neighbour.peer.command(request)).compose(CommandResponse::toFuture).map(Response::of)
      .onComplete(end -> env.execute(() -> {
        timeout.cancel();
        // a late response counts too, or the entries of a permanently slow server would never arrive
        if (end.succeeded()) {
          heard(server, neighbour, end.result(), env.now() - began);
          answered.tryComplete(end.result());
        } else {
          answered.tryFail(end.cause());
        }
      }));
    return answered.future().onFailure(silent -> {
      neighbour.away = true;
      listener.silent(server);
    }).compose(answer -> answer.more() ? ask(server, neighbour, List.of(), "").mapEmpty() : Future.succeededFuture());
  }

  private void heard(String server, Neighbour neighbour, Response answer, long millis) {
    boolean restarted = neighbour.process != answer.process();
    boolean inContact = !restarted && known.values().stream().allMatch(each -> each.complete && !each.away);
    neighbour.complete = !answer.more();
    neighbour.process = answer.process();
    neighbour.next = answer.next();
    if (restarted || neighbour.away) {
      neighbour.away = false;
      listener.isBack(server);
    }
    listener.answered(server, answer, millis, inContact);
  }
}
