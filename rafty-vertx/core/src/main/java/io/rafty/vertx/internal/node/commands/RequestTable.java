package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.admission.Deadlines;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.admission.RequestLimits.Load;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.KeyScopes;
import io.rafty.vertx.internal.session.SessionId;
import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.message.CommandRequest.Kind;
import io.rafty.vertx.message.ScopedCommand;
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
import org.jspecify.annotations.Nullable;

/**
 * All requests that callers of this server wait for. Each is retried until its outcome is known or its timeout is over,
 * and waits if there is no leader. Commands get numbers in a session of this server (dissertation, section 6.3), unless
 * their caller has a key or a session: so they can safely be sent again when an answer was lost. Callers do not see
 * this. A server that restarts begins a new session.
 *
 * <p>The commands of that session are ordered: each names the open command before it, and the leader's
 * {@link CommandSequencer} restores their order. So the session never changes, and urgent commands have another one.
 */
public final class RequestTable {

  /** What is known about a request that has not succeeded yet. */
  public interface Attempts {

    /** The failure that says most about the request; empty as long as no attempt has failed. */
    Optional<Throwable> latestFailure();
  }

  /** A result of this server's own state machine, held for a request that it has forwarded. */
  interface LocalResult {

    /** False once the request has ended. */
    boolean isHeld();

    /** Ends the request with it, because a leader has applied the command too. */
    void deliver();

    /** Frees its memory. The request goes on waiting for the leader's response. */
    void drop();
  }

  /** Takes requests to the leader. */
  interface Performer {

    /** Carries out a command or rejects it. Throws nothing. */
    void perform(long now, long deadline, Envelope command, Completable<Answer> outcome);

    /** The same for any other request. */
    void perform(long now, Kind kind, Buffer body, Completable<Buffer> outcome);

    /** Whether this server is the leader: no answer can then be lost on its way. */
    boolean isLeader();

    /** Whether the state machine wants this command to be accepted even during overload. */
    boolean isUrgent(String machine, Buffer command);

    /** The last entry that this server has applied. */
    long lastApplied();

    /** Whether this server has applied all entries that it knows to be committed. */
    boolean hasAppliedAllCommitted();
  }

  /**
   * Identifies a command, so that it can be sent again: see {@link Envelope}.
   *
   * @param number 0 to use the command's place in the table, so that many commands can share this object
   * @param own    true if the command is first made here; false if the caller has named the index applied before it
   * @param ordered true if the leader must keep the order of the numbers
   * @param forms all forms of a key that may have several: see {@link KeyScopes}
   */
  private record Identity(SessionId session, long number, long lowest, boolean keyed, boolean own, boolean ordered,
                          Optional<KeyScopes.Forms> forms) {

    Identity(SessionId session, long number, long lowest, boolean keyed, boolean own) {
      this(session, number, lowest, keyed, own, false, Optional.empty());
    }

    Identity inOrder() {
      return new Identity(session, number, lowest, keyed, own, true, forms);
    }
  }

  private static final int SMALLEST = 16;
  private static final long NONE_HELD = Long.MAX_VALUE;
  private static final Buffer EMPTY = Buffer.buffer();
  private static final Completable<Buffer> NOBODY = (result, failure) -> { };

  private final Env env;
  private final NodeContext context;
  private final RaftOptions options;
  private final RequestLimits limits;
  private final Performer performer;
  private final String machine;
  /** The session of this server, once it has one. */
  private Optional<Identity> own = Optional.empty();
  /** The session of its urgent commands, and the place at which that session has begun. */
  private Optional<Identity> urgent = Optional.empty();
  private long first;
  /** The ends of the linked list of the open commands in the ordered session. */
  private @Nullable PendingRequest oldestOrdered;
  private @Nullable PendingRequest newestOrdered;
  /** Ordered commands after this place are not sent, because this one waits for its retry or for room. */
  private long holdsAfter = NONE_HELD;
  /** Why they are not sent, unless that is an overload. */
  private Optional<RejectedException> holdCause = Optional.empty();
  /** The last ordered command that was forwarded to the current leader. */
  private long lastForwarded;
  /** The last ordered command that has ended, and may have taken effect. */
  private long lastEffective;
  /** The highest index at which the cluster has reported the session as expired. */
  private long expiredAt;
  /** The open requests by number, in a ring buffer. Those that have ended are removed, to free their bytes. */
  private PendingRequest[] open = new PendingRequest[SMALLEST];
  private long lowest = 1;
  private long next = 1;
  private final Envelope.Writer writer;
  /** Saves a digest for each command. An entry lasts as long as the client's exchange, which holds the name. */
  private final Map<String, SessionId> clients = new WeakHashMap<>();
  private boolean armed;
  /** The number of attempts of all requests so far. */
  private long sends;
  private final ForwardingWindow window;
  /** No command before this place is held for the window. */
  private long firstHeld = NONE_HELD;
  private final BulkWork sendingHeld;
  private boolean sendsHeld;

