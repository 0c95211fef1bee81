package io.rafty.vertx.page;

import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.status.Diagnosis;
import io.rafty.vertx.status.ServerStatus;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Polls the status of every member while the page has viewers: at a fixed interval, and shortly after each event. All
 * viewers share one poll. A member is not asked again before it has answered.
 *
 * <p>Runs on the Vert.x context on which it was created.
 */
final class ClusterPoller {

  private static final int IDLE_ROUNDS = 10;
  private static final long SOON_MILLIS = 40;
  /** An open question voids the previous answer after this time, however long the election timeout is. */
  private static final long OVERDUE_MILLIS = 2000;
  /** Reports from the middle of a handover contradict each other. Viewers keep the previous view for up to this long. */
  private static final long HANDOVER_MILLIS = 2500;

  /** The last report of a member, and when it came. Its events still matter when the member is gone. */
  private record LastReport(JsonObject report, long at) {
  }

  private final Env env;
  private final Vertx vertx;
  private final Context context;
  private final RaftNode node;
  private final PageLinks links;
  private final long interval;
  private final Map<String, LastReport> reports = new TreeMap<>();
  private final Map<String, AsyncResult<JsonObject>> answers = new TreeMap<>();
  private final Map<String, Long> askedAt = new TreeMap<>();
  private List<Promise<JsonObject>> waiting = new ArrayList<>();
  private OptionalLong timer = OptionalLong.empty();
  private boolean pollingSoon;
  private int idle;
  /** When the reports last came from outside a change of the leader. */
  private long calmAt;
  private Optional<JsonObject> latest = Optional.empty();

  ClusterPoller(Vertx vertx, RaftNode node, PageLinks links, long interval) {
    this.vertx = vertx;
    this.context = Env.withoutRequest(vertx.getOrCreateContext());
    this.env = Env.of(vertx);
    this.node = node;
    this.links = links;
    this.interval = interval;
    node.onEvent(event -> context.runOnContext(hop -> pollSoon()));
  }

  /** The current view of the cluster, at most one interval old. */
  Future<JsonObject> view() {
    Promise<JsonObject> promise = Promise.promise();
    context.runOnContext(hop -> {
      keepPolling();
      if (latest.isPresent()) {
        promise.complete(latest.get());
      } else {
        waiting.add(promise);
      }
    });
    return promise.future();
  }

  private void keepPolling() {
    idle = 0;
    if (timer.isEmpty()) {
      timer = OptionalLong.of(vertx.setPeriodic(interval, tick -> next()));
      ask();
    }
  }

  private void next() {
    if (++idle > IDLE_ROUNDS) {
      timer.ifPresent(vertx::cancelTimer);
      timer = OptionalLong.empty();
      reports.clear();
      answers.clear();
      latest = Optional.empty();
      return;
    }
    if (!askedAt.isEmpty()) {
      publish();
    }
    ask();
  }

  /** Polls after a short delay, because an election causes several events at once. */
  private void pollSoon() {
    if (timer.isPresent() && !pollingSoon) {
      pollingSoon = true;
      vertx.setTimer(SOON_MILLIS, soon -> {
        pollingSoon = false;
        ask();
      });
    }
  }

  private void ask() {
    List<String> ids = members().stream().filter(id -> !askedAt.containsKey(id)).toList();
    ids.forEach(id -> askedAt.put(id, env.now()));
    ids.forEach(id -> node.inspect(id).onComplete(answer -> context.runOnContext(hop -> {
      askedAt.remove(id);
      answers.put(id, answer);
      if (answer.succeeded()) {
        reports.put(id, new LastReport(answer.result(), env.now()));
      }
      if (askedAt.isEmpty()) {
        publish();
      }
    })));
  }

  /** The ids of the members that this server knows, always including its own. */
  private List<String> members() {
    NodeState own = node.state();
    return Stream.concat(Stream.of(own.id()), own.configuration().everybody().stream().map(Member::id)).distinct()
      .toList();
  }

  private void publish() {
    if (timer.isEmpty()) {
      return;
    }
    long now = env.now();
    askedAt.forEach((id, at) -> {
      if (now - at > OVERDUE_MILLIS) {
        answers.put(id, Future.failedFuture("no response before the timeout"));
      }
    });
    reports.keySet().retainAll(members());
    answers.keySet().retainAll(members());
    Diagnosis diagnosis = Diagnosis.of(node.state(), answers);
    calmAt = diagnosis.isChangingLeader() ? calmAt : now;
    boolean awaitsHandover = diagnosis.isChangingLeader() && latest.isPresent() && now - calmAt < HANDOVER_MILLIS;
    // a new member that has not been asked yet would look silent
    if (awaitsHandover || !answers.keySet().containsAll(members())) {
      pollSoon();
      return;
    }
    JsonObject view = diagnosis.toJson().put("now", now);
    links.addTo(view, node.state());
    List<ServerStatus> servers = diagnosis.status().servers();
    for (int i = 0; i < servers.size(); i++) {
      addForPage(view.getJsonArray("servers").getJsonObject(i), servers.get(i).member(), now);
    }
    latest = Optional.of(view);
    List<Promise<JsonObject>> due = waiting;
    waiting = new ArrayList<>();
    due.forEach(promise -> promise.complete(view));
  }

  private void addForPage(JsonObject json, Member member, long now) {
    Optional<LastReport> known = Optional.ofNullable(reports.get(member.id()));
    json.put("self", member.id().equals(node.state().id()))
      .put("page", links.of(member, known.map(LastReport::report)));
    known.ifPresent(last -> json.put("report", last.report()).put("ago", now - last.at()));
  }
}
