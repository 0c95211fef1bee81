package io.rafty.vertx.groups;

import io.rafty.vertx.DeletedGroup;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.groups.Fact.Kind;
import io.rafty.vertx.groups.Talk.Answer;
import io.rafty.vertx.groups.Talk.Question;
import io.rafty.vertx.http.GroupName;
import io.rafty.vertx.log.Journal;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.options.Addresses;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a server decides for all its groups: when they start, which of them exist, and which it should not lead. Once in
 * an election timeout, it asks each other server one question, however many groups there are.
 *
 * <p><b>Threading.</b> Create it on the context of the server, where it runs. Its methods may be called from any
 * thread, and their Futures complete on that context.
 */
public final class Roster {

  /** The part that the application has in a deletion. Called on the context of the server. */
  public interface Application {

    /** The group is stopped. Its folder stays, and its name is held, until the Future succeeds. */
    Future<Void> deleting(DeletedGroup group);

    /** The folder has gone, and the name is free. */
    void deleted(DeletedGroup group);
  }

  /** Leaders are balanced only while fewer than one in so many groups lack one. */
  private static final int FEW = 10;

  /** A server that runs has so many rounds to deploy a new group too, before a majority founds it alone. */
  private static final int PATIENCE = 20;

  private final Context context;
  private final Env env;
  private final RaftOptions options;
  private final String peers;
  private final long process;
  private final Map<String, Seat> seats = new HashMap<>();

  /** For how many rounds each group has been without a cluster. */
  private final Map<String, Integer> waiting = new HashMap<>();
  private final ServerConditions conditions;
  private final Lives lives;
  private final Neighbours neighbours;
  private final Deletions deletions;
  private final Balance balance;
  private final Starts starts;
  private final Congestion congestion;
  private final Future<?> opened;

  /** Completes when another server has told which groups were deleted meanwhile, or none is likely to. */
  private final Promise<Void> informed = Promise.promise();
  private final Promise<Void> sharedGroupHasLeader = Promise.promise();

  private volatile Set<String> servers = Set.of();
  private int leaderless;
  private volatile int patience = 1;
  private volatile int leads;
  private volatile int groups;
  private volatile boolean closed;

  /**
   * Opens the register in the data folder, and begins to ask.
   *
   * @param others connects to {@link GroupName#SERVER} on other servers
   */
  public Roster(Vertx vertx, RaftOptions options, PeersProvider others, WorkerExecutor disks, Journal journal,
                Application application) {
    this.context = vertx.getOrCreateContext();
    this.env = Env.of(vertx);
    this.options = options;
    this.peers = digest(options);
    this.process = env.random().nextLong(1, 1L << 53);
    this.conditions = new ServerConditions(env, options.getNodeId(), seats);
    this.lives = new Lives(env, options, disks, journal, seats, application, conditions);
    this.neighbours = new Neighbours(env, options, others, new Answers());
    this.deletions = new Deletions(options, lives, neighbours);
    this.balance = new Balance(options.getMaxElectionTimeout());
    this.starts = new Starts(vertx, () -> patience * options.getMaxElectionTimeout());
    this.congestion = new Congestion(options.getMinElectionTimeout());
    this.opened = lives.open().otherwiseEmpty();
    opened.onComplete(open -> {
      List<Future<?>> first = round();
      (first.isEmpty() ? Future.succeededFuture() : Future.any(first)).onComplete(told -> informed.tryComplete());
    });
  }

