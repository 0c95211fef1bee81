package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.cluster.internal.directory.Directory.Listing;
import io.rafty.vertx.cluster.internal.group.Replica;
import io.rafty.vertx.cluster.internal.group.RollCall;
import io.rafty.vertx.cluster.internal.group.Self;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What Vert.x sees of the cluster: the directory, but with this node's consumers as they really are. Without a majority
 * it is the last directory that listed this node, less the nodes that do not answer.
 */
public final class View {

  /** The nodes and the sync maps at one moment. */
  public record Moment(List<String> nodes, Map<String, Map<String, String>> maps) {
  }

  /** Called on the node's thread. */
  public interface Observer {

    /** When this node is isolated, it leaves, and then all others; when it is back, all are added again. */
    void nodeChanged(String nodeId, boolean added, List<String> after);

    boolean wantsUpdatesFor(String address);

    void registrationsChanged(String address, List<RegistrationInfo> all);
  }

  private final Self self;
  private final Observer observer;
  private final Runnable changed;
  private final Addresses addresses;
  private final NavigableSet<Registration> own;
  private final NavigableSet<Registration> localOnly = new TreeSet<>();
  /** The listed nodes whose process seems to have ended. */
  private final Set<String> gone = new HashSet<>();
  private Set<String> touched = new LinkedHashSet<>();
  private Directory directory = new Directory();
  /** The enrollments of nodes that have missed a roll call. */
  private Set<Command.Enroll> silent = Set.of();
  private List<String> reported = List.of();
  private long lastReported;
  private boolean connected;
  private boolean flushDue;
  private volatile Moment now = new Moment(List.of(), Map.of());

  /** {@code changed} is called after changes of the directory. */
  public View(Self self, NavigableSet<Registration> own, Observer observer, Runnable changed) {
    this.self = self;
    this.own = own;
    this.observer = observer;
    this.changed = changed;
    this.addresses = new Addresses(self.host().env(), this::directory);
  }

  public Addresses addresses() {
    return addresses;
  }

  public Directory directory() {
    return directory;
  }

  /** True while this node is listed, and reaches a majority. */
  public boolean connected() {
    return connected;
  }

  /** May be called from any thread. */
  public Moment now() {
    return now;
  }

  public List<RegistrationInfo> registrations(String address) {
    List<RegistrationInfo> all = new ArrayList<>();
    Registration.at(address, own).forEach(each -> all.add(new RegistrationInfo(self.id(), each.seq(), false)));
    Registration.at(address, localOnly).forEach(each -> all.add(new RegistrationInfo(self.id(), each.seq(), true)));
    reachable().filter(node -> !node.id().equals(self.id()) && !isGone(node.id())).forEach(node -> Registration
      .at(address, node.registrations()).forEach(each -> all.add(new RegistrationInfo(node.id(), each.seq(), false))));
    return all;
  }

  boolean isGone(String nodeId) {
    return gone.contains(nodeId);
  }

  /** A node that is gone stays listed, but gets no messages. */
  void setGone(String nodeId, boolean isGone) {
    gone.removeIf(id -> directory.node(id).isEmpty());
    directory.node(nodeId).filter(node -> isGone ? gone.add(nodeId) : gone.remove(nodeId))
      .ifPresent(node -> {
        self.host().log(Env.Level.INFO, "node " + nodeId + " at " + node.enrolled().address()
          + (isGone ? " is unreachable, so no messages are sent to it" : " is reachable again"));
        touch(node.registrations());
      });
  }

  private Stream<Listing> reachable() {
    return directory.nodes().stream().filter(node -> silent.isEmpty() || !silent.contains(node.enrolled()));
  }

  public NavigableSet<Registration> localOnly() {
    return localOnly;
  }

