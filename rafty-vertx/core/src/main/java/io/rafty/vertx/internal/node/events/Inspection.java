package io.rafty.vertx.internal.node.events;

import io.netty.channel.ConnectTimeoutException;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftyVersion;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.MemberReport.Condition;
import io.rafty.vertx.internal.health.MemberReport.DiskSpace;
import io.rafty.vertx.internal.health.MemberReport.Event;
import io.rafty.vertx.internal.health.MemberReport.Features;
import io.rafty.vertx.internal.health.MemberReport.GroupCounts;
import io.rafty.vertx.internal.health.MemberReport.Sighting;
import io.rafty.vertx.internal.health.MemberReport.Storage;
import io.rafty.vertx.internal.health.MemberReport.TailEntry;
import io.rafty.vertx.internal.health.MemberReport.Versions;
import io.rafty.vertx.internal.health.MemberReport.Vitals;
import io.rafty.vertx.internal.health.MemberState;
import io.rafty.vertx.internal.health.conditions.MissingReportCause;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Describes the state of this node for operators, and requests the same description from other members. */
public final class Inspection {

  private static final int MAX_EVENTS = 20;
  /** So many changes of members outlast newer events, because only the one before tells what a change has done. */
  private static final int LASTING_CHANGES = 6;
  private static final int MAX_ENTRIES = 12;
  private static final long MAX_ENTRY_BYTES = 64 << 10;

  /**
   * Requests a report even if the node is still starting. An ordinary request gets no report then, because a leader
   * would take such a report for that of a voter without a quota.
   */
  private static final Buffer WHILE_STARTING = JsonObject.of("reportWhileStarting", true).toBuffer();

  private record RecordedEvent(long number, long at, RaftEvent event) {
  }

  private record FreeSpace(long bytes, long at) {
  }

  private final Env env;
  private final NodeContext context;
  private final Function<String, Peer> peers;
  private final Deque<RecordedEvent> events = new ArrayDeque<>();
  /** By member. A process that exits on a full disk can no longer say why. */
  private final Map<String, FreeSpace> freeSpace = new TreeMap<>();
  private final Traffic traffic;
  private final Announcer announcer;
  private Supplier<Features> features = MemberReport.NONE::features;
  private Optional<Long> certificateExpiry = Optional.empty();
  private Optional<Supplier<GroupCounts>> groups = Optional.empty();
  private Optional<String> page = Optional.empty();
  private long told;
  private long underwaySince;
  private Future<Optional<DiskUsage>> snapshots = Future.succeededFuture(Optional.empty());
  private Optional<Future<JsonObject>> underway = Optional.empty();

  public Inspection(NodeContext context, Function<String, Peer> peers, Instrumentation instrumentation,
                    Announcer announcer) {
    this.announcer = announcer;
    this.traffic = instrumentation.traffic();
    this.env = context.env();
    this.context = context;
    this.peers = peers;
  }

  /** Stores an event for the report. */
  public void told(RaftEvent event) {
    if (events.size() == MAX_EVENTS) {
      Predicate<RecordedEvent> isChange = each -> each.event() instanceof RaftEvent.ConfigurationChanged;
      boolean keepsChanges = events.stream().filter(isChange).count() <= LASTING_CHANGES;
      events.stream().filter(each -> !keepsChanges || !isChange.test(each)).findFirst().ifPresent(events::remove);
    }
    told++;
    events.add(new RecordedEvent(told, env.now(), event));
  }

  /** Sets what the report says about all groups of the server. */
  public void amongGroups(Supplier<GroupCounts> counts) {
    groups = Optional.of(counts);
  }

  public void servesPageAt(String address) {
    page = Optional.of(address);
  }

  public void certificateExpires(long unixTime) {
    certificateExpiry = Optional.of(unixTime);
  }

  /** The report without the last entries of the log. */
  public JsonObject report(NodeVitals vitals) {
    return describe(vitals, vitals.diskStalled(), machineVersions()).toJson();
  }

