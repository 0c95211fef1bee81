package io.rafty.vertx.cluster.internal.directory;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.cluster.internal.directory.Command.Enroll;
import io.rafty.vertx.cluster.internal.directory.Command.Remove;
import io.rafty.vertx.cluster.internal.directory.Command.Update;
import io.rafty.vertx.cluster.internal.group.Fields;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.parsetools.RecordParser;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The state machine of nodes, their consumers, and the maps of HA. Registrations are part of their node's listing, so
 * none can outlive its node.
 */
public final class Directory implements StateMachine {

  public static final String GROUP = "nodes";

  /** The map with the HA group of each node. */
  public static final String HA_GROUPS = "__rafty.ha.groups";

  /** The map with the node of each HA verticle. */
  public static final String HA_OWNERS = "__rafty.ha.owners";

  /** How many joins and leaves, and how many removed nodes, are remembered. */
  private static final int REMEMBERED = 256;

  private static final int CHANGES_PER_CHUNK = 1000;

  /** A listed node. */
  public static final class Listing {

    private final NavigableSet<Registration> registrations = new TreeSet<>();
    private Enroll enrolled;
    private long batch;
    private Optional<NodeInfo> info = Optional.empty();

    public String id() {
      return enrolled.nodeId();
    }

    public Enroll enrolled() {
      return enrolled;
    }

    public Optional<NodeInfo> info() {
      return info;
    }

    public NavigableSet<Registration> registrations() {
      return registrations;
    }
  }

  /** A join or leave. A node that catches up by a snapshot still reports each of them. */
  record Event(long number, String nodeId, boolean added) {
  }

  /** In the order in which they joined. */
  private Map<String, Listing> nodes = new LinkedHashMap<>();
  private Deque<Remove> removed = new ArrayDeque<>();
  private Deque<Event> events = new ArrayDeque<>();
  /** Copied on write, since other threads read them. */
  private Map<String, Map<String, String>> maps = Map.of();
  private DataPlan dataPlan = DataPlan.NONE;
  private Consumer<Collection<Registration>> watcher = touched -> { };
  private String watchingNode = "";

  /**
   * Calls the watcher on every change, with the registrations that have come or gone. Not with those that its own node
   * adds or removes: it has reported them already.
   */
  public void watch(String nodeId, Consumer<Collection<Registration>> newWatcher) {
    watchingNode = nodeId;
    watcher = newWatcher;
  }

  public Collection<Listing> nodes() {
    return nodes.values();
  }

  public Optional<Listing> node(String id) {
    return Optional.ofNullable(nodes.get(id));
  }

  /** The nodes that have closed lately, as opposed to those that were removed for their silence. */
  public Stream<String> closedNodes() {
    return removed.stream().filter(remove -> remove.epoch() == Remove.CLOSED).map(Remove::nodeId);
  }

  long lastEvent() {
    return events.isEmpty() ? 0 : events.getLast().number();
  }

  List<Event> eventsAfter(long number) {
    return events.stream().filter(event -> event.number() > number).toList();
  }

  public Map<String, Map<String, String>> maps() {
    return maps;
  }

  public DataPlan dataPlan() {
    return dataPlan;
  }

  @Override
  public String application() {
    return "vertx-cluster";
  }

  @Override
  public Future<Buffer> apply(long index, Buffer bytes) {
    switch (parse(bytes)) {
      case Enroll enroll -> enroll(enroll);
      case Update update -> update(update);
      case Remove remove -> remove(remove);
      case Command.Plan plan -> dataPlan = plan.expected().equals(dataPlan) ? plan.next() : dataPlan;
    }
    watcher.accept(List.of());
    return Future.succeededFuture();
  }

  private static Command parse(Buffer bytes) {
    try {
      return Command.of(Fields.of(bytes));
    } catch (RuntimeException e) {
      throw new CommandFailedException("not a command of the cluster manager");
    }
  }

  private void enroll(Enroll enroll) {
    String id = enroll.nodeId();
    if (node(id).filter(node -> node.enrolled.epoch() >= enroll.epoch()).isPresent()
      || removed.stream().anyMatch(gone -> gone.nodeId().equals(id) && gone.epoch() >= enroll.epoch())) {
      return;
    }
    if (!nodes.containsKey(id)) {
      nodes.put(id, new Listing());
      remember(events, new Event(lastEvent() + 1, id, true));
    }
    nodes.get(id).enrolled = enroll;
    nodes.get(id).batch = 0;
  }

  private void update(Update update) {
    Listing node = node(update.nodeId()).filter(listed -> listed.enrolled.epoch() == update.epoch())
      .orElseThrow(() -> new CommandFailedException("node " + update.nodeId() + " is not listed"));
    if (update.batch() > node.batch) {
      node.batch = update.batch();
      update.changes().forEach(change -> change(node, change));
    }
  }

