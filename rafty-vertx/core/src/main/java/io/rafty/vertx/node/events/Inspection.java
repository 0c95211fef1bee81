package io.rafty.vertx.node.events;

import io.netty.channel.ConnectTimeoutException;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftyVersion;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.conditions.HealthConditionKind;
import io.rafty.vertx.conditions.MissingReportCause;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.safecalls.ExceptionSafeCalls;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Describes the state of this node for operators, and requests the same description from other members. */
public final class Inspection {

  private static final int MAX_EVENTS = 20;
  private static final int MAX_ENTRIES = 12;
  private static final long MAX_ENTRY_BYTES = 64 << 10;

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
  private Consumer<JsonObject> additions = report -> { };
  private Optional<Long> certificateExpiry = Optional.empty();
  private Optional<Supplier<JsonObject>> groups = Optional.empty();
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
      events.removeFirst();
    }
    told++;
    events.add(new RecordedEvent(told, env.now(), event));
  }

  /** Sets what the report says about all groups of the server. */
  public void amongGroups(Supplier<JsonObject> counts) {
    groups = Optional.of(counts);
  }

  public void certificateExpires(long unixTime) {
    certificateExpiry = Optional.of(unixTime);
  }

  /** The report without the last entries of the log. */
  public JsonObject report(NodeVitals vitals) {
    JsonArray followers = new JsonArray();
    vitals.followers().forEach(each -> followers.add(new JsonObject().put("id", each.id())
      .put("matchIndex", each.matchIndex()).put("alive", each.alive())));
    JsonArray transfers = new JsonArray();
    vitals.transfers().forEach(each -> transfers.add(new JsonObject().put("peer", each.peer())
      .put("index", each.index()).put("bytes", each.bytes()).put("ofBytes", each.ofBytes())));
    JsonArray past = new JsonArray();
    events.forEach(each -> past.add(each.event().toJson().put("number", each.number())
      .put("ago", env.now() - each.at())));
    JsonObject report = new JsonObject();
    groups.ifPresent(counts -> report.put("groups", counts.get()));
    certificateExpiry.ifPresent(expiry -> report.put("certificateExpiry", expiry));
    if (context.options().isWitness()) {
      report.put("witness", true);
    }
    reachedVersions().ifPresent(reached -> report.put("reachedVersions", reached));
    if (vitals.state().running()) {
      additions.accept(report);
    }
    return report.put("state", vitals.state().toJson())
      .put("version", RaftyVersion.current())
      .put("machineVersions", machineVersions())
      .put("traffic", traffic.toJson(env.now()))
      .put("disk", new JsonObject())
      .put("failedAt", vitals.failedAt())
      .put("maxVoters", vitals.maxVoters())
      .put("caughtUp", vitals.caughtUp())
      .put("leaderCommit", vitals.leaderCommit())
      .put("diskStalled", vitals.diskStalled())
      .put("snapshotTrouble", vitals.snapshotTrouble())
      .put("openRequests", vitals.openRequests())
      .put("conditions", new JsonArray(announcer.latestConditions().stream().map(HealthConditionKind::toReport)
        .toList()))
      .put("followers", followers)
      .put("transfers", transfers)
      .put("events", past)
      .put("tail", new JsonArray());
  }

  private JsonObject machineVersions() {
    JsonObject versions = new JsonObject();
    context.machines().names().forEach(name -> versions.put(name, context.machines().named(name).machineVersion()));
    return versions;
  }

  /** Empty unless a state machine has a version. */
  private Optional<JsonObject> reachedVersions() {
    JsonObject versions = new JsonObject();
    context.machines().names().stream().filter(name -> context.machines().version(name) > 0)
      .forEach(name -> versions.put(name, context.machines().reached(name)));
    return versions.isEmpty() ? Optional.empty() : Optional.of(versions);
  }

  /** The node runs, and adds what it knows about its state to each report. */
  public void show(Consumer<JsonObject> aboutState) {
    additions = additions.andThen(aboutState);
  }

  /** The life that has made these additions is over. */
  public void forget() {
    additions = report -> { };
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
      return Future.succeededFuture(report(vitals)
        .put("diskStalled", env.now() - underwaySince > vitals.maxElectionTimeout()));
    }
    return underway.get();
  }

  /** Adds what the disk tells in time: a slow disk must not make the server look dead. */
  private Future<JsonObject> askDisk(NodeVitals vitals) {
    JsonObject report = report(vitals).put("lastSeen", lastSeen(vitals.state().configuration()));
    Promise<JsonObject> promise = env.promise();
    boolean measuring = snapshots.isComplete();
    if (measuring) {
      snapshots = ExceptionSafeCalls.call(context.store()::usage).map(Objects::requireNonNull)
        .otherwise(Optional.empty());
    }
    Future<Optional<DiskUsage>> log = ExceptionSafeCalls.call(context.log()::usage).map(Objects::requireNonNull);
    Future<JsonArray> tail = tail(vitals.state().durableIndex());
    Runnable answer = () -> {
      if (!promise.future().isComplete()) {
        promise.complete(report.put("disk", disk(log)).put("tail", tail.succeeded() ? tail.result() : new JsonArray()));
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

  private JsonObject lastSeen(Configuration configuration) {
    freeSpace.keySet().removeIf(id -> configuration.member(id).isEmpty());
    JsonObject json = new JsonObject();
    freeSpace.forEach((id, free) ->
      json.put(id, new JsonObject().put("freeBytes", free.bytes()).put("ago", env.now() - free.at())));
    return json;
  }

  private JsonObject disk(Future<Optional<DiskUsage>> log) {
    JsonObject json = new JsonObject();
    if (log.succeeded()) {
      log.result().ifPresent(usage -> json.put("logBytes", usage.bytes()).put("freeBytes", usage.freeBytes())
        .put("totalBytes", usage.totalBytes()));
    } else if (log.cause() instanceof LogUnavailableException) {
      json.put("lost", true);
    }
    if (snapshots.succeeded()) {
      snapshots.result().ifPresent(usage -> json.put("snapshotBytes", usage.bytes()));
    }
    return json;
  }

  /** Describes the last entries, without their data: fewer if they are large, but always the last one. */
  private Future<JsonArray> tail(long last) {
    if (last == 0) {
      return Future.succeededFuture(new JsonArray());
    }
    return last(last, MAX_ENTRIES).map(Inspection::heads);
  }

  /** Reads entries without a gap up to the last one: a shorter list would look like the end of the log. */
  private Future<List<LogEntry>> last(long last, int count) {
    return ExceptionSafeCalls.call(() -> context.log().read(Math.max(1, last + 1 - count), count, MAX_ENTRY_BYTES))
      .compose(entries -> count == 1 || !entries.isEmpty() && entries.get(entries.size() - 1).index() == last
        ? Future.succeededFuture(entries) : last(last, count / 2));
  }

  private static JsonArray heads(List<LogEntry> entries) {
    JsonArray heads = new JsonArray();
    entries.forEach(entry -> heads.add(new JsonObject().put("index", entry.index()).put("term", entry.term())
      .put("type", entry.type().name()).put("bytes", entry.data().length())));
    return heads;
  }

  /** The report of another member, requested over the connections between servers. */
  public Future<JsonObject> of(Member member, String clusterId) {
    return ask(member, clusterId, Buffer.buffer());
  }

  /** The same with a question of the comparison of replicas, which is answered instead of the report. */
  public Future<JsonObject> ask(Member member, String clusterId, Buffer question) {
    Promise<JsonObject> promise = env.promise();
    Env.Timer patience = env.schedule(context.options().getMaxElectionTimeout(),
      () -> promise.tryFail(silent(member, "no response before the timeout", MissingReportCause.Cause.UNKNOWN)));
    promise.future().onComplete(end -> patience.cancel());
    send(member, clusterId, question).map(JsonObject::new).onComplete(answer -> env.execute(() -> {
      if (answer.succeeded()) {
        if (answer.result().getValue("disk") instanceof JsonObject disk
          && disk.getValue("freeBytes") instanceof Number free) {
          freeSpace.put(member.id(), new FreeSpace(free.longValue(), env.now()));
        }
        promise.tryComplete(answer.result());
      } else {
        causeOf(answer.cause(), member, clusterId, question).onSuccess(cause ->
          promise.tryFail(silent(member, answer.cause().getMessage(), cause)));
      }
    }));
    return promise.future();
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
      .map(member -> of(member, configuration.clusterId()).otherwise(new JsonObject())
        .map(report -> refuseIfApplied(index, member, report.getJsonObject("state", new JsonObject())))).toList();
    return Future.all(answers).mapEmpty();
  }

  private static Void refuseIfApplied(long index, Member member, JsonObject state) {
    boolean skipped = state.getJsonArray("skipped", new JsonArray()).stream()
      .anyMatch(each -> each instanceof Number number && number.longValue() == index);
    if (state.getLong("lastApplied", 0L) >= index && !skipped) {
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
