package io.rafty.vertx.node;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.rafty.vertx.node.PendingRequest.Identity;
import io.rafty.vertx.session.Answer;
import io.rafty.vertx.session.Envelope;
import io.rafty.vertx.session.SessionId;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.stream.LongStream;

/**
 * All requests that callers of this server wait for. Each is retried until its outcome is known or its timeout is over,
 * and waits if there is no leader. Commands get numbers in a session of this server (dissertation, section 6.3), unless
 * their caller has a key or a session: so they can safely be sent again when an answer was lost. Callers do not see
 * this. A server that restarts begins a new session.
 */
final class RequestTable {

  /** Takes requests to the leader. */
  interface Performer {

    /** Carries out a request or rejects it. Throws nothing. */
    void perform(long now, Kind kind, Buffer body, Completable<Buffer> outcome);

    /** Whether this server is the leader: no answer can then be lost on its way. */
    boolean isLeader();

    /** The last entry that this server has applied. */
    long lastApplied();
  }

  private static final int SMALLEST = 16;

  private final Env env;
  private final NodeThread thread;
  private final RaftOptions options;
  private final RequestLimits limits;
  private final Performer performer;
  /** The session of this server, once it has one. */
  private Optional<Identity> own = Optional.empty();
  private long first;
  /** The open requests by number, in a ring buffer. Those that have ended are removed, to free their bytes. */
  private PendingRequest[] open = new PendingRequest[SMALLEST];
  private long lowest = 1;
  private long next = 1;
  private final Envelope.Writer writer;
  /** Saves a digest for each command. An entry lasts as long as the client's exchange, which holds the name. */
  private final Map<String, SessionId> clients = new WeakHashMap<>();
  private boolean armed;

  /**
   * Creates an empty table.
   *
   * @param machine the name of the state machine that the commands are for
   * @param limits  counts the open requests, whether they wait for an answer or for their next attempt
   */
  RequestTable(String machine, Env env, NodeThread thread, RaftOptions options, RequestLimits limits,
               Performer performer) {
    this.writer = new Envelope.Writer(machine);
    this.env = env;
    this.thread = thread;
    this.options = options;
    this.limits = limits;
    this.performer = performer;
  }

  /** A request of an operator. */
  Future<Buffer> request(Kind kind, Buffer body) {
    return make(kind, body, Optional.empty(), true, 0);
  }

  /** A command. If sessions are switched off, it is not sent again after an answer was lost. */
  Future<Buffer> request(Buffer command) {
    if (options.getSessionTimeout() == 0) {
      return make(Kind.COMMAND, command, Optional.empty(), true, 0);
    }
    if (own.isEmpty() || next - Math.max(first, lowest) >= Envelope.WINDOW) {
      first = next;
      own = Optional.of(new Identity(SessionId.draw(env.random()), 0, first, false, true));
    }
    return make(Kind.COMMAND, command, own, true, performer.lastApplied());
  }

  /** A command with an idempotency key. */
  Future<Buffer> request(String key, Buffer command) {
    return make(command, new Identity(SessionId.ofKey(key), 1, 1, true, true), true, performer.lastApplied());
  }

  /** A command with an idempotency key that may have been used since entry {@code since}. */
  Future<Buffer> request(String key, long since, Buffer command) {
    return make(command, new Identity(SessionId.ofKey(key), 1, 1, true, false), true, since);
  }

  /** A command of a client that finds the leader itself. */
  Future<Buffer> request(ClientCommand command) {
    Identity identity = command.hasKey() ? new Identity(SessionId.ofKey(command.session()), 1, 1, true, false)
      : new Identity(clients.computeIfAbsent(command.session(), SessionId::ofClient), command.number(),
        command.lowest(), false, false);
    return make(command.command(), identity, false, command.since());
  }

  private Future<Buffer> make(Buffer command, Identity identity, boolean waits, long since) {
    return make(Kind.COMMAND, command, Optional.of(identity), waits, since);
  }

  private Future<Buffer> make(Kind kind, Buffer body, Optional<Identity> identity, boolean waits, long since) {
    long now = env.now();
    limits.enter(body);
    PendingRequest request = new PendingRequest(this, kind, body, identity, waits, next, since,
      now + options.getRequestTimeout());
    if (next - lowest == open.length) {
      grow();
    }
    open[at(next++)] = request;
    Future<Buffer> outcome = request.outcome();
    attempt(now, request);
    arm();
    return outcome;
  }

  <T> Promise<T> promise() {
    return env.promise();
  }

  private void grow() {
    PendingRequest[] more = new PendingRequest[open.length * 2];
    for (long each = lowest; each < next; each++) {
      more[(int) (each & (more.length - 1))] = open[at(each)];
    }
    open = more;
  }

  private int at(long place) {
    return (int) (place & (open.length - 1));
  }