  private void change(Listing node, Change change) {
    switch (change) {
      case Change.Register register -> {
        Registration consumer = register.registration();
        boolean changed = register.added() ? node.registrations.add(consumer) : node.registrations.remove(consumer);
        if (changed && !node.id().equals(watchingNode)) {
          watcher.accept(List.of(consumer));
        }
      }
      case Change.Describe describe -> node.info = Optional.of(describe.info());
      case Change.Put put -> put(put);
      case Change.Inherit inherit -> {
        if (!nodes.containsKey(inherit.nodeId())) {
          inherit(inherit.nodeId(), node.id());
        }
      }
    }
  }

  private void inherit(String dead, String heir) {
    edit(Directory.HA_GROUPS, groups -> groups.remove(dead));
    edit(Directory.HA_OWNERS, owners -> owners.replaceAll((verticle, owner) -> owner.equals(dead) ? heir : owner));
  }

  private void put(Change.Put put) {
    edit(put.map(), map -> put.value().ifPresentOrElse(text -> map.put(put.key(), text), () -> map.remove(put.key())));
  }

  private void edit(String name, Consumer<Map<String, String>> edit) {
    Map<String, String> map = new TreeMap<>(maps.getOrDefault(name, Map.of()));
    edit.accept(map);
    maps = new TreeMap<>(maps);
    maps.put(name, map);
  }

  private void remove(Remove remove) {
    remember(removed, remove);
    node(remove.nodeId()).filter(node -> node.enrolled.epoch() <= remove.epoch()).ifPresent(node -> {
      nodes.remove(node.id());
      remember(events, new Event(lastEvent() + 1, node.id(), false));
      watcher.accept(node.registrations);
    });
  }

  private static <T> void remember(Deque<T> latest, T next) {
    latest.add(next);
    if (latest.size() > REMEMBERED) {
      latest.remove();
    }
  }

  /** Lines of JSON: the first has all but the nodes, each further one a node with some of its registrations. */
  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    List<Change> entries = new ArrayList<>();
    maps.forEach((name, map) -> map.forEach((key, text) -> entries.add(new Change.Put(name, key, Optional.of(text)))));
    JsonObject head = JsonObject.of("data", dataPlan.toJson(), "removed", Fields.array(removed, Remove::toJson),
      "maps", Fields.array(entries, Change::toJson), "events", Fields.array(events,
        event -> JsonObject.of("number", event.number(), "node", event.nodeId(), "added", event.added())));
    Deque<Supplier<JsonObject>> lines = new ArrayDeque<>();
    lines.add(() -> head);
    for (Listing node : nodes()) {
      JsonObject listed = node.enrolled.toJson().put("batch", node.batch);
      List<Change.Describe> info = node.info.map(Change.Describe::new).stream().toList();
      lines.add(() -> listed.put("changes", Fields.array(info, Change::toJson)));
      List<Registration> all = new ArrayList<>(node.registrations);
      for (int from = 0; from < all.size(); from += CHANGES_PER_CHUNK) {
        List<Registration> some = all.subList(from, Math.min(all.size(), from + CHANGES_PER_CHUNK));
        lines.add(() -> listed.put("changes", Fields.array(some, each -> new Change.Register(each, true).toJson())));
      }
    }
    return Future.succeededFuture(Optional.of(PacedSnapshotChunks.of(() -> Future.succeededFuture(
      Optional.ofNullable(lines.poll()).map(line -> line.get().toBuffer().appendString("\n"))))));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    Directory read = new Directory();
    RecordParser lines = RecordParser.newDelimited("\n", line -> read.restoreLine(Fields.of(line)));
    return PacedSnapshotChunks.of(chunks).forEach(lines::handle).map(all -> {
      Stream.concat(nodes().stream(), read.nodes().stream()).forEach(node -> watcher.accept(node.registrations));
      nodes = read.nodes;
      removed = read.removed;
      events = read.events;
      maps = read.maps;
      dataPlan = read.dataPlan;
      return null;
    });
  }

  private void restoreLine(Fields line) {
    if (line.has("node")) {
      Listing node = nodes.computeIfAbsent(line.text("node"), id -> new Listing());
      node.enrolled = Enroll.of(line);
      node.batch = line.number("batch");
      line.list("changes", Change::of).forEach(change -> change(node, change));
    } else {
      dataPlan = DataPlan.of(line.object("data"));
      removed.addAll(line.list("removed", Remove::of));
      maps = new TreeMap<>();
      line.list("maps", entry -> (Change.Put) Change.of(entry)).forEach(put -> put.value()
        .ifPresent(text -> maps.computeIfAbsent(put.map(), name -> new TreeMap<>()).put(put.key(), text)));
      events.addAll(line.list("events",
        event -> new Event(event.number("number"), event.text("node"), event.flag("added"))));
    }
  }
}
