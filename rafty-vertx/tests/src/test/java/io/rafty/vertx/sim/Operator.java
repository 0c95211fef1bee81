package io.rafty.vertx.sim;

import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.testkit.internal.StoryEvent.Kind;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A simulated operator, who literally follows the advice in the status, in a rejection, or in a server's exit message.
 * Beyond those texts, the operator knows only what a person would: which machine is broken, and which cluster was
 * created on purpose.
 */
final class Operator {

  private static final int ROUND_MILLIS = 1_500;

  /** What to do when a message matches the pattern. The action receives the server that the message came from. */
  private record Rule(Pattern words, BiConsumer<SimServer, MatchResult> deed) {
  }

  private final SimCluster cluster;
  private final List<String> ids;
  private final Application application;
  private final Receipts receipts;
  private final RandomGenerator random;
  private final Map<String, String> lastWords = new HashMap<>();
  private final List<Runnable> setAside = new ArrayList<>();
  private final List<Rule> rules = rules();
  private Optional<SimServer> broken = Optional.empty();
  private long lastSkipped;
  private boolean restartedInVain;
  private String heard = "";

  Operator(SimCluster cluster, List<String> ids, Application application, Receipts receipts) {
    this.cluster = cluster;
    this.ids = ids;
    this.application = application;
    this.receipts = receipts;
    this.random = cluster.world().split("operator");
  }

  /** The operator follows the first rule that matches a message, and waits if no rule matches. */
  private List<Rule> rules() {
    return List.of(
      rule("(?:^Two clusters.*Ask|Ask the server at the address of) (\\w+) alone",
        (at, said) -> askAlone(at, named(said))),
      rule("choose a cluster as 'Two clusters'", (at, said) -> choose(at)),
      rule("and (\\w+) belongs to cluster .*, which was recovered or restored from it.*see 'Two clusters'",
        (at, said) -> refused(at, named(said))),
      rule("Only if the cluster at the address of (\\w+) has replaced", (at, said) -> outvoted(at, named(said))),
      rule("move this data folder|give this server another data folder", (at, said) -> moveAside(at)),
      rule("(?:rafty repair|Stop) (\\w+)[.,]", (at, said) -> moveAside(named(said))),
      rule("Restart the servers with a version", (at, said) -> deploy(ids)),
      rule("restart (?:them|the servers)[:.] [tT]hey then apply", (at, said) -> restart(ids)),
      rule("If this persists, restart (\\w+): a state machine", (at, said) -> restartOrFix(said.group(1))),
      rule("failed at entry (\\d+).*rafty skip", (at, said) -> skipOrFix(at, Long.parseLong(said.group(1)))),
      rule("Restart (\\w+) with a version", (at, said) -> deploy(List.of(said.group(1)))),
      rule("restart the server to", (at, said) -> start(at)),
      rule("(?:Start|Check that) (\\w+)[. ]", (at, said) -> start(named(said))),
      rule("; start |start the servers that are down|its peers run|Add servers", (at, said) -> startAll()));
  }

  private static Rule rule(String words, BiConsumer<SimServer, MatchResult> deed) {
    return new Rule(Pattern.compile(words), deed);
  }

  private SimServer named(MatchResult said) {
    return cluster.server(said.group(1));
  }

  /**
   * Reads the exit messages of stopped servers, asks a running server for the status, follows the advice, and waits a
   * little.
   */
  void round() {
    receipts.sendToAll();
    servers().stream().filter(server -> lastWords.containsKey(server.id())).forEach(this::visit);
    List<SimServer> running = servers().stream().filter(SimServer::running).toList();
    if (running.isEmpty()) {
      startAll();
    } else {
      visit(running.get(random.nextInt(running.size())));
    }
    cluster.run(ROUND_MILLIS);
  }

  private void visit(SimServer server) {
    wordsOf(server).ifPresent(words -> follow(server, words));
  }

  private Optional<String> wordsOf(SimServer server) {
    return server.running() ? status(server).map(status -> status.headline() + ". " + status.next())
      : Optional.ofNullable(lastWords.remove(server.id()));
  }

  /**
   * Asks the second server for its status. If that status only refers back to the first server, the operator chooses a
   * cluster as the manual describes.
   */
  private void askAlone(SimServer first, SimServer second) {
    wordsOf(second).ifPresent(words -> {
      if (words.contains(" alone for its status")) {
        choose(isWanted(second) ? first : second);
      } else {
        follow(second, words);
      }
    });
  }

