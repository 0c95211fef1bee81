package io.rafty.vertx.client;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.client.AttemptResult.Answered;
import io.rafty.vertx.client.AttemptResult.Failed;
import io.rafty.vertx.client.AttemptResult.Refused;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * One request, in as many attempts as it needs within its timeout. All attempts of a command carry the same number or
 * key, so a command can be sent again when the outcome of an earlier attempt is unknown. They also carry an index that
 * was applied before the first attempt that may have had an effect: from this the cluster knows whether it may have
 * forgotten the command.
 */
final class Call {

  /** The most errors that a failure lists, one for each server. */
  private static final int MAX_ERRORS = 4;

  /** A request of more bytes may take long on a slow link, especially beside others. */
  private static final int LARGE = 64 << 10;

  /** How long a response may take before the client suspects that the leader waits for a command that has ended. */
  private static final long GAP_MILLIS = 100;

  private static final long NO_INDEX = -1;

  private final ClientCore core;
  private final ClientRequest message;
  private final long timeout;
  private final long deadline;
  private final Consumer<Future<Buffer>> then;
  private final Chain.Place<Call> place;
  private final Optional<ClientSession.Slot> number;
  private Map<Server, String> errors = Map.of();
  /** The servers at which attempts have failed, until all have had their turn. */
  private Set<Server> tried = Set.of();
  private boolean askingStatus;
  private long since = NO_INDEX;
  private Optional<RejectedException> latest = Optional.empty();
  private Optional<Server> current = Optional.empty();
  private Optional<Transport.Attempt> attempt = Optional.empty();
  private Env.Timer timer = () -> { };
  private Transport.Attempt signOfLife = () -> { };
  /** When the attempt times out. */
  private long attemptDeadline = Long.MAX_VALUE;
  private int failures;
  private boolean sent;
  private boolean uncertain;
  private boolean over;

  /**
   * Creates a call.
   *
   * @param timeout how long the call may take, in milliseconds
   * @param then    called with the result, once
   */
  Call(ClientCore core, ClientRequest message, long now, long timeout, Consumer<Future<Buffer>> then) {
    this.core = core;
    this.message = message;
    this.timeout = timeout;
    this.deadline = now + timeout;
    this.then = then;
    this.number = message.isCommand() && message.key().isEmpty()
      ? Optional.of(core.session(message.machine()).take(this)) : Optional.empty();
    this.place = core.enter(this);
  }

  private ClientSession session() {
    return number.orElseThrow().session();
  }

  /**
   * Begins the call, which ends when the timeout is over at the latest.
   *
   * @param asking another request for {@code /status} is in progress, which tells this call the cluster's id; the call
   *               sends its own only if the answer takes long
   */
  void begin(boolean asking, long now) {
    if (asking) {
      askingStatus = true;
      timer = core.schedule(core.jitter(1) + 1, this::attempt);
    } else {
      attempt(now);
    }
    watch();
  }

  private void watch() {
    if (!over) {
      core.wakeAt(Math.min(deadline, attemptDeadline));
    }
  }

  /** Ends the call or its attempt, if the time for it is over. */
  void wake(long now) {
    if (over) {
      return;
    }
    if (now >= deadline) {
      timedOut();
    } else if (now >= attemptDeadline) {
      attemptTimedOut(current.orElseThrow(), now);
    }
    watch();
  }

  /** The timeout is over. This does not count as a failure of the server: the timeout may be very short. */
  private void timedOut() {
    String pending = sent ? "has not responded yet" : "could not be reached yet";
    current.ifPresent(server ->
      note(server, errors.containsKey(server) ? errors.get(server) + ", and on retry " + pending : pending));
    giveUpAttempt();
    giveUp();
  }

  private void attempt() {
    attempt(core.now());
  }

  private void attempt(long now) {
    if (number.isPresent()) {
      session().send(number.get(), now);
    } else {
      send(now);
    }
  }

  /** True if the command has only been waiting for earlier commands so far. */
  boolean isUntried() {
    return since == NO_INDEX && failures == 0;
  }

  /** The command has waited for an earlier one, which has ended. */
  void attemptSoon() {
    timer.cancel();
    timer = core.schedule(1, this::attempt);
  }

  /**
   * Tells the leader that it need not wait for the preceding command, by sending this one again, unless the response
   * comes first. A large command may still be on its way.
   */
  void repeatSoon() {
    if (attempt.isPresent() && changing() && !isLarge()) {
      timer.cancel();
      timer = core.schedule(GAP_MILLIS, () -> {
        giveUpAttempt();
        attempt();
      });
    }
  }

