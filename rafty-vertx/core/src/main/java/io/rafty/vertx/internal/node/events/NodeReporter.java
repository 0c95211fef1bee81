package io.rafty.vertx.internal.node.events;

import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.MemberReportBuilder;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Writes the {@link MemberReport} of this node. Used on the node's thread. */
public final class NodeReporter {

  private static final int MAX_EVENTS = 20;
  /** So many changes of members outlast newer events, because only the one before tells what a change has done. */
  private static final int LASTING_CHANGES = 6;
  private static final int MAX_ENTRIES = 12;
  private static final long MAX_ENTRY_BYTES = 64 << 10;

  private record RecordedEvent(long number, long at, RaftEvent event) {
  }

  private final Env env;
  private final NodeContext context;
  private final Traffic traffic;
  private final Announcer announcer;
  private final Inspection inspection;
  private final Deque<RecordedEvent> events = new ArrayDeque<>();
  private long eventCount;
  private Optional<Long> certificateExpiry = Optional.empty();
  private Optional<Supplier<MemberReport.GroupCounts>> groups = Optional.empty();
  private Optional<String> page = Optional.empty();
  private Future<Optional<DiskUsage>> snapshots = Future.succeededFuture(Optional.empty());
  /** The report for which the log is being read. It completes in time even if the log does not respond. */
  private Optional<Future<JsonObject>> underway = Optional.empty();
  private long underwaySince;

  public NodeReporter(NodeContext context, Instrumentation instrumentation, Announcer announcer,
                      Inspection inspection) {
    this.env = context.env();
    this.context = context;
    this.traffic = instrumentation.traffic();
    this.announcer = announcer;
    this.inspection = inspection;
  }

  /** Stores an event for the report. */
  public void record(RaftEvent event) {
    if (events.size() == MAX_EVENTS) {
      Predicate<RecordedEvent> isChange = each -> each.event() instanceof RaftEvent.ConfigurationChanged;
      boolean keepsChanges = events.stream().filter(isChange).count() <= LASTING_CHANGES;
      events.stream().filter(each -> !keepsChanges || !isChange.test(each)).findFirst().ifPresent(events::remove);
    }
    eventCount++;
    events.add(new RecordedEvent(eventCount, env.now(), event));
  }

  /** Sets what the report says about all groups of the server. */
  public void amongGroups(Supplier<MemberReport.GroupCounts> counts) {
    groups = Optional.of(counts);
  }

  public void servesPageAt(String address) {
    page = Optional.of(address);
  }

  public void certificateExpires(long unixTime) {
    certificateExpiry = Optional.of(unixTime);
  }

  /** The report of a node that does not run, for its own application. */
  public JsonObject notRunning(NodeState state) {
    return withHistory(begin(NodeVitals.notRunning(state), machineVersions())).toJson();
  }

  /** The same for other members. It lists no versions of state machines, because the server may restart with others. */
  public JsonObject notRunningForPeers(NodeState state) {
    return withHistory(begin(NodeVitals.notRunning(state), Map.of())).toJson();
  }

  /** The report of a running node from memory, without its history. {@code parts} adds what the running node knows. */
  public MemberReportBuilder brief(NodeVitals vitals, Consumer<MemberReportBuilder> parts) {
    MemberReportBuilder report = begin(vitals, machineVersions());
    parts.accept(report);
    // An idle node writes nothing, so only an unanswered read shows that its disk has stalled.
    return report.diskStalled(underway.isPresent() && env.now() - underwaySince > vitals.maxElectionTimeout());
  }

  /** The report of a running node for operators. Concurrent callers share one, and a stalled disk is not asked. */
  public Future<JsonObject> full(NodeVitals vitals, Consumer<MemberReportBuilder> parts) {
    if (vitals.diskStalled() || underway.filter(Future::isComplete).isPresent()) {
      return Future.succeededFuture(withHistory(brief(vitals, parts)).toJson());
    }
    if (underway.isEmpty()) {
      underwaySince = env.now();
      underway = Optional.of(withDisk(withHistory(brief(vitals, parts)), vitals));
    }
    return underway.get();
  }

  private MemberReportBuilder begin(NodeVitals vitals, Map<String, Integer> machineVersions) {
    Map<String, Integer> reached = new LinkedHashMap<>();
    context.machines().names().stream()
      .filter(name -> context.machines().version(name) > 0 || context.machines().reached(name) > 0)
      .forEach(name -> reached.put(name, context.machines().reached(name)));
    return new MemberReportBuilder(vitals, announcer.latestConditions()).versions(machineVersions, reached)
      .server(context.options().isWitness(), groups.map(Supplier::get), certificateExpiry, page);
  }

  private Map<String, Integer> machineVersions() {
    Map<String, Integer> versions = new LinkedHashMap<>();
    context.machines().names().forEach(name -> versions.put(name, context.machines().named(name).machineVersion()));
    return versions;
  }

  private MemberReportBuilder withHistory(MemberReportBuilder report) {
    events.forEach(each -> report.event(each.event(), each.number(), env.now() - each.at()));
    return report.traffic(traffic.toJson(env.now()));
  }

  /** Adds what the disk tells in time: a slow disk must not make the server look dead. */
  private Future<JsonObject> withDisk(MemberReportBuilder report, NodeVitals vitals) {
    report.lastSeen(inspection.lastSeen());
    Promise<JsonObject> promise = env.promise();
    boolean measuring = snapshots.isComplete();
    if (measuring) {
      snapshots = ExceptionSafeCalls.call(context.store()::usage).map(Objects::requireNonNull)
        .otherwise(Optional.empty());
    }
    Future<Optional<DiskUsage>> log = ExceptionSafeCalls.call(context.log()::usage).map(Objects::requireNonNull);
    long last = vitals.state().durableIndex();
    Future<List<LogEntry>> tail = last == 0 ? Future.succeededFuture(List.of()) : tail(last, MAX_ENTRIES);
    Runnable answer = () -> {
      if (!promise.future().isComplete()) {
        promise.complete(report.tail(tail.succeeded() ? tail.result() : List.of())
          .disk(known(log), known(snapshots), log.cause() instanceof LogUnavailableException).toJson());
      }
    };
    boolean withoutFiles = log.isComplete() && known(log).isEmpty() && snapshots.isComplete() && tail.isComplete();
    Env.Timer patience = withoutFiles ? () -> { } : env.schedule(vitals.maxElectionTimeout() / 4, answer);
    // not with the context, which drops answers once the node has stopped: the caller must get this one
    Future.join(log, tail).onComplete(read -> env.execute(() -> {
      underway = Optional.empty();
      if (snapshots.isComplete()) {
        patience.cancel();
        answer.run();
      } else if (measuring) {
        snapshots.onComplete(measured -> env.execute(answer));
      }
    }));
    return promise.future();
  }

  private static Optional<DiskUsage> known(Future<Optional<DiskUsage>> usage) {
    return usage.succeeded() ? usage.result() : Optional.empty();
  }

  /** Reads the last entries, or fewer if they are large. A list that ended earlier would look like the log's end. */
  private Future<List<LogEntry>> tail(long last, int count) {
    return ExceptionSafeCalls.call(() -> context.log().read(Math.max(1, last + 1 - count), count, MAX_ENTRY_BYTES))
      .compose(entries -> count == 1 || (!entries.isEmpty() && entries.getLast().index() == last)
        ? Future.succeededFuture(entries) : tail(last, count / 2))
      .map(List::copyOf);
  }
}
