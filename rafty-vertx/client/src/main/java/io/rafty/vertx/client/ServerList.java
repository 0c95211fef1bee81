package io.rafty.vertx.client;

import io.rafty.vertx.MemberRole;
import io.rafty.vertx.client.AttemptResult.Failed;
import io.rafty.vertx.http.PeerAddress;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The known servers, the leader, and the choice of the next server to try. Members that the cluster names come first;
 * the servers named in the options come after them, in case all members have moved.
 */
final class ServerList {

  /** Further members in a status are ignored. */
  private static final int MAX_MEMBERS = 100;

  private static final Set<String> WITNESSES = Stream.of(MemberRole.values()).filter(MemberRole::witnesses)
    .map(MemberRole::name).collect(Collectors.toSet());

  private final boolean discovery;
  private final Backoff backoff;
  private final List<Server> seeds;
  private List<Server> members = List.of();
  private Optional<Server> leader = Optional.empty();
  private int turn;

  /**
   * Creates the list with the servers in the options.
   *
   * @param turn the index of the first server to try; different for each client, or all would begin with the same
   *             server
   */
  ServerList(List<PeerAddress> addresses, boolean discovery, Backoff backoff, int turn) {
    this.seeds = addresses.stream().distinct().map(Server::new).toList();
    this.discovery = discovery;
    this.backoff = backoff;
    this.turn = turn;
  }

  boolean discovers() {
    return discovery;
  }

  /** True if a server has named the members and the leader. */
  boolean learned() {
    return !members.isEmpty() && leader.isPresent();
  }

  /**
   * The server to try next; none if all are backing off. A server of another cluster is tried when all others have
   * failed: its address may lead to the right cluster by now.
   *
   * @param tried servers that this request has tried already; they come after the others
   */
  Optional<Server> choose(boolean anyServer, long now, Set<Server> tried) {
    if (!anyServer && tried.isEmpty() && leader.isPresent() && leader.get().free(now) && !leader.get().foreign()) {
      return leader;
    }
    return choose(anyServer, server -> server.free(now) && !server.foreign() && !tried.contains(server))
      .or(() -> choose(anyServer, server -> server.free(now) && !tried.contains(server)))
      .or(() -> choose(anyServer, server -> server.free(now) && !server.foreign()))
      .or(() -> choose(anyServer, server -> server.free(now)));
  }

  /** Like {@link #choose} for a command, but stays with the {@code usual} server while no leader is known. */
  Optional<Server> choose(Optional<Server> usual, long now, Set<Server> tried) {
    return leader.isPresent() ? choose(false, now, tried)
      : usual.filter(server -> server.free(now) && !server.foreign() && !tried.contains(server))
        .or(() -> choose(false, now, tried));
  }

  /** The server to ask for {@code /status}: each in turn, including those of another cluster or of none yet. */
  Optional<Server> forStatus(long now) {
    return choose(true, server -> server.free(now));
  }

  /** All servers, beginning with the one whose turn it is to be asked for {@code /status}. */
  List<Server> allForStatus(long now) {
    return Stream.of(forStatus(now).stream(), members.stream(), seeds.stream()).flatMap(servers -> servers).distinct()
      .toList();
  }

  private Optional<Server> choose(boolean anyServer, Predicate<Server> allowed) {
    if (!anyServer && leader.filter(allowed).isPresent()) {
      return leader;
    }
    List<Server> named = members.isEmpty() ? seeds : members;
    Predicate<Server> stateful = allowed.and(server -> !server.witness());
    return inTurn(named, anyServer ? stateful.and(server -> leader.filter(server::equals).isEmpty()) : allowed)
      .or(() -> inTurn(named, stateful)).or(() -> inTurn(seeds, allowed));
  }

  private Optional<Server> inTurn(List<Server> servers, Predicate<Server> allowed) {
    List<Server> left = new ArrayList<>(servers);
    left.removeIf(allowed.negate());
    return left.isEmpty() ? Optional.empty() : Optional.of(left.get(Math.floorMod(turn++, left.size())));
  }

  /** How many milliseconds it takes until a server may be tried. */
  long nextFree(boolean anyServer, long now) {
    return Stream.concat(members.stream().filter(server -> !anyServer || !server.witness()), seeds.stream())
      .mapToLong(server -> Math.max(now, server.backoffUntil())).min().orElseThrow() - now;
  }

  private Stream<Server> all() {
    return Stream.of(seeds.stream(), members.stream(), leader.stream()).flatMap(servers -> servers);
  }

  /**
   * Counts a failed attempt against its server, and notes the leader if the server has named one.
   *
   * @return true if that leader can be tried at once
   */
  boolean failed(Server server, Failed failed, long now) {
    server.failed(now, backoff);
    server.backoffUntil(now + failed.retryAfter());
    leader = leader.filter(before -> before != server);
    leader = failed.leader().filter(named -> !server.foreign()).flatMap(this::named).or(() -> leader);
    return failed.leader().isPresent() && leader.filter(named -> named.free(now)).isPresent();
  }

  /**
   * Takes the members and the leader from a server's answer to {@code /status}. A server that was removed, or knows no
   * leader, may be ahead of this client or far behind it, so its list only adds to the known members.
   */
  void learn(Server asked, JsonObject status) {
    List<JsonObject> listed = status.getValue("members") instanceof JsonArray array
      ? array.stream().limit(MAX_MEMBERS).filter(JsonObject.class::isInstance).map(JsonObject.class::cast).toList()
      : List.of();
    Optional<JsonObject> self = listed.stream()
      .filter(member -> Objects.equals(member.getValue("id"), status.getValue("id"))).findFirst();
    if (!discovery || !servesClients(asked, self.orElse(status))) {
      return;
    }
    boolean current = self.isPresent() && namesLeader(status);
    List<Server> found = new ArrayList<>();
    listed.forEach(member -> PeerAddress.of("" + member.getValue("address")).map(this::known).ifPresent(server -> {
      server.witness(WITNESSES.contains(Objects.toString(member.getValue("role"))));
      found.add(server);
    }));
    if (!current) {
      members.stream().filter(before -> before != asked).forEach(found::add);
    }
    members = found.stream().distinct().limit(MAX_MEMBERS).toList();
    leader = named(status.getValue("leaderAddress")).or(() -> leader.filter(members::contains))
      .filter(server -> !server.foreign());
  }

  /**
   * False if the server has another port or path than this client has used. Then clients cannot use the addresses of
   * members: they are for servers only, or a proxy or port translation is in front of the servers. A member has no
   * address if another member has taken it.
   */
  private boolean servesClients(Server asked, JsonObject self) {
    return PeerAddress.of("" + self.getValue("address"))
      .map(own -> own.port() == asked.address().port() && own.path().equals(asked.address().path()))
      .orElseGet(() -> members.contains(asked));
  }

  static boolean namesLeader(JsonObject status) {
    return status.getValue("leader") instanceof String;
  }

  /** A known server with this address: the client never follows a redirect to an unknown one. */
  private Optional<Server> named(Object text) {
    return PeerAddress.of("" + text)
      .flatMap(address -> all().filter(server -> server.address().equals(address)).findFirst());
  }

  private Server known(PeerAddress address) {
    return all().filter(server -> server.address().equals(address)).findFirst().orElseGet(() -> new Server(address));
  }
}