  /** Tries the next server, or waits until one may be tried. */
  void send(long now) {
    timer.cancel();
    if (message.isStatus() && core.cluster().isFresh(true, now)) {
      end(Future.succeededFuture(Buffer.buffer().appendLong(core.cluster().applied())));
      return;
    }
    Optional<Server> chosen = number.isPresent() ? core.servers().choose(session().usualServer(), now, tried)
      : core.servers().choose(message.anyServer(), now, tried);
    if (chosen.isEmpty()) {
      waitFor(core.servers().nextFree(message.anyServer(), now) + core.jitter(1));
      return;
    }
    Server server = chosen.get();
    if (tried.contains(server)) {
      tried = Set.of();
    }
    askingStatus = message.isStatus() || server.foreign()
      || !core.cluster().isFresh(message.isCommand() && !uncertain, now);
    current = chosen;
    sent = false;
    attemptDeadline = now + core.attemptTimeout();
    watch();
    ClientRequest next = askingStatus ? ClientRequest.status() : addressed(server);
    attempt = Optional.of(core.transport().send(server, next, this::sending, reply -> {
      attemptOver();
      if (askingStatus) {
        askingStatus = false;
        statusReceived(server, reply);
      } else {
        ended(server, reply);
      }
    }));
  }

  /**
   * The attempt fails, unless the server works and there is a reason to wait: all connections to it are in use, or a
   * large request may still be on its way.
   */
  private void attemptTimedOut(Server server, long now) {
    long recent = sent ? core.attemptTimeout() * 2 / 3 : core.attemptTimeout();
    if ((!sent || isLarge()) && server.hasWorkedSince(attemptDeadline - recent)) {
      attemptDeadline = now + core.attemptTimeout();
      return;
    }
    giveUpAttempt();
    failed(server, sent ? HttpResponses.unclear("did not respond within " + core.attemptTimeout() + " ms")
      : HttpResponses.refused("could not be reached within " + core.attemptTimeout() + " ms", 0));
  }

  private void sending() {
    if (!sent && isLarge()) {
      askForSignOfLife(current.orElseThrow());
    }
    sent = true;
    attemptDeadline = core.now() + core.attemptTimeout();
  }

  private boolean isLarge() {
    return !askingStatus && message.body().length() > LARGE;
  }

  /** Asks for the status twice in each timeout, on another connection. */
  private void askForSignOfLife(Server server) {
    timer.cancel();
    timer = core.schedule(Math.max(1, core.attemptTimeout() / 2), () -> {
      signOfLife.cancel();
      signOfLife = core.transport().send(server, ClientRequest.status(), () -> { }, reply -> {
        if (reply instanceof Answered) {
          server.worked(core.now());
        }
      });
      askForSignOfLife(server);
    });
  }

  /** The request with its headers. While no attempt can have had an effect, each names the newest applied index. */
  private ClientRequest addressed(Server server) {
    if (!uncertain && (since == NO_INDEX || !mayBeOvertaken())) {
      since = core.cluster().applied();
    }
    ClientRequest to = message.to(core.cluster().clusterId());
    if (number.isPresent()) {
      ClientSession session = session();
      session.sent(number.get(), server);
      return to.numbered(session.name(), number.get().value(), session.lowest(), since);
    }
    return message.isCommand() && !message.hasSince() ? to.since(since) : to;
  }

  private boolean mayBeOvertaken() {
    return number.isPresent() && session().mayBeOvertaken(number.get());
  }

  private boolean changing() {
    return message.isCommand() && !askingStatus;
  }

  private void attemptOver() {
    timer.cancel();
    signOfLife.cancel();
    attempt = Optional.empty();
    attemptDeadline = Long.MAX_VALUE;
    current = Optional.empty();
  }

  private void giveUpAttempt() {
    uncertain |= attempt.isPresent() && sent && changing();
    attempt.ifPresent(Transport.Attempt::cancel);
    attemptOver();
  }

  /** The cluster's id is now known: a call that waited for it sends its command. */
  void clusterKnown() {
    if (askingStatus && !over) {
      giveUpAttempt();
      attempt();
    }
  }

  /** An answer to {@code /status}. The command was not sent to this server, so no failure leaves it uncertain. */
  private void statusReceived(Server server, AttemptResult reply) {
    if (reply instanceof Answered answered) {
      core.learn(server, answered.body()).ifPresentOrElse(refusal -> failed(server, refusal), () -> {
        server.worked(core.now());
        attempt();
      });
    } else {
      failed(server, reply instanceof Failed failed ? failed.failure() instanceof RejectedException ? failed
        : HttpResponses.refused(failed.failure().getMessage(), failed.retryAfter())
        : HttpResponses.refused("does not identify itself", 0));
    }
  }

  private void ended(Server server, AttemptResult reply) {
    long now = core.now();
    core.cluster().heard(reply.applied(), now);
    switch (reply) {
      case Answered answered -> {
        server.worked(now);
        end(Future.succeededFuture(answered.body()));
      }
      case Refused refused -> {
        server.worked(now);
        end(Future.failedFuture(refused.failure()));
      }
      case Failed failed -> failed(server, failed);
    }
  }