  /** The report of a stopped node that may restart with other versions of its state machines. */
  public JsonObject reportWithoutVersions(NodeVitals vitals) {
    return describe(vitals, vitals.diskStalled(), Map.of()).toJson();
  }

  private MemberReport describe(NodeVitals vitals, boolean diskStalled, Map<String, Integer> machineVersions) {
    List<Event> past = events.stream()
      .map(each -> new Event(each.event().toJson(), each.number(), env.now() - each.at())).toList();
    return new MemberReport(groups.map(Supplier::get), certificateExpiry, context.options().isWitness(),
      new Versions(Optional.of(RaftyVersion.current()), Optional.of(machineVersions), reachedVersions(),
        Versions.FORMAT_LEVEL),
      vitals.state().running() ? features.get() : MemberReport.NONE.features(), MemberState.of(vitals.state()),
      Vitals.of(vitals, diskStalled), Optional.of(announcer.latestConditions().stream().map(Condition::of).toList()),
      Optional.of(traffic.toJson(env.now())), Optional.of(past),
      new Storage(Optional.of(DiskSpace.UNKNOWN), Optional.of(List.of()), Optional.empty()), page);
  }

  private Map<String, Integer> machineVersions() {
    Map<String, Integer> versions = new LinkedHashMap<>();
    context.machines().names().forEach(name -> versions.put(name, context.machines().named(name).machineVersion()));
    return versions;
  }

  /** Empty unless a state machine has a version, in this code or in the cluster. */
  private Optional<Map<String, Integer>> reachedVersions() {
    Map<String, Integer> versions = new LinkedHashMap<>();
    context.machines().names().stream()
      .filter(name -> context.machines().version(name) > 0 || context.machines().reached(name) > 0)
      .forEach(name -> versions.put(name, context.machines().reached(name)));
    return versions.isEmpty() ? Optional.empty() : Optional.of(versions);
  }

  /** Sets the source of the parts that only a running node reports. */
  public void reportFeatures(Supplier<Features> features) {
    this.features = features;
  }

  /** Drops that source when the node has stopped. */
  public void forget() {
    reportFeatures(MemberReport.NONE::features);
  }

  /** The report of a running node; without log entries if the disk is stalled. Concurrent callers share one. */
  public Future<JsonObject> own(NodeVitals vitals) {
    if (vitals.diskStalled()) {
      return Future.succeededFuture(report(vitals));
    }
    if (underway.isEmpty()) {
      underwaySince = env.now();
      underway = Optional.of(askDisk(vitals));
    } else if (underway.get().isComplete()) {
      // The disk still owes an answer. An idle node writes nothing, so only this shows that its disk has stalled.
      boolean stalled = env.now() - underwaySince > vitals.maxElectionTimeout();
      return Future.succeededFuture(describe(vitals, stalled, machineVersions()).toJson());
    }
    return underway.get();
  }

