package io.rafty.vertx.session;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Keeps commands that cannot be decoded out of the log. The first entry of a term names the state machines for which
 * its leader does so. From that entry, every server knows whether a command that it cannot decode is garbage, or comes
 * from a newer version. A later entry of the same kind names the versions that all members have reached.
 */
public final class CommandCheck {

  static final String CHECKED = "checked";
  static final String TRANSACTIONAL = "transactional";
  private static final String REACHED = "reached";

  private final Machines machines;
  private final Supplier<SessionTable> sessions;
  /** The state machines that name a codec. */
  private final List<String> checked;
  private final EnvelopeHead head = new EnvelopeHead();
  private long openedTerm;
  private long openedIndex;

  CommandCheck(Machines machines, Supplier<SessionTable> sessions) {
    this.machines = machines;
    this.sessions = sessions;
    this.checked = machines.names().stream().filter(name -> machines.get(name).checks()).toList();
  }

  /** The data for the first entry of each term that this server leads. */
  public Buffer firstEntryData() {
    JsonObject names = new JsonObject().put(CHECKED, new JsonArray(checked));
    if (!machines.transactional().isEmpty()) {
      names.put(TRANSACTIONAL, new JsonArray(List.copyOf(machines.transactional().keySet())));
    }
    return checked.isEmpty() ? Buffer.buffer() : names.toBuffer();
  }

  /** The data for an entry which says that all members have these versions, by name. Older releases ignore that. */
  public Buffer versionsReachedData(JsonObject versions) {
    return read(firstEntryData()).put(REACHED, versions).toBuffer();
  }

  /** The first entry of a term is being applied, or another one without a command. */
  public void onEntryWithoutCommand(LogEntry first) {
    openedTerm = first.term();
    openedIndex = first.index();
    JsonObject said = read(first.data());
    JsonArray byLeader = said.getValue(CHECKED) instanceof JsonArray names ? names : new JsonArray();
    machines.names().forEach(name -> machines.get(name).checked(byLeader.contains(name)));
    if (said.getValue(REACHED) instanceof JsonObject versions) {
      machines.reach(versions);
    }
  }

  static JsonObject read(Buffer opening) {
    try {
      return opening.length() > 0 && opening.toJsonValue() instanceof JsonObject json ? json : new JsonObject();
    } catch (DecodeException e) {
      return new JsonObject();
    }
  }

  /** Whether all entries before that term are applied. */
  public boolean hasOpened(long term) {
    return openedTerm == term;
  }

  /** The answer that keeps an envelope out of the log, because its command cannot be decoded; empty if it can. */
  public Optional<Answer> refusal(Envelope envelope) {
    Optional<CommandFailedException> why = checked.isEmpty() || !machines.has(envelope.machine()) ? Optional.empty()
      : machines.get(envelope.machine()).check(envelope.command());
    return why.isEmpty() ? Optional.empty()
      : Optional.of(earlierAnswer(envelope.toBuffer()).orElse(Answer.failed(why.get())));
  }

  /** The answer to a command that a leader with a newer version may have applied already. Changes no session. */
  private Optional<Answer> earlierAnswer(Buffer data) {
    if (head.of(data).kind() == Envelope.PLAIN || (head.kind() == Envelope.NUMBERED && head.since() >= openedIndex)) {
      return Optional.empty();
    }
    long digest = head.kind() == Envelope.KEYED ? head.digest(data) : 0;
    Optional<Session> known = sessions.get().peek(head.session());
    boolean forgotten = head.since() < known.map(Session::floor).orElse(sessions.get().forgotten());
    return known.filter(session -> session.digest() == digest).flatMap(session -> session.answer(head.number()))
      .or(() -> forgotten ? Optional.of(Answer.FORGOTTEN) : Optional.empty());
  }
}
