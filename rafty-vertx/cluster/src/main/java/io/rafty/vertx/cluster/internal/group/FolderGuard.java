package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.cluster.ClusterException;
import io.rafty.vertx.cluster.internal.group.FolderReport.Stage;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.TermRun;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Decides whether this node may use its data folder. It may not if another node has a copy of the folder that serves or
 * is newer, or if the shared data has forked and the other side stays in service.
 *
 * <p>The folder is then <em>retired</em>. Its log and snapshots stay as they are, since they may hold acknowledged
 * writes. A file marks the folder, so that its outdated data does not return to service if its node is restarted while
 * the other node is down.
 */
public final class FolderGuard {

  /** The name of the file that marks a retired folder. */
  public static final String RETIREMENT_FILE = "retired.txt";

  private static final String COPY_CONDITION = "copy-of-another-server";
  private static final String COPY_FOUND = "another node was found to have the same data folder as this node";

  /** The replica that has the folder open. */
  private record User(Replica<?> replica, MarkerWriter writer, ForkDetector forks, Consumer<Future<Void>> stop) {
  }

  private final Self self;
  private final Host host;
  private final MarkerStore markers;
  private FolderReport folder = FolderReport.UNREAD;
  private long termWhenRead;
  private Optional<FolderClaim> claim = Optional.empty();
  private Optional<User> user = Optional.empty();
  private Optional<String> rival = Optional.empty();
  private Optional<String> refusal = Optional.empty();
  /**
   * The nodes that have stopped serving the other side of a fork. Maps an address to the node's id and folder stage.
   */
  private final Map<String, String> losers = new HashMap<>();
  private int losersSeen;
  private boolean closed;

  FolderGuard(Self self) {
    this.self = self;
    this.host = self.host();
    this.markers = new MarkerStore(self);
  }

  /**
   * Reads the hard state, which identifies the folder's server and cluster. Fails with a {@link ClusterException} if
   * the folder is retired.
   */
  public Future<HardState> read() {
    return readLog().map(RecoveredLog::hardState);
  }

  private Future<RecoveredLog> readLog() {
    return host.readRetirement().compose(retirement -> retirement.isPresent()
      ? refused("this node's data folder was retired: " + retirement.get()) : host.dataFolder().contents())
      // Raft gives the largest incarnation to a server that has found itself to be a copy.
      .compose(log -> log.hardState().server().incarnation() == ServerId.LARGEST_INCARNATION
        ? refused(COPY_FOUND) : Future.succeededFuture(log))
      .map(log -> {
        HardState hard = log.hardState();
        termWhenRead = hard.term();
        folder = new FolderReport(Stage.IDLE, hard.server().name(), hard.clusterId(), "", lastTerm(log),
          log.lastIndex(), Optional.empty(), List.of());
        return log;
      });
  }

  private Future<RecoveredLog> refused(String reason) {
    return Future.failedFuture(new ClusterException(ClusterException.Reason.DATA_FOLDER, refuse(reason)));
  }

  private static long lastTerm(RecoveredLog log) {
    return log.termRuns().stream().mapToLong(TermRun::term).max().orElse(log.baseTerm());
  }

  /** Why this node does not use its folder, with advice; empty unless the folder is retired. */
  public Optional<String> refusal() {
    return refusal;
  }

  /**
   * A counter that increases whenever this node finds a node that has stopped serving the other side of a fork. Such a
   * node may have granted locks there.
   */
  public int losersSeen() {
    return losersSeen;
  }

  /** Returns why this folder cannot serve yet, if the reason is the folder of another node. */
  Optional<String> obstacle() {
    return claim.map(FolderClaim::obstacle).filter(why -> !why.isEmpty())
      .or(() -> user.flatMap(open -> open.forks().forkAt()).map(address -> "the shared data has forked, and the node"
        + " at " + address + " has a different history than this node. Keep all data folders"));
  }