  /**
   * Creates an empty table.
   *
   * @param machine the name of the state machine that the commands are for
   * @param limits  counts the open requests, whether they wait for an answer or for their next attempt
   */
  RequestTable(String machine, NodeContext context, RequestLimits limits, Performer performer) {
    this.machine = machine;
    this.writer = new Envelope.Writer(machine);
    this.env = context.env();
    this.context = context;
    this.options = context.options();
    this.limits = limits;
    this.performer = performer;
    this.window = new ForwardingWindow(options);
    this.sendingHeld = new BulkWork(env);
  }

  /** A request of an operator. */
  public Future<Buffer> request(Kind kind, Buffer body) {
    Promise<Buffer> outcome = env.promise();
    long now = env.now();
    make(now, limits.deadline(now), kind, body, Optional.empty(), true, 0, outcome);
    return outcome.future();
  }

  /**
   * A request for the read index. The limits count the reads that it stands for instead.
   *
   * @param waits false if the reads find the leader themselves, so that the first failure ends the request
   */
  public Attempts readIndex(long now, boolean waits, Completable<Buffer> caller) {
    return make(now, limits.deadline(now), Kind.READ_INDEX, EMPTY, Optional.empty(), waits, 0, caller);
  }

  /** A command. If sessions are switched off, it is not sent again after an answer was lost. */
  public void request(long now, long deadline, Buffer command, Completable<Buffer> caller) {
    if (options.getSessionTimeout() == 0) {
      make(now, deadline, Kind.COMMAND, command, Optional.empty(), true, 0, caller);
      return;
    }
    boolean isUrgent = RequestLimits.mayBeUrgent(command.length()) && performer.isUrgent(machine, command);
    make(now, deadline, Kind.COMMAND, command, isUrgent ? urgentSession() : orderedSession(), true,
      performer.lastApplied(), caller);
  }

  private Optional<Identity> orderedSession() {
    if (own.isEmpty()) {
      own = Optional.of(new Identity(SessionId.draw(env.random()), 0, next, false, true).inOrder());
    }
    return own;
  }

  private Optional<Identity> urgentSession() {
    if (urgent.isEmpty() || next - Math.max(first, lowest) >= Envelope.WINDOW) {
      first = next;
      urgent = Optional.of(new Identity(SessionId.draw(env.random()), 0, first, false, true));
    }
    return urgent;
  }

  /** A command with an idempotency key. */
  public void request(long now, long deadline, String key, Buffer command, Completable<Buffer> caller) {
    make(now, deadline, Kind.COMMAND, command, Optional.of(new Identity(SessionId.ofKey(key), 1, 1, true, true)),
      true, performer.lastApplied(), caller);
  }

  /** A command with an idempotency key that may have been used since entry {@code since}. */
  public void request(long now, long deadline, String key, long since, Buffer command, Completable<Buffer> caller) {
    make(now, deadline, Kind.COMMAND, command, Optional.of(new Identity(SessionId.ofKey(key), 1, 1, true, false)),
      true, since, caller);
  }

  /** A command of a client that finds the leader itself. */
  public void request(long now, long deadline, ClientCommand command, Completable<Buffer> caller) {
    make(now, deadline, Kind.COMMAND, command.command(), Optional.of(identityOf(command)), false, command.since(),
      caller);
  }

  private Identity identityOf(ClientCommand command) {
    return command.hasKey() ? new Identity(SessionId.ofKey(command.session()), 1, 1, true, false)
      : new Identity(clients.computeIfAbsent(command.session(), SessionId::ofClient), command.number(),
        command.lowest(), false, false, isOrdered(command), Optional.empty());
  }

