package io.rafty.vertx.internal.node.events;

import io.netty.channel.ConnectTimeoutException;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.health.MemberReport;
import io.rafty.vertx.internal.health.MemberReport.Sighting;
import io.rafty.vertx.internal.health.PeerQuestion;
import io.rafty.vertx.internal.health.PeerQuestion.Report;
import io.rafty.vertx.internal.health.conditions.MissingReportCause;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Sends a {@link PeerQuestion} to another member, and finds out why a member does not respond. */
public final class Inspection {

  /** If a member still responds this long after it has reported its free space, that figure explains no later exit. */
  private static final long FREE_SPACE_MILLIS = 300_000;

  private record FreeSpace(long bytes, long at) {
  }

  private final Env env;
  private final NodeContext context;
  private final Function<String, Peer> peers;
  private final Announcer announcer;
  /** By member. A process that exits on a full disk can no longer say why. */
  private final Map<String, FreeSpace> freeSpace = new TreeMap<>();

  public Inspection(NodeContext context, Function<String, Peer> peers, Announcer announcer) {
    this.env = context.env();
    this.context = context;
    this.peers = peers;
    this.announcer = announcer;
  }

  /** The free space that the other members have last reported. */
  Map<String, Sighting> lastSeen() {
    freeSpace.keySet().removeIf(this::isNoMember);
    Map<String, Sighting> seen = new TreeMap<>();
    freeSpace.forEach((id, free) -> seen.put(id, new Sighting(free.bytes(), env.now() - free.at())));
    return seen;
  }

  private boolean isNoMember(String id) {
    return announcer.latest().configuration().member(id).isEmpty();
  }

  /** The report of another member, for a decision of this node. It lacks the member's disk and history. */
  public Future<MemberReport> of(Member member, String clusterId) {
    return ask(member, clusterId, Report.BRIEF).map(MemberReport::read);
  }

  /**
   * The report for operators, as the member has sent it. A member that is still starting sends a report too. If that
   * second request fails, only its cause counts: the member may run by then.
   */
  public Future<JsonObject> jsonOf(Member member, String clusterId) {
    return ask(member, clusterId, Report.FULL).recover(failure ->
      MissingReportCause.causeOf(failure) != MissingReportCause.Cause.DOWN ? Future.failedFuture(failure)
        : ask(member, clusterId, Report.WHILE_STARTING));
  }

  /** Asks over the connections between servers. A failure has a {@link MissingReportCause}. */
  public Future<JsonObject> ask(Member member, String clusterId, PeerQuestion question) {
    Promise<JsonObject> promise = env.promise();
    Env.Timer patience = env.schedule(context.options().getMaxElectionTimeout(),
      () -> promise.tryFail(silent(member, "no response before the timeout", MissingReportCause.Cause.UNKNOWN)));
    promise.future().onComplete(end -> patience.cancel());
    Future<MemberReport> response = send(member, clusterId, question).map(JsonObject::new).map(MemberReport::read);
    response.compose(report -> requireAuthor(member, report)).onComplete(answer -> env.execute(() -> {
      if (answer.succeeded()) {
        noteFreeSpace(member.id(), answer.result());
        promise.tryComplete(answer.result().json());
      } else {
        causeOf(answer.cause(), member, clusterId, question).onSuccess(cause ->
          promise.tryFail(silent(member, answer.cause().getMessage(), cause)));
      }
    }));
    return promise.future();
  }

  private void noteFreeSpace(String id, MemberReport report) {
    report.freeBytes().ifPresent(free -> freeSpace.put(id, new FreeSpace(free, env.now())));
    freeSpace.computeIfPresent(id, (any, free) -> env.now() - free.at() > FREE_SPACE_MILLIS ? null : free);
  }

  /** Another server of the cluster may have taken the member's address. Its report says nothing about the member. */
  private static Future<MemberReport> requireAuthor(Member member, MemberReport response) {
    return response.id().isEmpty() || response.id().equals(member.id()) ? Future.succeededFuture(response)
      : Future.failedFuture("server '" + response.id() + "' responds at that address");
  }

  private Future<Buffer> send(Member member, String clusterId, PeerQuestion question) {
    return ExceptionSafeCalls.call(() -> peers.apply(member.address())
      .command(new CommandRequest(clusterId, CommandRequest.Kind.INSPECT, question.toBuffer(), 0)))
      .compose(CommandResponse::toFuture);
  }

  /** Completes on the node's thread. Only a server without data responds to a request that names no cluster. */
  private Future<MissingReportCause.Cause> causeOf(Throwable failure, Member member, String clusterId,
                                                   PeerQuestion question) {
    Reason reason = failure instanceof RejectedException rejected ? rejected.reason() : Reason.NONE;
    if (reason == Reason.FOREIGN_CLUSTER && (question == Report.FULL || question == Report.WHILE_STARTING)) {
      // the server may have joined this cluster between the first two requests, so a third must confirm the rejection
      return probe(member, Configuration.NO_CLUSTER).compose(cause -> cause == MissingReportCause.Cause.FOREIGN
        ? probe(member, clusterId) : Future.succeededFuture(cause));
    }
    // from an application's own transport
    boolean refused = Failures.causes(failure)
      .anyMatch(cause -> cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException));
    return Future.succeededFuture(refused || reason == Reason.STOPPED ? MissingReportCause.Cause.DOWN
      : MissingReportCause.causeOf(failure));
  }

  /** Asks a server again that has rejected this cluster. If it responds now, it had no data when it rejected. */
  private Future<MissingReportCause.Cause> probe(Member member, String clusterId) {
    return Future.future(known -> send(member, clusterId, Report.FULL).onComplete(again ->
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
        .map(report -> refuseIfApplied(index, member, report))).toList();
    return Future.all(answers).mapEmpty();
  }

  private static Void refuseIfApplied(long index, Member member, MemberReport report) {
    if (report.hasApplied(index)) {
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