  /** Returns the state of the folder for a roll call response; empty if this node has no data folder. */
  public Optional<FolderReport> report() {
    if (!self.durable()) {
      return Optional.empty();
    }
    return running().map(this::reportOf)
      .or(() -> Optional.of(claim.filter(FolderClaim::isClaiming).isPresent() ? folder.in(Stage.CLAIMING) : folder));
  }

  /**
   * Reports on an open folder. Each leader writes a marker, so the term of the last entry is taken from the markers,
   * without a read from the disk.
   */
  private FolderReport reportOf(User open) {
    Replica<?> own = open.replica();
    MarkerHistory history = markers.history(own);
    long lastTerm = history.markers().stream().mapToLong(MarkerHistory.Marker::term)
      .reduce(folder.lastTerm(), Math::max);
    return new FolderReport(Stage.OPEN, own.id(), own.cluster().text(), self.address(), lastTerm,
      own.node().state().durableIndex(), Optional.of(history), open.forks().followers());
  }

  private Optional<User> running() {
    return user.filter(open -> open.replica().node().state().running());
  }

  /**
   * Waits until no other node is in the way, or the folder is retired.
   *
   * @param candidates the addresses of the cluster's nodes
   * @return the id of the replica, which is empty for an empty folder; no result if the folder must not be opened
   */
  Future<Optional<String>> claim(Supplier<Future<List<String>>> candidates) {
    return readLog().compose(log -> host.dataFolder().configuration(log)).compose(logged -> {
      if (folder.cluster().isEmpty() || closed) {
        return Future.succeededFuture(Optional.<String>empty());
      }
      FolderClaim next = new FolderClaim(self, folder, logged, candidates);
      claim = Optional.of(next);
      return next.decide();
    }).compose(winner -> {
      claim = Optional.empty();
      if (winner.isPresent()) {
        // The rival may be using this same folder, and not a copy. In that case, reading the folder again either fails
        // on the rival's lock, or shows a changed log.
        FolderReport claimed = folder;
        return readLog().compose(again -> folder.equals(claimed) ? loseClaim(winner.get()) : claim(candidates));
      }
      folder = folder.in(closed ? Stage.IDLE : Stage.OPEN);
      return markers.load().map(loaded -> Optional.of(folder.memberId()).filter(id -> !closed));
    });
  }

  private Future<Optional<String>> loseClaim(String winner) {
    rival = Optional.of(winner);
    folder = folder.in(Stage.RETIRED);
    // Mark the folder first: the start fails as soon as the refusal is set, and the process may then exit.
    return markRetired(copyReason()).andThen(marked -> refuse(copyReason())).map(Optional.<String>empty());
  }

  /**
   * Called with a replica that is about to start. If the folder is retired later, {@code stop} must end the replica,
   * and wait for the Future that it receives, which completes when the folder has been marked.
   */
  void open(Replica<?> replica, Consumer<Future<Void>> stop) {
    folder = folder.in(Stage.OPEN);
    MarkerWriter writer = new MarkerWriter(self, replica);
    ForkDetector forks = new ForkDetector(self, replica, writer, address -> retire("the shared data has forked, because"
      + " a copy of a data folder was started while its original was out of reach. The side of the node at " + address
      + " stays in service"));
    user = Optional.of(new User(replica, writer, forks, stop));
  }

  /** Called when the replica has failed, or could not be created. */
  void release() {
    user = Optional.empty();
    folder = folder.stage() == Stage.OPEN ? folder.in(Stage.IDLE) : folder;
  }

  /** Succeeds when this class no longer writes to the folder. */
  Future<Void> close() {
    closed = true;
    claim.ifPresent(FolderClaim::cancel);
    return markers.idle();
  }

  void tick() {
    running().ifPresent(open -> {
      open.writer().tick();
      open.forks().tick();
      markers.tick(open.replica());
      if (open.replica().node().conditions().stream().anyMatch(condition -> condition.kind().equals(COPY_CONDITION))) {
        retire(copyReason());
      }
    });
  }