  /** Adds what the disk tells in time: a slow disk must not make the server look dead. */
  private Future<JsonObject> askDisk(NodeVitals vitals) {
    MemberReport report = describe(vitals, vitals.diskStalled(), machineVersions());
    Map<String, Sighting> lastSeen = lastSeen(vitals.state().configuration());
    Promise<JsonObject> promise = env.promise();
    boolean measuring = snapshots.isComplete();
    if (measuring) {
      snapshots = ExceptionSafeCalls.call(context.store()::usage).map(Objects::requireNonNull)
        .otherwise(Optional.empty());
    }
    Future<Optional<DiskUsage>> log = ExceptionSafeCalls.call(context.log()::usage).map(Objects::requireNonNull);
    Future<List<TailEntry>> tail = tail(vitals.state().durableIndex());
    Runnable answer = () -> {
      if (!promise.future().isComplete()) {
        promise.complete(report.with(new Storage(Optional.of(disk(log)),
          Optional.of(tail.succeeded() ? tail.result() : List.of()), Optional.of(lastSeen))).toJson());
      }
    };
    boolean unmeasured = log.failed() || (log.succeeded() && log.result().isEmpty());
    boolean withoutFiles = unmeasured && snapshots.isComplete() && tail.isComplete();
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

  private Map<String, Sighting> lastSeen(Configuration configuration) {
    freeSpace.keySet().removeIf(id -> configuration.member(id).isEmpty());
    Map<String, Sighting> seen = new TreeMap<>();
    freeSpace.forEach((id, free) -> seen.put(id, new Sighting(free.bytes(), env.now() - free.at())));
    return seen;
  }

  private DiskSpace disk(Future<Optional<DiskUsage>> log) {
    Optional<DiskUsage> usage = log.succeeded() ? log.result() : Optional.empty();
    return new DiskSpace(usage.map(DiskUsage::bytes), usage.map(DiskUsage::freeBytes), usage.map(DiskUsage::totalBytes),
      log.cause() instanceof LogUnavailableException,
      snapshots.succeeded() ? snapshots.result().map(DiskUsage::bytes) : Optional.empty());
  }

  /** Describes the last entries, without their data: fewer if they are large, but always the last one. */
  private Future<List<TailEntry>> tail(long last) {
    if (last == 0) {
      return Future.succeededFuture(List.of());
    }
    return last(last, MAX_ENTRIES).map(Inspection::heads);
  }

  /** Reads entries without a gap up to the last one: a shorter list would look like the end of the log. */
  private Future<List<LogEntry>> last(long last, int count) {
    return ExceptionSafeCalls.call(() -> context.log().read(Math.max(1, last + 1 - count), count, MAX_ENTRY_BYTES))
      .compose(entries -> count == 1 || !entries.isEmpty() && entries.get(entries.size() - 1).index() == last
        ? Future.succeededFuture(entries) : last(last, count / 2));
  }

  private static List<TailEntry> heads(List<LogEntry> entries) {
    return entries.stream()
      .map(entry -> new TailEntry(entry.index(), entry.term(), entry.type().name(), entry.data().length())).toList();
  }

  /** The report of another member, requested over the connections between servers. */
  public Future<MemberReport> of(Member member, String clusterId) {
    return ask(member, clusterId, Buffer.buffer()).map(MemberReport::read);
  }

  /**
   * The same for operators, as the member has sent it, including the fields of later releases. A member that is still
   * starting sends a report too. If that second request fails, only its cause counts: the member may run by then.
   */
  public Future<JsonObject> jsonOf(Member member, String clusterId) {
    return ask(member, clusterId, Buffer.buffer()).recover(failure ->
      MissingReportCause.causeOf(failure) != MissingReportCause.Cause.DOWN ? Future.failedFuture(failure)
        : ask(member, clusterId, WHILE_STARTING));
  }

  /** True if the body of an INSPECT request asks for the report, and is not a question of some feature. */
  public static boolean asksForReport(Buffer question) {
    return question.length() == 0 || asksWhileStarting(question);
  }

  /** True if the body of an INSPECT request also accepts the report of a node that is still starting. */
  public static boolean asksWhileStarting(Buffer question) {
    return WHILE_STARTING.equals(question);
  }

  /** The same with a question of the comparison of replicas, which is answered instead of the report. */
  public Future<JsonObject> ask(Member member, String clusterId, Buffer question) {
    Promise<JsonObject> promise = env.promise();
    Env.Timer patience = env.schedule(context.options().getMaxElectionTimeout(),
      () -> promise.tryFail(silent(member, "no response before the timeout", MissingReportCause.Cause.UNKNOWN)));
    promise.future().onComplete(end -> patience.cancel());
    Future<JsonObject> response = send(member, clusterId, question).map(JsonObject::new);
    response.compose(json -> requireAuthor(member, json)).onComplete(answer -> env.execute(() -> {
      if (answer.succeeded()) {
        MemberReport.readDisk(answer.result()).flatMap(DiskSpace::freeBytes)
          .ifPresent(free -> freeSpace.put(member.id(), new FreeSpace(free, env.now())));
        promise.tryComplete(answer.result());
      } else {
        causeOf(answer.cause(), member, clusterId, question).onSuccess(cause ->
          promise.tryFail(silent(member, answer.cause().getMessage(), cause)));
      }
    }));
    return promise.future();
  }

  /** Another server of the cluster may have taken the member's address. Its report says nothing about the member. */
  private static Future<JsonObject> requireAuthor(Member member, JsonObject response) {
    Optional<String> other = MemberReport.readState(response).id().filter(id -> !id.equals(member.id()));
    return other.isEmpty() ? Future.succeededFuture(response)
      : Future.failedFuture("server '" + other.get() + "' responds at that address");
  }

  private Future<Buffer> send(Member member, String clusterId, Buffer question) {
    return ExceptionSafeCalls.call(() -> peers.apply(member.address())
      .command(new CommandRequest(clusterId, CommandRequest.Kind.INSPECT, question, 0)))
      .compose(CommandResponse::toFuture);
  }

  /** Completes on the node's thread. Only a server without data responds to a request that names no cluster. */
  private Future<MissingReportCause.Cause> causeOf(Throwable failure, Member member, String clusterId,
                                                   Buffer question) {
    Reason reason = failure instanceof RejectedException rejected ? rejected.reason() : Reason.NONE;
    if (reason == Reason.FOREIGN_CLUSTER && question.length() == 0) {
      // the server may have joined this cluster between the first two requests, so a third must confirm the rejection
      return probe(member, Configuration.NO_CLUSTER).compose(cause -> cause == MissingReportCause.Cause.FOREIGN
        ? probe(member, clusterId) : Future.succeededFuture(cause));
    }
    // from an application's own transport
    boolean refused = failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException);
    return Future.succeededFuture(refused || reason == Reason.STOPPED ? MissingReportCause.Cause.DOWN
      : MissingReportCause.causeOf(failure));
  }