  private boolean isOrdered(ClientCommand command) {
    return !command.hasKey() && options.getSessionTimeout() > 0
      && command.session().startsWith(FixedLimits.ORDERED_SESSION);
  }

  /** The envelope of a client's command that this table does not take; empty unless the command is ordered. */
  Optional<Envelope> orderedEnvelopeOf(ClientCommand command) {
    return isOrdered(command) ? Optional.of(ofClient(identityOf(command), command.since(), command.command()))
      : Optional.empty();
  }

  /** A client numbers its commands consecutively. */
  private Envelope ofClient(Identity known, long since, Buffer body) {
    long number = known.number();
    Envelope envelope =
      writer.numbered(known.session(), number, known.lowest(), since, options.getSessionTimeout(), body);
    return known.ordered() ? envelope.ordered(number > known.lowest() ? number - 1 : 0, true) : envelope;
  }

  /** A command whose idempotency key may have a scope. */
  public void request(long now, long deadline, ScopedCommand command, Completable<Buffer> caller) {
    KeyScopes.Forms forms = KeyScopes.Forms.of(command);
    if (!keyScopes().canChoose(forms)) {
      throw new RejectedException(Reason.NOT_CONFIRMED, "server '" + options.getNodeId() + "' is a witness, and does"
        + " not know the idempotency keys of users: ask another server");
    }
    Identity identity = new Identity(forms.current(), 1, 1, true, command.since().isEmpty(), false, Optional.of(forms));
    make(now, deadline, Kind.COMMAND, command.command(), Optional.of(identity), command.waits(),
      command.since().orElse(performer.lastApplied()), caller);
  }

  private KeyScopes keyScopes() {
    return context.machine().commandCheck().keyScopes();
  }

  private Attempts make(long now, long deadline, Kind kind, Buffer body, Optional<Identity> identity, boolean waits,
    long since, Completable<Buffer> caller) {
    if (kind != Kind.READ_INDEX) {
      limits.enter(now, loadOf(kind), body);
    }
    PendingRequest request = new PendingRequest(kind, body, identity, waits, next, since, deadline, caller);
    if (next - lowest == open.length) {
      grow();
    }
    open[at(next++)] = request;
    if (request.isOrdered()) {
      link(newestOrdered, request);
      link(request, null);
    }
    attempt(now, request);
    arm();
    return request;
  }

  private void link(@Nullable PendingRequest earlier, @Nullable PendingRequest later) {
    if (earlier == null) {
      oldestOrdered = later;
    } else {
      earlier.successor = later;
    }
    if (later == null) {
      newestOrdered = earlier;
    } else {
      later.predecessor = earlier;
    }
  }

