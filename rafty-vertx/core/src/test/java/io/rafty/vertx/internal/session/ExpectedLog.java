package io.rafty.vertx.internal.session;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.internal.health.CommandOutcomeChecksum;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** A log, with the answer that each entry must get and the state that each entry must leave on every server. */
final class ExpectedLog {

  /**
   * One attempt to send a command.
   *
   * @param session empty for a plain command
   * @param number  0 if the session is an idempotency key
   */
  record Command(String machine, String text, Optional<SessionId> session, long number, long lowest, long since,
                 long timeout) {

    boolean isKeyed() {
      return session.isPresent() && number == 0;
    }

    Envelope envelope() {
      Envelope.Writer writer = new Envelope.Writer(machine);
      Buffer bytes = Buffer.buffer(text);
      return session.map(id -> isKeyed() ? writer.keyed(id, since, timeout, bytes)
        : writer.numbered(id, number, lowest, since, timeout, bytes)).orElseGet(() -> writer.plain(bytes));
    }

    private String content() {
      return isKeyed() ? machine + "/" + text : "";
    }

    private String identity() {
      return session + "/" + number + "/" + content();
    }
  }

  /** What the log has established for one state machine. */
  record Machine(long hash, int version, boolean isChecked, int lastTransaction) {
  }

  /**
   * An entry and its effect.
   *
   * @param original      the index at which the answer was produced; 0 if the session table makes up the answer
   * @param earlierCopy   the index at which the same command was applied after it was first sent; 0 if there is none
   * @param termStart     the index of the last entry without a command
   * @param outcomeSum    the checksum of all outcomes so far
   */
  record Entry(LogEntry entry, Optional<Command> command, Answer answer, int original, int earlierCopy, int termStart,
               Map<String, Machine> machines, long time, long tableHash, long outcomeSum) {
  }

  private record Outcome(Answer answer, int original) {
  }

  final Map<String, HashMachine.Kind> kinds;
  final SessionTable.Limits limits;
  final SessionModel sessions;
  /** The entries that an operator has skipped. */
  final List<Long> skipped = new ArrayList<>();
  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, Machine> machines = new TreeMap<>();
  private final Map<String, Integer> appliedAt = new HashMap<>();
  private final CommandOutcomeChecksum outcomes = new CommandOutcomeChecksum();
  private boolean hasDistinctKeys;
  private int termStart;

  ExpectedLog(Map<String, HashMachine.Kind> kinds, SessionTable.Limits limits) {
    this.kinds = kinds;
    this.limits = limits;
    sessions = new SessionModel(limits);
    kinds.keySet().forEach(name -> machines.put(name, new Machine(0, 0, false, 0)));
    add(Buffer.buffer(), Optional.empty(), new Outcome(Answer.EMPTY, 0), 0);
  }

  int lastIndex() {
    return entries.size() - 1;
  }

  /** The index 0 gives the state before the first entry. */
  Entry at(long index) {
    return entries.get((int) index);
  }

  Machine machine(String name) {
    return machines.get(name);
  }

  private int nextIndex() {
    return entries.size();
  }

  private void add(Buffer data, Optional<Command> command, Outcome outcome, int earlierCopy) {
    int index = nextIndex();
    sessions.endEntry(index);
    // the entry that stands for the empty log is never applied, but needs a valid index
    LogEntry entry = new LogEntry(Math.max(1, index), termStart + 1L,
      index == termStart ? EntryType.NO_OP : EntryType.COMMAND, data);
    entries.add(new Entry(entry, command, outcome.answer, outcome.original, earlierCopy, termStart,
      Map.copyOf(machines), sessions.time(), sessions.hash(), outcomes.save().sum()));
  }

  /** Adds the first entry of a term, which also announces the versions that all members have. */
  void addTerm(List<String> checked, boolean distinctKeys, Map<String, Integer> versions) {
    termStart = nextIndex();
    hasDistinctKeys = distinctKeys;
    machines.replaceAll((name, old) -> new Machine(old.hash, Math.max(old.version, versions.getOrDefault(name, 0)),
      checked.contains(name), old.lastTransaction));
    JsonObject data = new JsonObject().put("checked", new JsonArray(checked)).put("distinctKeys", distinctKeys)
      .put("reached", new JsonObject(new TreeMap<String, Object>(versions)));
    add(data.toBuffer(), Optional.empty(), new Outcome(Answer.EMPTY, 0), 0);
  }

  void skipNextEntry() {
    skipped.add((long) nextIndex());
  }

  private boolean isSkipped() {
    return skipped.contains((long) nextIndex());
  }

  void addMalformed() {
    add(Buffer.buffer("x"), Optional.empty(), new Outcome(Answer.of(Answer.Kind.MALFORMED), 0), 0);
  }

  void addOnlyTime(long time) {
    sessions.advance(time, true);
    add(MigratedCommand.onlyTime().stamp(time).toBuffer(), Optional.empty(), new Outcome(Answer.FORGOTTEN, 0), 0);
  }