  /** Returns a connection to a replica that sends nothing to the other side of a fork. */
  Peer check(String memberAddress, Peer peer) {
    String address = memberAddress.split("/", 2)[0];
    return new CheckedPeer(self, peer, () -> running().isPresent(), () -> {
      long askedAt = host.env().now();
      return self.clocks().observe(address, host.ask(address))
        .compose(there -> onResponse(address, there, askedAt) ? Future.succeededFuture()
          : Future.failedFuture(new IOException("its replica is not running, or may belong to a fork")));
    });
  }

  /**
   * Judges the response to a request that was sent at {@code askedAt}.
   *
   * @return true if the replica of that node may get Raft messages
   */
  public boolean onResponse(String address, RollCallResponse there, long askedAt) {
    // A replica that is still reading its folder cannot be compared yet.
    boolean comparable = there.folder().map(report -> report.history().isPresent()).orElse(true);
    return running().map(open -> {
      Replica<?> own = open.replica();
      boolean alike = open.forks().compare(markers.history(own), address, there, askedAt);
      there.folder().filter(theirs -> !there.servesData() && mayBeOfOtherSide(own, theirs))
        .ifPresent(theirs -> noteLoser(address, there.nodeId() + " " + theirs.stage()));
      if (there.hasCopyOf(self.id(), own.id(), own.cluster().text())) {
        rival = Optional.of(address);
        boolean displaced = there.servesData() && !own.hasMajority();
        boolean outdated = isUnused(own) && there.folder().filter(folder::isOlderThan).isPresent();
        // After a fork, the newer log may belong to the side that loses.
        if ((displaced || outdated) && open.forks().forkAt().isEmpty()) {
          retire(copyReason());
        }
      }
      return alike;
    }).orElse(false) && comparable && refusal.isEmpty();
  }

  /**
   * True if the other folder may belong to the other side of a fork. Every retired folder counts, because a node may
   * retire before this node has compared their markers, and then reports no markers.
   */
  private boolean mayBeOfOtherSide(Replica<?> own, FolderReport theirs) {
    return theirs.stage() == Stage.RETIRED || (theirs.cluster().equals(own.cluster().text())
      && theirs.history().flatMap(markers.history(own)::forkFrom).isPresent());
  }

  private void noteLoser(String address, String loser) {
    if (!loser.equals(losers.put(address, loser))) {
      losersSeen++;
    }
  }

  /**
   * True if the replica's term and log have not changed since the folder was read, so that no other node relies on this
   * replica.
   */
  private boolean isUnused(Replica<?> own) {
    NodeState state = own.node().state();
    return !own.established() && state.term() == termWhenRead && state.lastIndex() == folder.lastIndex();
  }

  private String copyReason() {
    return rival.map(address -> "the node at " + address + " has the same data folder as this node, because one folder"
      + " was copied from the other").orElse(COPY_FOUND);
  }

  private void retire(String reason) {
    user.filter(open -> !closed).ifPresent(open -> {
      user = Optional.empty();
      refuse(reason);
      open.stop().accept(markRetired(reason));
    });
  }

  private String refuse(String reason) {
    host.log(Env.Level.WARNING, "this node does not use its data folder: " + reason);
    folder = folder.in(Stage.RETIRED);
    refusal = Optional.of(reason + ". This node keeps " + self.options().getDataFolder() + " without using it, because"
      + " the folder may hold acknowledged writes that the cluster lacks. If other nodes are serving the shared data,"
      + " stop this node, move the folder to a safe place, and start this node with an empty folder. Otherwise keep"
      + " all folders, and see 'Copies of a data folder' in the manual");
    return refusal.get();
  }

  private Future<Void> markRetired(String reason) {
    return host.writeRetirement(reason).onFailure(failure -> host.log(Env.Level.WARNING,
      self.options().getDataFolder() + " cannot be marked as retired, so do not start a node with this folder again: "
        + failure.getMessage())).otherwiseEmpty();
  }
}
