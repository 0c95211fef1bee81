package io.rafty.vertx.internal.session;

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
 * Keeps undecodable commands out of the log. The first entry of each term lists the state machines whose commands its
 * leader validates. From that entry, every server knows whether a command that it cannot decode is garbage, or comes
 * from a newer version. Later entries of the same type record the versions that all members have reached, and the
 * upgrade records of the state machines, such as their schemas.
 */
public final class CommandVersionCheck {

  static final String CHECKED = "checked";
  static final String TRANSACTIONAL = "transactional";
  private static final String DISTINCT_KEYS = "distinctKeys";
  /** Marks the entries of a leader whose release records each change of the code in an upgrade record. */
  private static final String RECORDS_FACTS = "recordsFacts";
  private static final String REACHED = "reached";
  private static final String RECORDS = "schemas";

  private final Machines machines;
  private final Supplier<SessionTable> sessions;
  /** The state machines that provide a command codec. */
  private final List<String> checked;
  private final EnvelopeHead head = new EnvelopeHead();
  private final KeyScopes keyScopes;
  private long openedTerm;
  private long openedIndex;

  CommandVersionCheck(Machines machines, Supplier<SessionTable> sessions) {
    this.machines = machines;
    this.sessions = sessions;
    this.checked = machines.names().stream().filter(name -> machines.get(name).checks()).toList();
    this.keyScopes = new KeyScopes(sessions, machines.isStateless());
  }

  public KeyScopes keyScopes() {
    return keyScopes;
  }

  /** The data for the first entry of each term that this server leads. */
  public Buffer firstEntryData() {
    JsonObject names = new JsonObject().put(CHECKED, new JsonArray(checked));
    if (!machines.transactional().isEmpty()) {
      names.put(TRANSACTIONAL, new JsonArray(List.copyOf(machines.transactional().keySet()))).put(DISTINCT_KEYS, true)
        .put(RECORDS_FACTS, true);
    }
    return checked.isEmpty() ? Buffer.buffer() : names.toBuffer();
  }

  /**
   * Returns the data for an entry that records an upgrade: the versions that all members have reached, and the upgrade
   * records, both keyed by state machine name.
   */
  public Buffer upgradeData(JsonObject versions, JsonObject records) {
    JsonObject data = read(firstEntryData());
    if (!versions.isEmpty()) {
      data.put(REACHED, versions);
    }
    return (records.isEmpty() ? data : data.put(RECORDS, records)).toBuffer();
  }

  /** Called when the first entry of a term, or any other entry without a command, is applied. */
  public void onEntryWithoutCommand(LogEntry first) {
    openedTerm = first.term();
    openedIndex = first.index();
    JsonObject entryData = read(FormatSwitch.noteIn(first).orElseThrow());
    keyScopes.onEntryWithoutCommand(first.index(), entryData);
    JsonArray byLeader = entryData.getValue(CHECKED) instanceof JsonArray names ? names : new JsonArray();
    machines.names().forEach(name -> machines.get(name).checked(byLeader.contains(name)));
    boolean distinctKeys = Boolean.TRUE.equals(entryData.getValue(DISTINCT_KEYS));
    machines.transactional().keySet().forEach(name -> machines.get(name).distinctKeys(distinctKeys));
    if (!entryData.containsKey(RECORDS_FACTS) && entryData.getValue(TRANSACTIONAL) instanceof JsonArray services) {
      JsonObject unknown = new JsonObject();
      services.forEach(name -> unknown.put(String.valueOf(name), new JsonObject()));
      machines.applyUpgradeRecords(unknown);
    }
    if (entryData.getValue(RECORDS) instanceof JsonObject records) {
      machines.applyUpgradeRecords(records);
    }
    if (entryData.getValue(REACHED) instanceof JsonObject versions) {
      machines.reach(versions);
    }
  }

  static JsonObject read(Buffer data) {
    try {
      return data.length() > 0 && data.toJsonValue() instanceof JsonObject json ? json : new JsonObject();
    } catch (DecodeException e) {
      return new JsonObject();
    }
  }

  /** Whether all entries before that term are applied. */
  public boolean hasOpened(long term) {
    return openedTerm == term;
  }

  /** Returns the failure response for an envelope whose command cannot be decoded; empty if it can be logged. */
  public Optional<Answer> refusal(Envelope envelope) {
    Optional<CommandFailedException> why = checked.isEmpty() || !machines.has(envelope.machine()) ? Optional.empty()
      : machines.get(envelope.machine()).check(envelope.command());
    return why.isEmpty() ? Optional.empty()
      : Optional.of(earlierAnswer(envelope).orElse(Answer.failed(why.get())));
  }

  /** Returns the stored response if a leader with a newer version has already applied the command. Read-only. */
  private Optional<Answer> earlierAnswer(Envelope envelope) {
    Buffer data = envelope.toBuffer();
    if (head.of(data).kind() == Envelope.PLAIN || (head.kind() == Envelope.NUMBERED && head.since() >= openedIndex)) {
      return Optional.empty();
    }
    long digest = head.kind() == Envelope.KEYED ? head.digest(data) : 0;
    Optional<Session> known = sessions.get().peek(head.session());
    boolean forgotten = head.since() < known.map(Session::floor).orElse(sessions.get().forgotten())
      || sessions.get().hasDigestOf(envelope);
    return known.filter(session -> session.digest() == digest).flatMap(session -> session.answer(head.number()))
      .or(() -> forgotten ? Optional.of(Answer.FORGOTTEN) : Optional.empty());
  }
}