  /** Adds a command of a migrated log, which is applied whatever the session table says. */
  void addMigrated(String text, Optional<MigratedCommand.Key> key, long time) {
    sessions.advance(time, true);
    Command command = new Command("", text, Optional.empty(), 0, 0, 0, 0);
    Answer answer = execute(command, false);
    key.ifPresent(used -> sessions.store(sessions.beginMigrated(used, "/" + text), 1, nextIndex(), answer));
    add(new MigratedCommand(key, Optional.of(Buffer.buffer(text))).envelope(time), Optional.of(command),
      new Outcome(answer, nextIndex()), 0);
  }

  void addCommand(Command command, long time) {
    sessions.advance(time, false);
    int earlierCopy = earlierCopy(command);
    add(command.envelope().stamp(time).toBuffer(), Optional.of(command),
      once(command, Optional.of(() -> execute(command, false))), earlierCopy);
  }

  /** Adds a transaction whose handler has seen the entry {@code predecessor}; empty if the handler has not run. */
  void addTransaction(Command command, long time, Optional<Integer> predecessor) {
    sessions.advance(time, false);
    Envelope envelope = command.envelope();
    Optional<Answer> answer = predecessor.map(seen -> answerIn(nextIndex(), command.text));
    Buffer content = new TransactionEntry(predecessor.orElse(0), envelope.digest(), answer,
      Buffer.buffer(command.text).getBytes()).toBuffer(command.isKeyed());
    int earlierCopy = earlierCopy(command);
    Outcome outcome;
    if (isSkipped()) {
      outcome = new Outcome(skipAnswer(), 0);
    } else if (predecessor.isPresent() && predecessor.get() != machine(command.machine).lastTransaction) {
      outcome = new Outcome(Answer.VOID, 0);
    } else {
      outcome = once(command, predecessor.map(seen -> () -> execute(command, true)));
    }
    add(envelope.replacedBy(new Envelope.Writer("tx:" + command.machine), content).stamp(time).toBuffer(),
      Optional.of(command), outcome, earlierCopy);
  }

  private int earlierCopy(Command command) {
    int index = appliedAt.getOrDefault(command.identity(), 0);
    return index > command.since ? index : 0;
  }

  /** Decides on a command. Without {@code execution}, a command that is new has no effect. */
  private Outcome once(Command command, Optional<Supplier<Answer>> execution) {
    int index = nextIndex();
    if (command.session.isEmpty()) {
      return execution.map(run -> new Outcome(run.get(), index)).orElse(new Outcome(Answer.VOID, 0));
    }
    long number = Math.max(1, command.number);
    long lowest = Math.max(1, command.lowest);
    Optional<SessionModel.Client> known = sessions.use(command.session.get(), lowest);
    boolean isTooOld = command.since < known.map(client -> client.floor).orElse(sessions.forgotten());
    if (known.isPresent() && number < known.get().lowest) {
      return new Outcome(Answer.FORGOTTEN, 0);
    }
    Optional<SessionModel.Stored> stored = known.map(client -> client.answers.get(number));
    if (stored.isPresent() && known.get().content.equals(command.content())) {
      return new Outcome(stored.get().answer(), stored.get().index());
    } else if (isTooOld) {
      return new Outcome(Answer.expired(index), 0);
    } else if (stored.isPresent()) {
      known.get().lastApplied = index;
      return new Outcome(Answer.of(Answer.Kind.REUSED), 0);
    } else if (execution.isEmpty()) {
      return new Outcome(Answer.VOID, 0);
    }
    assertTrue(earlierCopy(command) == 0, () -> "the rules apply " + command + " twice");
    appliedAt.put(command.identity(), index);
    Answer answer = execution.get().get();
    sessions.store(known.orElseGet(() -> sessions.begin(command.session.get(), command.content(), command.timeout,
      lowest)), number, index, answer);
    return new Outcome(answer, index);
  }

  private Answer execute(Command command, boolean isTransaction) {
    if (isSkipped()) {
      return skipAnswer();
    }
    int index = nextIndex();
    Machine old = machine(command.machine);
    long hash = old.hash;
    Answer answer;
    if (isTransaction) {
      hash = HashMachine.next(hash, hasDistinctKeys ? 1 : 0, sessions.time(), old.version, command.text);
      answer = answerIn(index, command.text);
    } else if (command.text.equals(HashMachine.GARBAGE)) {
      answer = unreadableAnswer();
    } else {
      if (HashMachine.resultSize(command.text) >= 0) {
        hash = HashMachine.next(hash, index, sessions.time(), old.version, command.text);
      }
      answer = answerIn(hash, command.text);
    }
    machines.put(command.machine,
      new Machine(hash, old.version, old.isChecked, isTransaction ? index : old.lastTransaction));
    if (answer.kind() == Answer.Kind.RESULT) {
      outcomes.result(index, answer.bytes());
    } else {
      outcomes.recordRefusal(index);
    }
    return answer;
  }

  private static Answer answerIn(long hash, String command) {
    return HashMachine.resultSize(command) < 0 ? Answer.failed(HashMachine.refusal(hash))
      : Answer.given(HashMachine.result(hash, command)).result();
  }

  private Answer skipAnswer() {
    return Answer.failed(new CommandFailedException("the state machine has failed at this command, entry "
      + nextIndex() + ", and an operator has skipped it"));
  }

  static Answer unreadableAnswer() {
    return Answer.failed(new CommandFailedException("the command cannot be read: it decodes to null"));
  }
}