  private void attempt(long now, PendingRequest request) {
    // A leader has the command in its log. To repeat it would only be more work for a server that is slow already.
    long silentUntil = performer.isLeader() ? Long.MAX_VALUE
      : now + 2 * (request.attempts() + 1) * options.getMaxElectionTimeout();
    Buffer body = request.attempt(writer, lowest, silentUntil, options.getSessionTimeout());
    performer.perform(now, request.kind(), body, request);
  }

  /** A request has ended; its caller is notified next. */
  void ended(PendingRequest request) {
    limits.leave(request.body());
    open[at(request.place())] = null;
    while (lowest < next && open[at(lowest)] == null) {
      lowest++;
    }
  }

  /** An attempt was answered. */
  void answered(PendingRequest request, Buffer answer) {
    if (request.over()) {
      return;
    }
    if (request.kind() != Kind.COMMAND) {
      request.end(answer);
      return;
    }
    switch (Answer.kind(answer)) {
      case RESULT -> request.end(Answer.result(answer));
      case FAILED -> request.end(Answer.failure(answer));
      case EXPIRED -> expired(request, Answer.index(answer));
      case FORGOTTEN -> request.end(new UnknownOutcomeException("the command was already applied or given up, and its"
        + " answer is no longer known"));
      case REUSED -> request.end(new RejectedException(Reason.KEY_REUSED,
        "the idempotency key was used before, for another command: use a key for one command only"));
      case MALFORMED -> request.end(new RejectedException(Reason.MALFORMED,
        "the leader could not read the command: do all servers run the same version?"));
    }
  }

  /** The command's session may be among those forgotten. The command is sent again only if it was never applied. */
  private void expired(PendingRequest request, long index) {
    if (request.renew(index)) {
      attempt(env.now(), request);
    } else if (request.mayBeKnown()) {
      request.end(new RejectedException(Reason.KEY_EXPIRED, "keys that were used after entry " + request.since()
        + " are forgotten, and this key may be one of them: if the command was never sent before, send it with a newer"
        + " index"));
    } else {
      request.end(new UnknownOutcomeException("the session or key was forgotten before the outcome was known:"
        + " option sessionTimeout is " + options.getSessionTimeout() + ", and the number of sessions is limited"));
    }
  }

  /** An attempt has failed. The request is sent again later if that is safe, until its deadline. */
  void failed(PendingRequest request, Throwable failure) {
    long now = env.now();
    request.failed(failure, now + request.attempts() * options.getHeartbeatInterval());
    boolean again = request.allRejected() ? passes(request, failure) : request.repeatable();
    if (!again || now >= request.deadline()) {
      request.giveUp();
    }
  }

  /** Whether the reason for a rejection is likely to pass, and does not lie in the request itself. */
  private boolean passes(PendingRequest request, Throwable failure) {
    return switch (failure instanceof RejectedException rejected ? rejected.reason() : Reason.NONE) {
      // a command that has been in a log may only be sent again if the cluster would recognize it
      case NOT_LEADER -> options.getMaxHops() > 0 && request.repeatable();
      case NO_LEADER, TOO_MANY_HOPS -> request.waitsForLeader();
      case TRANSFERRING -> request.waitsForLeader() && request.kind() == Kind.COMMAND;
      case CHANGE_IN_PROGRESS -> request.kind() == Kind.CHANGE;
      // after an election, all requests that waited for a leader reach it at once
      case OVERLOADED -> request.waitsForLeader() && request.attempts() > 1;
      default -> false;
    };
  }

  private void arm() {
    if (!armed) {
      armed = true;
      env.schedule(options.getHeartbeatInterval(), () -> thread.run(() -> {
        armed = false;
        long now = env.now();
        retry(now, now);
        if (lowest < next) {
          arm();
        }
      }));
    }
  }

  /** Sends requests again that are due by {@code silence}, unless a repetition could apply them twice. */
  private void retry(long now, long silence) {
    for (PendingRequest each : open()) {
      boolean mayRepeat = each.repeatable() || each.allRejected();
      // the leader has the same timeout, and knows more about the outcome
      long deadline = each.deadline() + (mayRepeat ? 0 : options.getHeartbeatInterval());
      if (!each.over() && deadline <= now) {
        each.giveUp();
      } else if (!each.over() && mayRepeat && each.retryAt() <= silence) {
        attempt(now, each);
      }
    }
  }

  private List<PendingRequest> open() {
    return LongStream.range(lowest, next).mapToObj(each -> open[at(each)]).filter(Objects::nonNull).toList();
  }

  /** There is a new leader: sends again at once what the old leader may have left unanswered. */
  void leaderFound() {
    retry(env.now(), Long.MAX_VALUE);
  }

  /** The node is about to stop. */
  void abandon(String why) {
    open().forEach(each -> each.end(each.allRejected() ? new RejectedException(Reason.STOPPED, why)
      : new UnknownOutcomeException(why)));
  }
}