  /** Shows the directory of a replica that lists this node. */
  public void connect(Replica<Directory> replica) {
    if (directory != replica.machine()) {
      directory.watch(self.id(), ignored -> { });
      directory.nodes().forEach(node -> touch(node.registrations()));
      directory = replica.machine();
      directory.watch(self.id(), this::touch);
      directory.nodes().forEach(node -> touch(node.registrations()));
    }
    // A cluster that was founded anew still lists the dead for a while, though they are not members.
    silence(node -> silent.contains(node.enrolled())
      && replica.configuration().member(node.enrolled().memberId()).isEmpty());
    connected = true;
    publish();
    reported.forEach(id -> observer.nodeChanged(id, true, reported));
    reportNodes();
  }

  public void disconnect() {
    connected = false;
    publish();
    reported.stream().sorted(Comparator.comparing(id -> !id.equals(self.id())))
      .forEach(id -> observer.nodeChanged(id, false, List.of()));
  }

  /** Leaves out the nodes that have not answered. */
  public void called(RollCall roll) {
    if (!connected) {
      Set<String> present = roll.present();
      silence(node -> roll.asked().contains(node.enrolled().address()) && !present.contains(node.id()));
    }
  }

  private void silence(Predicate<Listing> isSilent) {
    Set<Command.Enroll> next = new HashSet<>();
    directory.nodes().stream().filter(node -> !node.id().equals(self.id())).filter(isSilent)
      .forEach(node -> next.add(node.enrolled()));
    Set<String> before = silent.stream().map(Command.Enroll::nodeId).collect(Collectors.toSet());
    directory.nodes().stream().filter(node -> before.contains(node.id()) != next.contains(node.enrolled()))
      .forEach(node -> touch(node.registrations()));
    silent = next;
  }

  /** Reports these registrations' addresses soon, once for all changes until then, and outside the state machine. */
  public void touch(Collection<Registration> registrations) {
    registrations.forEach(registration -> touched.add(registration.address()));
    addresses.changed();
    if (!flushDue) {
      flushDue = true;
      self.host().env().execute(this::flush);
    }
  }

  private void flush() {
    if (!silent.isEmpty()) {
      silence(node -> silent.contains(node.enrolled()));
    }
    flushDue = false;
    Set<String> due = touched;
    touched = new LinkedHashSet<>();
    changed.run();
    due.stream().filter(observer::wantsUpdatesFor)
      .forEach(address -> observer.registrationsChanged(address, registrations(address)));
    publish();
    if (connected && directory.lastEvent() != lastReported) {
      reportNodes();
    }
  }

  public void publish() {
    now = new Moment(reachable().map(Listing::id).toList(), directory.maps());
  }

  private void log(String news) {
    self.host().log(Env.Level.INFO, "node " + news + "; nodes: " + reported.size());
  }

  /** Reports joins and leaves in the order of the log. After an absence, only the difference can be reported. */
  private void reportNodes() {
    List<String> before = reported;
    List<Directory.Event> events = directory.eventsAfter(lastReported);
    reported = directory.nodes().stream().map(Listing::id).toList();
    lastReported = directory.lastEvent();
    if (before.isEmpty()) {
      return;
    }
    Set<String> known = new HashSet<>(before);
    directory.nodes().stream().filter(node -> !known.contains(node.id()))
      .forEach(node -> log(node.id() + " at " + node.enrolled().address() + " has joined"));
    before.stream().filter(id -> directory.node(id).isEmpty()).forEach(id -> log(id + " has left"));
    List<String> nodes = new ArrayList<>(before);
    List<Runnable> reports = new ArrayList<>();
    boolean fits = true;
    for (Directory.Event event : events) {
      fits &= !event.nodeId().equals(self.id())
        && (event.added() ? nodes.add(event.nodeId()) : nodes.remove(event.nodeId()));
      List<String> after = List.copyOf(nodes);
      reports.add(() -> observer.nodeChanged(event.nodeId(), event.added(), after));
    }
    if (fits && nodes.equals(reported)) {
      reports.forEach(Runnable::run);
    } else {
      reported.stream().filter(id -> !before.contains(id)).forEach(id -> observer.nodeChanged(id, true, reported));
      before.stream().filter(id -> !reported.contains(id)).forEach(id -> observer.nodeChanged(id, false, reported));
    }
  }
}