  /** Asks a server for the status. Returns empty if the server stops before it answers. */
  Optional<ClusterStatus> status(SimServer server) {
    return Optional.ofNullable(answer(server, ClusterStatus.of(server.node())).result());
  }

  private <T> Future<T> answer(SimServer server, Future<T> asked) {
    cluster.runUntil("an answer to the operator", 60_000, () -> asked.isComplete() || !server.running());
    return asked;
  }

  private void follow(SimServer speaker, String words) {
    heard = words;
    cluster.tell(speaker, Kind.NOTE, "tells the operator: " + words);
    for (Rule rule : rules) {
      Matcher said = rule.words().matcher(words);
      if (said.find()) {
        rule.deed().accept(speaker, said);
        return;
      }
    }
  }

  /** The most recent message that the operator has read. */
  String heard() {
    return heard;
  }

  private void skipOrFix(SimServer at, long index) {
    if (random.nextInt(4) == 0) {
      deploy(ids);
    } else {
      skip(at, index);
    }
  }

  private void restartOrFix(String id) {
    if (restartedInVain) {
      application.fix();
    }
    restartedInVain = !restartedInVain;
    restart(List.of(id));
  }

  private void skip(SimServer at, long index) {
    lastSkipped = index;
    Future<?> skipped = answer(at, at.node().skip(index));
    cluster.coverage().count(skipped.succeeded() ? "entries skipped" : "skips refused");
    if (skipped.failed()) {
      follow(at, skipped.cause().getMessage().replaceFirst("rafty skip", "the same command"));
    }
  }

  /** Repeats the last skip, as an operator might do from the shell's history. */
  void repeatSkip(SimServer at) {
    if (lastSkipped > 0) {
      cluster.coverage().count("skips repeated");
      skip(at, lastSkipped);
    }
  }

  private void deploy(List<String> where) {
    cluster.coverage().count("fixes deployed");
    application.fix();
    restart(where);
  }

  private boolean isWanted(SimServer server) {
    return receipts.isWanted(server.durableHardState().clusterId());
  }

  /**
   * Handles a server that refuses to start because its cluster has been replaced by a restored or recovered cluster.
   */
  private void refused(SimServer old, SimServer successor) {
    if (isWanted(old)) {
      successor.kill();
      start(old);
    } else {
      moveAside(old);
    }
  }

  /**
   * Handles a cluster without a majority, in which a server of another cluster responds at a member's address. If the
   * asked server's cluster was replaced on purpose, its folder is moved aside, so that it joins the other cluster.
   */
  private void outvoted(SimServer asked, SimServer foreign) {
    if (isWanted(asked)) {
      foreign.kill();
      servers().stream().filter(server -> server != foreign).forEach(this::start);
    } else {
      moveAside(asked);
    }
  }

  /** Chooses between two clusters as the manual describes: the servers of the abandoned cluster get empty folders. */
  private void choose(SimServer server) {
    cluster.coverage().count("choices between two clusters");
    receipts.giveUp(server.durableHardState().clusterId());
    moveAside(server);
  }

  /** Starts the server with an empty folder and all peers. */
  void moveAside(SimServer server) {
    cluster.coverage().count("folders moved aside");
    keepFolder(server);
    server.wipe();
    server.seeds(ids);
    start(server);
  }

  /** Keeps a copy of the server's folder, which somebody may start one day. */
  void keepFolder(SimServer server) {
    Runnable putBack = server.image();
    setAside.add(() -> {
      if (!server.state().isLeader()) {
        cluster.coverage().count("old folders started");
        cluster.judges().standDown();
        putBack.run();
        start(server);
      }
    });
  }

  /** Restarts a random server from an old copy of its folder, unless that server is the leader. */
  void startAnOldFolder() {
    if (!setAside.isEmpty()) {
      setAside.get(random.nextInt(setAside.size())).run();
    }
  }

  void restart(List<String> which) {
    which.forEach(id -> cluster.server(id).kill());
    which.forEach(id -> start(cluster.server(id)));
  }

  void startAll() {
    servers().forEach(this::start);
  }

  void start(SimServer server) {
    if (!server.running() && !broken.equals(Optional.of(server))) {
      lastWords.remove(server.id());
      server.start().compose(started -> server.node().ended())
        .onFailure(cause -> lastWords.put(server.id(), cause.getMessage()));
    }
  }

  /** Sets the machine that is broken, if any. That machine cannot be started until the next call of this method. */
  void broken(Optional<SimServer> server) {
    broken = server;
  }

  List<SimServer> servers() {
    return ids.stream().map(cluster::server).toList();
  }
}