  private void failed(Server server, Failed failed) {
    note(server, failed.failure().getMessage());
    uncertain |= !failed.notApplied() && changing();
    Reason reason = failed.failure() instanceof RejectedException rejected ? rejected.reason() : Reason.NONE;
    boolean expired = reason == Reason.KEY_EXPIRED;
    if (number.isPresent() && !uncertain) {
      session().hasNoEffect(number.get());
    }
    if (isOvertaken(failed) || (expired && number.isPresent() && session().isOvertaken(number.get()))) {
      overtaken();
      return;
    }
    if (failed.failure() instanceof RejectedException rejected) {
      latest = Optional.of(rejected);
    }
    if (failed.permanent() || expired && (uncertain || message.hasSince())) {
      String code = failed.failure() instanceof UnknownOutcomeException outcome ? outcome.code() : "";
      end(Future.failedFuture(!uncertain ? failed.failure() : new UnknownOutcomeException(code,
        "the command may have been applied, and cannot safely be sent again" + attempts())));
      return;
    }
    if (expired && mayBeOvertaken()) {
      waitFor(core.jitter(++failures));
      return;
    }
    if (expired && core.cluster().applied() > since) {
      server.worked(core.now());
      attempt();
      return;
    }
    failures++;
    tried = new HashSet<>(tried);
    tried.add(server);
    server.foreign(server.foreign() || reason == Reason.FOREIGN_CLUSTER);
    boolean redirected = core.servers().failed(server, failed, core.now()) && !server.foreign();
    core.refresh();
    if (redirected) {
      attempt();
    } else {
      waitFor(core.jitter(failures));
    }
  }

  private static boolean isOvertaken(Failed failed) {
    return failed.failure() instanceof RejectedException rejected
      && rejected.overloadCause().equals(OverloadCause.OVERTAKEN);
  }

  /** Ends the command with the cause for which it was left behind, if there is one. */
  private void overtaken() {
    String what = "cannot be retried, because a later command of this client has overtaken it";
    latest = latest.filter(before -> before.reason() == Reason.OVERLOADED)
      .or(() -> Optional.of(RejectedException.overloaded(OverloadCause.OVERTAKEN, what)));
    end(Future.failedFuture(uncertain ? unknown("may have been applied, and " + what)
      : rejected(Reason.OVERLOADED, what)));
  }

  private void note(Server server, String what) {
    errors = new LinkedHashMap<>(errors);
    errors.remove(server);
    errors.put(server, what);
    if (errors.size() > MAX_ERRORS) {
      errors.remove(errors.keySet().iterator().next());
    }
  }

  private void waitFor(long delay) {
    if (delay >= deadline - core.now()) {
      giveUp();
    } else {
      timer = core.schedule(Math.max(1, delay), this::attempt);
      // a cause such as an upgrade concerns only some commands, and may last
      if (number.isPresent() && latest.filter(why -> why.reason() == Reason.OVERLOADED && !why.isCausedByLoad())
        .isEmpty()) {
        session().holdFrom(number.get(), latest);
      }
    }
  }

  private void giveUp() {
    if (number.isPresent() && isUntried() && errors.isEmpty()) {
      latest = session().lastRejection();
    }
    end(Future.failedFuture(uncertain
      ? unknown("may have been applied, but no response arrived within " + timeout + " ms")
      : rejected(latest.map(RejectedException::reason).orElse(message.isCommand() ? Reason.NO_LEADER
        : Reason.NOT_CONFIRMED), "was not executed within " + timeout + " ms")));
  }

  /** Ends the call because the client is closed. */
  void close() {
    giveUpAttempt();
    String what = "was in progress when the client was closed";
    end(Future.failedFuture(uncertain ? unknown("may have been applied: it " + what)
      : rejected(Reason.STOPPED, what)));
  }

  private UnknownOutcomeException unknown(String what) {
    return new UnknownOutcomeException("the command " + what + attempts());
  }

  private RejectedException rejected(Reason reason, String what) {
    return new RejectedException(reason, (message.isCommand() ? "the command " : "the read ") + what + attempts(),
      latest.map(RejectedException::leaderId).orElse(""), latest.map(RejectedException::overloadCause).orElse(""));
  }

  private String attempts() {
    return errors.isEmpty() ? "" : errors.entrySet().stream().map(error -> error.getKey() + " " + error.getValue())
      .collect(Collectors.joining("; ", "; errors: ", ""));
  }

  private void end(Future<Buffer> result) {
    if (!over) {
      over = true;
      timer.cancel();
      if (number.isPresent()) {
        Throwable failure = result.cause();
        boolean rejected = failure instanceof RejectedException;
        session().over(number.get(), !rejected, failure instanceof UnknownOutcomeException
          || (rejected && !((RejectedException) failure).overloadCause().equals(OverloadCause.QUOTA)));
      }
      place.leave();
      then.accept(result);
      core.ended();
    }
  }
}