  private static Load loadOf(Kind kind) {
    return kind == Kind.COMMAND ? Load.COMMAND : Load.OTHER;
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

  /** Sends a request, or holds a command in its order until the window has room. */
  private void attempt(long now, PendingRequest request) {
    if ((request.kind == Kind.COMMAND && request.attempts == 0 && rejectIfLate(now, request, 0))
      || holdInOrder(request)) {
      return;
    }
    // the commands in a full window may all be waiting for this one
    if (request.kind != Kind.COMMAND || request.inWindow || (firstHeld == NONE_HELD && hasRoom())
      || (request.isOrdered() && request.place < lastForwarded)) {
      send(now, request);
      return;
    }
    setHeld(request, true);
    firstHeld = Math.min(firstHeld, request.place);
    sendHeldSoon();
  }

  /** Returns true if the command must wait for earlier commands. {@link #resendInOrder} then sends it. */
  private boolean holdInOrder(PendingRequest request) {
    if (!request.isOrdered() || (request.place <= holdsAfter && request.place - lowestOrdered() < Envelope.WINDOW)) {
      return false;
    }
    if (request.place <= holdsAfter && oldestOrdered != null && oldestOrdered.attempts == 1 && !performer.isLeader()) {
      // the session has no more numbers until the oldest command ends, whose response may be lost
      oldestOrdered.retryAt = Long.MIN_VALUE;
    }
    holdsAfter = Math.min(holdsAfter, request.place);
    setHeld(request, false);
    if (request.attempts == 0 && holdCause.isPresent()) {
      // it would have been rejected in the same way
      request.attempts++;
      request.failed(holdCause.get(), Long.MIN_VALUE);
    }
    request.retryAt = Long.MIN_VALUE;
    return true;
  }

  private long lowestOrdered() {
    return oldestOrdered == null ? next : oldestOrdered.place;
  }

  private void setHeld(PendingRequest request, boolean held) {
    if (request.heldForWindow != held) {
      request.heldForWindow = held;
      window.countHeld(held ? request.body.length() : -request.body.length());
    }
  }

  /** Ends a command that has not been carried out, and returns true, if it has too little time left. */
  private boolean rejectIfLate(long now, PendingRequest request, long estimatedMillis) {
    boolean late = Deadlines.isTooLate(options, request.deadline - now, estimatedMillis)
      && !performer.isUrgent(machine, request.body);
    if (late) {
      request.end(Deadlines.tooLate(options, request.deadline - now));
    }
    return late;
  }

  private boolean hasRoom() {
    return !window.isFull() || performer.isLeader();
  }

  private void leaveWindow(PendingRequest request, boolean hasResult) {
    if (request.inWindow) {
      request.inWindow = false;
      window.leave(env, request.place, request.body.length(), hasResult);
      sendHeldSoon();
    }
  }

  private void sendHeldSoon() {
    if (firstHeld != NONE_HELD && !sendsHeld && !sendingHeld.isWaiting() && hasRoom()) {
      context.pause(sendingHeld, this::sendHeld);
    }
  }

  private void sendHeld() {
    sendsHeld = true;
    while (sendingHeld.hasTime() && hasRoom()) {
      firstHeld = Math.max(firstHeld, lowest);
      if (firstHeld >= next) {
        firstHeld = NONE_HELD;
        break;
      }
      PendingRequest each = open[at(firstHeld++)];
      if (each == null || !each.heldForWindow || each.awaitsLocalResult) {
        continue;
      }
      long now = sendingHeld.now();
      int bytes = 0;
      if ((!each.allRejected() || !rejectIfLate(now, each, window.estimatedMillis())) && !holdInOrder(each)) {
        bytes = each.body.length();
        send(now, each);
      }
      sendingHeld.spend(1, bytes);
    }
    sendsHeld = false;
    sendHeldSoon();
  }

  private void send(long now, PendingRequest request) {
    if (request.kind == Kind.COMMAND && !request.inWindow && !performer.isLeader()) {
      request.inWindow = true;
      window.enter(now, request.place, request.body.length(), request.heldForWindow);
      lastForwarded = request.isOrdered() ? Math.max(lastForwarded, request.place) : lastForwarded;
    }
    setHeld(request, false);
    // A leader has the command in its log. To repeat it would only be more work for a server that is slow already.
    long silentUntil = performer.isLeader() ? Long.MAX_VALUE
      : now + 2 * (request.attempts + 1) * options.getMaxElectionTimeout();
    request.attempts++;
    request.lastSend = ++sends;
    request.retryAt = silentUntil;
    request.awaitsResponse = true;
    request.followsGap = false;
    if (request.kind == Kind.COMMAND) {
      performer.perform(now, request.deadline, request.envelope(), request);
    } else {
      performer.perform(now, request.kind, request.body, (result, failure) -> {
        if (failure == null) {
          request.end(result);
        } else {
          attemptFailed(request, request.kind == Kind.READ_INDEX ? asRejection(failure) : failure);
        }
      });
    }
  }

  /** A request for the read index changes nothing, so its outcome is never unknown. */
  private static Throwable asRejection(Throwable failure) {
    return failure instanceof RejectedException ? failure
      : new RejectedException(Reason.NOT_CONFIRMED, "the leader did not confirm the read: retry a little later");
  }

  /** A request has ended; its caller is notified next. */
  private void ended(PendingRequest request, @Nullable Throwable failure) {
    if (request.kind != Kind.READ_INDEX) {
      limits.leave(loadOf(request.kind), request.body, request.deadline, failure);
    }
    leaveWindow(request, false);
    setHeld(request, false);
    open[at(request.place)] = null;
    while (lowest < next && open[at(lowest)] == null) {
      lowest++;
    }
    if (request.isOrdered()) {
      orderedEnded(request, failure);
    }
  }

  private void orderedEnded(PendingRequest request, @Nullable Throwable failure) {
    if (!(failure instanceof RejectedException rejected)) {
      lastEffective = Math.max(lastEffective, request.place);
    } else if (rejected.leaderId().isEmpty() && request.successor != null && request.place < lastForwarded) {
      // the transport may have rejected the command, and then the leader keeps waiting for it
      request.successor.followsGap = true;
    }
    link(request.predecessor, request.successor);
    request.predecessor = null;
    request.successor = null;
    if (newestOrdered == null || newestOrdered.place < holdsAfter) {
      holdsAfter = NONE_HELD;
      holdCause = Optional.empty();
    }
  }

  /** An attempt was answered. */
  private void answered(PendingRequest request, Answer answer) {
    if (request.over()) {
      return;
    }
    switch (answer.kind()) {
      case RESULT -> request.end(answer.result());
      case FAILED -> request.end(answer.failure());
      case EXPIRED -> expired(request, answer.index());
      case FORGOTTEN -> forgotten(request, answer);
      case REUSED -> request.end(new RejectedException(Reason.KEY_REUSED,
        "the idempotency key was used before, for another command: use a key for one command only"));
      case MALFORMED -> request.end(new RejectedException(Reason.MALFORMED,
        "the leader could not read the command: check that all servers run the same version"));
    }
  }

  /** The leader no longer has the result. A follower that has yet to apply the command will compute it too. */
  private void forgotten(PendingRequest request, Answer answer) {
    boolean withheld = answer.length() > 1;
    UnknownOutcomeException unknown = withheld
      ? new UnknownOutcomeException(UnknownOutcomeException.RESULT_TOO_LARGE, answer.result().toString())
      : new UnknownOutcomeException("the command was already applied or abandoned, and its result is no longer known");
    if (withheld || performer.isLeader() || options.isWitness() || request.ownSession().isEmpty()) {
      request.end(unknown);
    } else if (request.isHeld()) {
      request.deliver();
    } else {
      request.awaitLocalResult(unknown, env.now() + options.getMaxElectionTimeout());
    }
  }

  /** This server's state machine has given that answer to a command. Present if a request of this table holds it. */
  Optional<LocalResult> appliedHere(Envelope command, Answer answer) {
    long place = command.number();
    PendingRequest request = place >= lowest && place < next ? open[at(place)] : null;
    if (request == null || request.ownSession().filter(command::isNumberedIn).isEmpty()) {
      return Optional.empty();
    }
    request.localResult = Optional.of(answer);
    if (request.awaitsLocalResult) {
      request.deliver();
    }
    return Optional.<LocalResult>of(request).filter(LocalResult::isHeld);
  }

  /** The command's session may be among those forgotten. The command is sent again only if it was never applied. */
  private void expired(PendingRequest request, long index) {
    if (request.isOrdered() && request.rejected == request.attempts - 1) {
      expiredAt = Math.max(expiredAt, index);
      expiredInOrder(request);
    } else if (request.renew(index)) {
      attempt(env.now(), request);
    } else if (request.mayBeKnown()) {
      request.end(new RejectedException(Reason.KEY_EXPIRED, "keys that were used after entry " + request.since
        + " are forgotten, and this key may be one of them: if the command was never sent before, send it with a newer"
        + " index"));
    } else {
      request.end(new UnknownOutcomeException("the session or key was forgotten before the outcome was known:"
        + " option sessionTimeout is " + options.getSessionTimeout() + ", and the number of sessions is limited"));
    }
  }

  /**
   * A leader cannot tell that a command is late if it has forgotten the later command. So the command counts as new
   * only once no later command can have taken effect, which {@link #resendInOrder} checks.
   */
  private void expiredInOrder(PendingRequest request) {
    long now = env.now();
    request.failed(new RejectedException(Reason.NO_LEADER, "the session of this server has expired: retry"), now);
    if (request.place < lastEffective) {
      request.end(RejectedException.overloaded(OverloadCause.OVERTAKEN, "a later command of this node has overtaken"
        + " the command, whose session had expired. Send it again if the order does not matter"));
    } else if (request.successor == null) {
      resendInOrder(now, now);
    } else {
      holdsAfter = Math.min(holdsAfter, request.place);
    }
  }

  /** An attempt has failed. The request is sent again later if that is safe, until its deadline. */
  private void attemptFailed(PendingRequest request, Throwable failure) {
    long now = env.now();
    request.failed(failure, now + request.attempts * options.getHeartbeatInterval());
    boolean again = request.allRejected() ? passes(request, failure) : request.repeatable();
    if (failure instanceof RejectedException rejected && rejected.overloadCause().equals(OverloadCause.OVERTAKEN)) {
      request.end(request.allRejected() ? failure : new UnknownOutcomeException("an attempt had no response, and a"
        + " later command of the same node or client has overtaken the retry"));
    } else if (!again || now >= request.deadline) {
      request.giveUp();
    } else if (request.isOrdered() && !request.over() && failure instanceof RejectedException rejected) {
      prepareRetryInOrder(now, request, rejected);
    }
  }

  private void prepareRetryInOrder(long now, PendingRequest request, RejectedException rejection) {
    if (request.holdsBackOthers && request.place <= holdsAfter) {
      holdsAfter = request.place;
      holdCause = Optional.of(rejection).filter(cause -> !cause.isCausedByLoad());
    }
    if (rejection.reason() == Reason.NO_LEADER && !performer.isLeader()) {
      // The leader may have waited in vain for the commands before this one. A large one may only be slow.
      for (PendingRequest earlier = request.predecessor; earlier != null && earlier.awaitsResponse
        && earlier.retryAt > now && earlier.body.length() < BulkWork.SMALL_BYTES; earlier = earlier.predecessor) {
        earlier.retryAt = now;
      }
    }
  }

  /** Whether the reason for a rejection is likely to pass, and does not lie in the request itself. */
  private boolean passes(PendingRequest request, Throwable failure) {
    return switch (failure instanceof RejectedException rejected ? rejected.reason() : Reason.NONE) {
      // a command that has been in a log may only be sent again if the cluster would recognize it
      case NOT_LEADER -> options.getMaxHops() > 0 && request.repeatable();
      case NO_LEADER, TOO_MANY_HOPS -> request.waits;
      case TRANSFERRING -> request.waits && request.kind == Kind.COMMAND;
      case NOT_CONFIRMED -> request.waits && request.kind == Kind.READ_INDEX;
      case CHANGE_IN_PROGRESS -> request.kind == Kind.CHANGE;
      // after an election, all requests that waited for a leader reach it at once; a late retry would time out
      case OVERLOADED -> request.waits && request.attempts > 1
        && !((RejectedException) failure).overloadCause().equals(OverloadCause.QUOTA)
        && request.deadline - env.now() > options.getRequestTimeout() / 2;
      default -> false;
    };
  }

  private void arm() {
    if (!armed) {
      armed = true;
      context.after(options.getHeartbeatInterval(), () -> {
        armed = false;
        long now = env.now();
        window.checkProgress(now);
        retry(now, now);
        if (lowest < next) {
          arm();
        }
      });
    }
  }

  /** Sends requests again that are due by {@code silence}, unless a repetition could apply them twice. */
  private void retry(long now, long silence) {
    // callers may make or end requests meanwhile
    for (long place = lowest, end = next; place < end; place = Math.max(place + 1, lowest)) {
      PendingRequest each = open[at(place)];
      if (each == null) {
        continue;
      }
      boolean mayRepeat = each.repeatable() || each.allRejected();
      // the leader has the same timeout, and knows more about the outcome
      long deadline = each.deadline + (mayRepeat ? 0 : options.getHeartbeatInterval());
      if (deadline <= now || (each.awaitsLocalResult && each.retryAt <= now && performer.hasAppliedAllCommitted())) {
        each.giveUp();
      } else if (mayRepeat && !each.isOrdered() && isDue(now, silence, each)) {
        attempt(now, each);
      }
    }
    resendInOrder(now, silence);
  }

  private boolean isDue(long now, long silence, PendingRequest request) {
    return !request.awaitsLocalResult && request.retryAt <= silence
      && !(request.awaitsResponse && window.isQueuedAtLeader(now, request.place, request.deadline));
  }

  /**
   * Sends the first ordered command that is due, and with it all later ones that wait to be sent. It stops at a command
   * that is on its way ahead of the retry of an earlier one. The leader may yet reject that command, and then its
   * successors would occupy the connections that its retry needs.
   */
  private void resendInOrder(long now, long silence) {
    long mayBeEffective = lastEffective;
    for (PendingRequest each = newestOrdered; each != null && each.place > mayBeEffective; each = each.predecessor) {
      mayBeEffective = each.allRejected() ? mayBeEffective : each.place;
    }
    boolean isStalled = oldestOrdered != null && oldestOrdered.followsGap;
    boolean resends = false;
    long lastSend = 0;
    holdsAfter = NONE_HELD;
    // callers may make or end requests meanwhile
    for (long place = lowestOrdered(), end = next; place < end; place = Math.max(place + 1, lowest)) {
      PendingRequest each = open[at(place)];
      if (each == null || !each.isOrdered() || each.awaitsLocalResult || each.heldForWindow) {
        continue;
      }
      if (isDue(now, silence, each) || (each.awaitsResponse ? isStalled && each.followsGap : resends)) {
        resends = true;
        each.since = place > mayBeEffective ? Math.max(each.since, expiredAt) : each.since;
        attempt(now, each);
      } else if (each.awaitsResponse ? each.lastSend < lastSend : each.holdsBackOthers) {
        holdsAfter = Math.min(holdsAfter, place);
      }
      lastSend = each.over() ? lastSend : Math.max(lastSend, each.lastSend);
    }
    holdCause = holdsAfter == NONE_HELD ? Optional.empty() : holdCause;
  }

  private List<PendingRequest> open() {
    return LongStream.range(lowest, next).mapToObj(each -> open[at(each)]).filter(Objects::nonNull).toList();
  }

  /** There is a new leader: sends again at once what the old leader may have left unanswered. */
  void leaderFound() {
    window.forgetResponseTime();
    lastForwarded = 0;
    open().forEach(each -> leaveWindow(each, false));
    retry(env.now(), Long.MAX_VALUE);
  }

  /** The node is about to stop. */
  void abandon(String why) {
    open().forEach(each -> each.end(each.allRejected() ? new RejectedException(Reason.STOPPED, why)
      : new UnknownOutcomeException(why)));
  }

  /**
   * A request that a caller of this server waits for, and what is known about the attempts to carry it out. When it
   * ends, it releases command, result and caller, because a repeated attempt may keep the request itself in memory for
   * seconds.
   */
  private final class PendingRequest implements Completable<Answer>, Attempts, LocalResult {

    private final Kind kind;
    private final Optional<Identity> identity;
    private final boolean waits;
    private final long place;
    private final long deadline;
    private Buffer body;
    private Completable<Buffer> caller;
    private Optional<Throwable> latest = Optional.empty();
    private long since;
    private long retryAt;
    /** The position of the last attempt among the attempts of all requests. */
    private long lastSend;
    private int attempts;
    private int rejected;
    private boolean awaitsLocalResult;
    /** True if no attempt has failed since the request was last sent. */
    private boolean awaitsResponse;
    /** True if later commands wait for the retry, because the last failure was a rejection that concerns them too. */
    private boolean holdsBackOthers;
    private boolean inWindow;
    private boolean heldForWindow;
    /** True if the last attempt has named a predecessor that the leader may never get. */
    private boolean followsGap;
    private @Nullable PendingRequest predecessor;
    private @Nullable PendingRequest successor;
    private Optional<Answer> localResult = Optional.empty();

    /**
     * Creates a request that has not been sent yet.
     *
     * @param waits whether this server waits for a leader on behalf of the caller
     * @param place the place of the request in the table
     * @param since an index that was applied before the request was first made
     */
    PendingRequest(Kind kind, Buffer body, Optional<Identity> identity, boolean waits, long place, long since,
                   long deadline, Completable<Buffer> caller) {
      this.caller = caller;
      this.kind = kind;
      this.body = body;
      this.identity = identity;
      this.waits = waits;
      this.place = place;
      this.since = since;
      this.deadline = deadline;
    }

    boolean over() {
      return caller == NOBODY;
    }

    /** Present if the command has its place in the table as its number, in a session of this server. */
    Optional<SessionId> ownSession() {
      return identity.filter(known -> known.number() == 0 && known.own()).map(Identity::session);
    }

    /** True for a command in the ordered session of this server. A client keeps the order of its own retries. */
    boolean isOrdered() {
      return identity.isPresent() && identity.get().own() && identity.get().ordered();
    }

    /** Makes no further attempt, and fails once this server is up to date, but not before that time. */
    void awaitLocalResult(UnknownOutcomeException otherwise, long notBefore) {
      awaitsLocalResult = true;
      latest = Optional.of(otherwise);
      retryAt = notBefore;
    }

    @Override
    public boolean isHeld() {
      return localResult.isPresent();
    }

    @Override
    public void deliver() {
      localResult.ifPresent(answer -> answered(this, answer));
    }

    @Override
    public void drop() {
      localResult = Optional.empty();
    }

    Envelope envelope() {
      long sessionTimeout = options.getSessionTimeout();
      if (identity.isEmpty()) {
        return writer.plain(body);
      }
      Identity known = identity.get();
      if (known.keyed()) {
        return keyScopes().envelope(writer, known.forms().orElseGet(() -> KeyScopes.Forms.of(known.session())), since,
          sessionTimeout, body);
      }
      if (!known.own()) {
        return ofClient(known, since, body);
      }
      long lowestOpen = known.ordered() ? lowestOrdered() : Math.max(known.lowest(), lowest);
      Envelope envelope = writer.numbered(known.session(), place, lowestOpen, since, sessionTimeout, body);
      // only a first attempt is given up under load: see passes()
      return known.ordered() ? envelope.ordered(predecessor == null ? 0 : predecessor.place, attempts > 1) : envelope;
    }

    /**
     * The outcome of an attempt. The request itself receives it, because each command would need a handler otherwise.
     */
    @Override
    public void complete(Answer answer, Throwable failure) {
      // a command that may have been lost keeps its room, so that later commands do not overtake its retry
      if (failure == null || failure instanceof RejectedException) {
        leaveWindow(this, failure == null);
      }
      if (failure == null) {
        window.answered(place);
        answered(this, answer);
      } else {
        attemptFailed(this, failure);
      }
    }

    void failed(Throwable failure, long again) {
      awaitsResponse = false;
      // a cause such as an upgrade concerns few commands, and may last
      holdsBackOthers = failure instanceof RejectedException rejection
        && (rejection.reason() != Reason.OVERLOADED || rejection.isCausedByLoad());
      retryAt = awaitsLocalResult ? retryAt : Math.min(retryAt, again);
      if (failure instanceof RejectedException) {
        rejected++;
      }
      if (!(failure instanceof RejectedException) || rejected == attempts) {
        latest = Optional.of(failure);
      }
    }

    @Override
    public Optional<Throwable> latestFailure() {
      return latest;
    }

    /** True if no attempt was carried out. */
    boolean allRejected() {
      return rejected == attempts;
    }

    /** Whether the request can safely be sent again when the outcome of an attempt is unknown. */
    boolean repeatable() {
      return identity.isPresent() || (kind == Kind.READ_INDEX && waits);
    }

    /**
     * The session has expired. If all earlier attempts were rejected, the command counts as new from now on.
     *
     * @return whether the command can be sent again, as one that was first made after entry {@code index}
     */
    boolean renew(long index) {
      if (!identity.orElseThrow().own() || rejected < attempts - 1) {
        return false;
      }
      rejected++;
      since = index;
      return true;
    }

    /** True if no attempt was applied on behalf of this call, but the caller may have sent the command before. */
    boolean mayBeKnown() {
      return !identity.orElseThrow().own() && rejected == attempts - 1;
    }

    void end(Buffer result) {
      if (!over()) {
        release(null).succeed(result);
      }
    }

    void end(Throwable failure) {
      if (!over()) {
        release(failure).fail(failure);
      }
    }

    private Completable<Buffer> release(@Nullable Throwable failure) {
      ended(this, failure);
      Completable<Buffer> waiting = caller;
      caller = NOBODY;
      body = EMPTY;
      drop();
      return waiting;
    }

    /** Ends the request with what is known about its outcome. */
    void giveUp() {
      end(latest.filter(failure -> allRejected() || !(failure instanceof RejectedException)).orElseGet(() ->
        attempts == 0 ? Deadlines.tooLate(options, deadline - env.now())
          : new UnknownOutcomeException("no response before the timeout; the command may still be applied")));
    }
  }
}
