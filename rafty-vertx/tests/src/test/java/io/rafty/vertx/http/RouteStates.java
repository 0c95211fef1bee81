package io.rafty.vertx.http;

import io.rafty.vertx.Internals;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.StatePairs;
import io.rafty.vertx.http.RouteKind.Machine;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.transport.exchange.ConnectionLoad;
import io.rafty.vertx.internal.transport.exchange.MemoryLimit;
import io.rafty.vertx.internal.transport.exchange.RouteCommands;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/** The states in which the HTTP routes treat a request differently. */
final class RouteStates {

  /** A request when it arrives at a server, or when it gets its status. */
  record Moment(RouteAttempt attempt, RaftNode node, NodeState state, RoutingContext http) {
  }

  private static final String SERVICE_ROUTE = "route of a service";
  private static final String KV_ROUTE = "key-value route";
  private static final String CLIENT_ROUTE = "client route";
  private static final String KEY = "idempotency key";
  private static final String RETRY = "retry";
  private static final String AFTER_COMMAND = "a tracked command may have taken effect";
  private static final String LARGE_BODY = "large body";
  private static final String LARGE_RESULT = "large result";
  private static final String BODIES_FULL = "memory for bodies is full";
  private static final String RESPONSES_FULL = "memory for responses is full";
  private static final String ANSWERS_FULL = "heap for queued answers is full";
  private static final String SLOW_READER = "the connection has unread responses";
  private static final String LEADER = "leader";
  private static final String FOLLOWER = "follower";
  private static final String NO_LEADER = "no leader";
  private static final String STOPPED = "node has stopped";
  private static final String OVERLOADED = "node is overloaded";

  private RouteStates() {
  }

  static StatePairs<Moment> declare() {
    StatePairs<Moment> pairs = new StatePairs<>("http");
    RouteKind.Methods.ALL
      .forEach(method -> pairs.state(method.name(), at -> at.http.request().method().equals(method)));
    return pairs
      .state(SERVICE_ROUTE, at -> at.attempt.call.kind().machine == Machine.SERVICE)
      .state(KV_ROUTE, at -> at.attempt.call.kind().machine == Machine.KV)
      .state(CLIENT_ROUTE, at -> at.attempt.call.kind().machine == Machine.PLAIN)
      .state(KEY, at -> at.http.request().headers().contains(IdempotencyKey.HEADER))
      .state(RETRY, at -> at.attempt.isRetry)
      .state(AFTER_COMMAND, at -> RouteCommands.mayHaveTakenEffect(at.http))
      .state(LARGE_BODY, at -> isLarge(MemoryLimit.SHARED, Bodies.size(at.http.request())))
      .state(LARGE_RESULT, at -> isLarge(MemoryLimit.UNREAD, at.attempt.call.resultBytes()))
      .state(BODIES_FULL, at -> isFull(MemoryLimit.SHARED))
      .state(RESPONSES_FULL, at -> isFull(MemoryLimit.UNREAD))
      .state(ANSWERS_FULL, at -> HeapUsage.PROCESS.answerBytes() > HeapUsage.PROCESS.answerRoom())
      .state(SLOW_READER, at -> hasUnread(ConnectionLoad.of(at.http.request())))
      .state(LEADER, at -> at.state.running() && at.state.isLeader())
      .state(FOLLOWER, at -> at.state.running() && !at.state.isLeader() && at.state.leaderId().isPresent())
      .state(NO_LEADER, at -> at.state.running() && at.state.leaderId().isEmpty())
      .state(STOPPED, at -> !at.state.running())
      .state(OVERLOADED, at -> at.state.running()
        && ((RequestLimits) Internals.get(at.node, "inbox.limits")).refusalBeforeEncoding(0).isPresent())
      .exclusive("a request has one method", "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE")
      .exclusive("a request has one route", SERVICE_ROUTE, KV_ROUTE, CLIENT_ROUTE)
      .exclusive("a node has one role", LEADER, FOLLOWER, NO_LEADER, STOPPED)
      .impossible("the client routes for commands and queries are mounted for POST only", List.of(CLIENT_ROUTE),
        List.of("GET", "HEAD", "PUT", "PATCH", "DELETE"))
      .impossible("the key-value routes are not mounted for this method", List.of(KV_ROUTE), List.of("POST", "PATCH"))
      .exclusive("a node fails all its open requests when it stops", STOPPED, OVERLOADED);
  }

  private static boolean isLarge(MemoryLimit limit, long bytes) {
    return bytes > Internals.number(limit, "most") / Internals.number(limit, "CONNECTIONS");
  }

  private static boolean isFull(MemoryLimit limit) {
    return Internals.number(limit, "ofClients") >= Internals.number(limit, "most");
  }

  private static boolean hasUnread(ConnectionLoad load) {
    return load.unread().get() + load.unreadLarge().get() > 0;
  }
}