  /** Asks a server again that has rejected this cluster. If it responds now, it had no data when it rejected. */
  private Future<MissingReportCause.Cause> probe(Member member, String clusterId) {
    return Future.future(known -> send(member, clusterId, Buffer.buffer()).onComplete(again ->
      env.execute(() -> known.complete(again.succeeded() ? MissingReportCause.Cause.EMPTY
        : again.cause() instanceof RejectedException rejected && rejected.reason() == Reason.FOREIGN_CLUSTER
          ? MissingReportCause.Cause.FOREIGN : MissingReportCause.Cause.UNKNOWN))));
  }

  /**
   * Fails if a member has applied that entry, since then the command can be applied, and its caller may know the
   * result. The leader first offers leadership to members that can apply the entry, but such a member may be unable to
   * lead, for instance because its disk is stalled.
   */
  public Future<Void> nobodyHasApplied(long index, Configuration configuration) {
    List<Future<Void>> answers = configuration.members().stream()
      .filter(member -> !member.role().witnesses() && !member.id().equals(context.options().getNodeId()))
      .map(member -> of(member, configuration.clusterId()).otherwise(MemberReport.NONE)
        .map(report -> refuseIfApplied(index, member, report.state()))).toList();
    return Future.all(answers).mapEmpty();
  }

  private static Void refuseIfApplied(long index, Member member, MemberState state) {
    if (state.hasApplied(index)) {
      throw new RejectedException(Reason.INVALID_CHANGE, "server '" + member.id() + "' has applied entry " + index
        + ", so the command can be applied: check the index. If other servers have failed at this entry, make sure that"
        + " the server that applied it can become the leader");
    }
    return null;
  }

  private static Throwable silent(Member member, String why, MissingReportCause.Cause cause) {
    return new RejectedException(Reason.NOT_CONFIRMED, "server '" + member.id() + "' at " + member.address()
      + " cannot be inspected: " + why).initCause(new MissingReportCause(cause));
  }
}