  /** A server may leave itself out of its peers. */
  private static String digest(RaftOptions options) {
    String all = options.getPeers().isEmpty() ? ""
      : Stream.concat(options.getPeers().stream(), Stream.of(options.getAddress())).map(Addresses::normal).distinct()
        .sorted().collect(Collectors.joining(","));
    return UUID.nameUUIDFromBytes(all.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** For use on the context of the server. */
  public ServerConditions conditions() {
    return conditions;
  }

  /** Completes when a group that also runs on other servers first has a leader. */
  public Future<Void> sharedGroupHasLeader() {
    return sharedGroupHasLeader.future();
  }

  /** The ids of the clusters that hold the name of a group. */
  public List<String> registeredClusters(String name) {
    return lives.register().living(name);
  }

  private boolean isOther(String server) {
    return !Addresses.same(server, options.getAddress());
  }

  private <T> Future<T> call(Supplier<Future<T>> work) {
    Promise<T> result = Promise.promise();
    context.runOnContext(hop -> opened.compose(open -> closed ? Future.<T>failedFuture(lives.stopping()) : work.get())
      .onComplete(result));
    return result.future();
  }

  private List<Future<?>> round() {
    if (closed) {
      return List.of();
    }
    env.schedule(options.getMaxElectionTimeout(), this::round);
    count();
    int before = patience;
    patience = congestion.round(groups);
    if (patience != before) {
      seats.values().forEach(seat -> seat.node().stretch(patience));
    }
    Set<String> all = new HashSet<>(options.getPeers());
    for (Seat seat : List.copyOf(seats.values())) {
      lives.see(seat);
      seat.otherServers().forEach(all::add);
      vouch(seat);
    }
    lives.store();
    servers = all.stream().filter(this::isOther).collect(Collectors.toSet());
    return neighbours.ask(servers);
  }

  /** By which factor the timeouts of groups are stretched, because the server is overloaded. */
  public int patience() {
    return patience;
  }

  private void count() {
    Map<String, Long> terms = new HashMap<>();
    leaderless = 0;
    for (Seat seat : seats.values()) {
      NodeState state = seat.node().state();
      if (state.running() && state.isLeader()) {
        terms.put(seat.name(), state.term());
      }
      leaderless += state.running() && state.leaderId().isEmpty() ? 1 : 0;
      if (state.leaderId().isPresent() && state.configuration().members().size() > 1) {
        sharedGroupHasLeader.tryComplete();
      }
    }
    balance.leads(env.now(), terms);
    leads = terms.size();
    groups = seats.size();
  }

  private boolean balances() {
    return options.isBalanceLeaders() && !closed && !starts.isBusy() && patience <= 2
      && leaderless <= Math.max(1, groups / FEW);
  }

  private void vouch(Seat seat) {
    if (!seat.clusterId().isEmpty()) {
      waiting.remove(seat.name());
    } else {
      boolean due = waiting.merge(seat.name(), 1, Integer::sum) > PATIENCE * patience
        || seat.options().getPeers().stream().anyMatch(neighbours::isAway);
      seat.node().vouch(due && lives.works() ? lives.register().vouchesAmong(seat.name(), peers) : List.of());
    }
  }

  /** Answers another server. */
  public Future<Buffer> answer(Buffer bytes) {
    Question question = Question.of(bytes);
    return call(() -> (question.order().isEmpty() ? Future.succeededFuture() : lives.obey(question.order()))
      .compose(done -> lives.works() ? Future.succeededFuture(answer(question).toBuffer()) : Future.failedFuture(
        new RejectedException(Reason.STOPPED, "server '" + options.getNodeId() + "' cannot use its register"))));
  }

  private Answer answer(Question question) {
    Register register = lives.register();
    int from = question.process() == process ? Math.min(question.from(), register.size()) : 0;
    if (from == 0) {
      // a server that has lost its disk must hear even of a group that was founded a moment ago
      List.copyOf(seats.values()).forEach(lives::see);
    }
    Optional.ofNullable(seats.get(question.about())).ifPresent(lives::see);
    count();
    List<Fact> facts = register.from(from, Talk.PAGE);
    return new Answer(options.getNodeId(), options.isReadReplica(), peers, balances() ? leads : -1, process,
      from + facts.size(), from + facts.size() < register.size(), facts);
  }

  /**
   * Completes when a group may start: in its turn, and after a deleted one of that name has gone. Fails if that cannot.
   *
   * @param seated completes with the group once it has a node, or fails
   */
  public Future<?> admit(String name, Future<Seat> seated) {
    Promise<Void> started = Promise.promise();
    Promise<Void> admitted = Promise.promise();
    call(() -> informed.future().compose(told -> starts.turn(started.future()))
      .compose(turn -> lives.inTurn(name, () -> lives.clear(name, false).compose(free -> {
        if (closed) {
          return Future.failedFuture(lives.stopping());
        }
        admitted.complete();
        return Future.<Void>future(done -> seated.onComplete(end -> context.runOnContext(hop -> {
          if (end.succeeded()) {
            sit(end.result(), started);
          }
          done.handle(end.mapEmpty());
        })));
      })).mapEmpty())).onFailure(cause -> {
        admitted.tryFail(cause);
        started.tryComplete();
      });
    return admitted.future();
  }

  private void sit(Seat seat, Promise<Void> started) {
    seats.put(seat.name(), seat);
    conditions.tell(seat);
    groups = seats.size();
    if (patience > 1) {
      seat.node().stretch(patience);
    }
    seat.node().amongGroups(() -> new JsonObject().put("led", leads).put("all", groups));
    seat.node().whenStarted().onComplete(end -> context.runOnContext(hop -> started.tryComplete()));
  }

  /** A group is undeployed. */
  public void leave(Seat seat) {
    context.runOnContext(hop -> {
      if (seats.remove(seat.name(), seat)) {
        lives.seeLast(seat);
        balance.forgetGroup(seat.name());
        waiting.remove(seat.name());
      }
    });
  }

  /** As {@link io.rafty.vertx.RaftGroups#delete}, of all clusters of the name or of one. */
  public Future<Void> delete(String name, Optional<String> clusterId) {
    return call(() -> deletions.delete(name, clusterId, servers,
      Optional.ofNullable(seats.get(name)).map(Seat::options).orElse(options).getPeers()));
  }

  /** The groups that exist as far as this server knows, deployed here or not. It waits for no disk. */
  public Future<List<String>> names() {
    return Future.future(names -> context.runOnContext(hop -> names.complete(lives.register().names())));
  }

  /** This server, and those that tell it of their groups. */
  public List<String> servers() {
    return Stream.concat(Stream.of(options.getAddress()), servers.stream().sorted()).toList();
  }

  /** From now on, no group starts, and none is taken from other servers. */
  public void stopping() {
    closed = true;
  }

  /** Call after the groups have stopped. Never fails. */
  public Future<Void> close() {
    return Future.future(done -> context.runOnContext(hop -> opened.compose(open -> {
      List.copyOf(seats.values()).forEach(lives::see);
      return lives.close();
    }).onComplete(end -> done.complete())));
  }

  private final class Answers implements Neighbours.Listener {

    @Override
    public void answered(String server, Answer answer, long millis, boolean inContact) {
      if (closed || answer.process() == process) {
        return;
      }
      congestion.answered(server, millis);
      lives.learn(answer.facts(), inContact);
      if (!answer.more() && answer.peers().equals(peers)) {
        // others found groups without counting a read replica, so what it has heard is void once it votes
        lives.register().add(new Fact(answer.readReplica() ? Kind.HEARD_REPLICA : Kind.HEARD, server, answer.id(),
          options.isReadReplica() ? "" : peers));
      }
      // a late count may be out of date
      if (millis <= options.getMinElectionTimeout() && answer.leads() >= 0) {
        count();
        List<String> spare = !balances() ? List.of() : balance.spare(env.now(), server, answer.leads(),
          servers.size() + 1, name -> successor(name, server).isPresent());
        spare.stream().map(seats::get).filter(Objects::nonNull)
          .forEach(seat -> seat.equalOn(server).ifPresent(seat.node()::lessBusy));
      }
    }

    private Optional<String> successor(String name, String server) {
      return Optional.ofNullable(seats.get(name)).flatMap(seat -> seat.equalOn(server));
    }

    @Override
    public void silent(String server) {
      congestion.silent(server);
    }

    @Override
    public int patience() {
      return patience;
    }

    @Override
    public void isBack(String server) {
      balance.forget(server);
      seats.values().stream().filter(seat -> seat.node().state().leaderId().isEmpty())
        .forEach(seat -> seat.node().encourage());
    }
  }
}
