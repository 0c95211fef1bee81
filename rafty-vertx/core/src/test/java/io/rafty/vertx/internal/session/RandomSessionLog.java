package io.rafty.vertx.internal.session;

import io.rafty.vertx.internal.session.ExpectedLog.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Draws state machines, limits, and a log in which clients repeat their commands, early and late. */
final class RandomSessionLog {

  static final int NEWEST_VERSION = 3;

  private final SplittableRandom random;
  private final ExpectedLog log;
  private final List<String> names;
  private final List<Command> sent = new ArrayList<>();
  /** For each numbered session, the lowest number whose answer its client may still request. */
  private final long[] lowest;
  private final int window;
  private final int keys;
  private final int percentOfKeys;
  private final int shortTimeout;
  private final int entriesPerPause;
  private final int entriesPerLargeResult;
  private final int entriesPerMachine;
  private String machine = "";
  private int client;
  private long time;

  private RandomSessionLog(SplittableRandom random) {
    this.random = random;
    Map<String, HashMachine.Kind> kinds = new TreeMap<>();
    for (String name : List.of("", "a", "ab", "b").subList(0, 1 + random.nextInt(4))) {
      kinds.put(name, HashMachine.Kind.values()[random.nextInt(HashMachine.Kind.values().length)]);
    }
    names = List.copyOf(kinds.keySet());
    // only a crowd has more expired sessions than one entry removes
    boolean isCrowd = oneIn(5);
    window = anyOf(2, 6, 60);
    int sessions = isCrowd ? anyOf(130, 1000) : anyOf(3, 10, 30, 1000);
    // like the standard limits, these leave room for a full window, and for all answers once they are forgotten
    long numbers = sessions + (long) window * anyOf(1, 2, 100);
    log = new ExpectedLog(kinds, new SessionTable.Limits(sessions, numbers, numbers + anyOf(100, 6000, 90_000)));
    lowest = new long[anyOf(1, 4, 12)];
    Arrays.fill(lowest, 1);
    keys = isCrowd ? 2000 : anyOf(3, 30);
    percentOfKeys = isCrowd ? 85 : anyOf(10, 40);
    shortTimeout = isCrowd ? 1500 : anyOf(30, 300);
    entriesPerPause = isCrowd ? 250 : anyOf(30, 300);
    entriesPerLargeResult = anyOf(2, 8, 50);
    entriesPerMachine = anyOf(1, 5, 30);
  }

  static ExpectedLog draw(SplittableRandom random, int length) {
    RandomSessionLog generator = new RandomSessionLog(random);
    if (generator.log.kinds.get("") != HashMachine.Kind.TRANSACTIONS && generator.oneIn(4)) {
      generator.addMigratedCommands();
    }
    while (generator.log.lastIndex() < length) {
      generator.addEntry();
    }
    return generator.log;
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  private int anyOf(int... values) {
    return values[random.nextInt(values.length)];
  }

  private SessionId anyKey() {
    return new SessionId(1, 1000 + random.nextInt(keys));
  }

  private void addMigratedCommands() {
    for (int i = random.nextInt(40); i > 0; i--) {
      time += random.nextInt(5);
      String text = text();
      Optional<MigratedCommand.Key> key = oneIn(3) ? Optional.empty()
        : Optional.of(new MigratedCommand.Key(anyKey(), time + shortTimeout));
      key.ifPresent(used -> sent.add(new Command("", text, Optional.of(used.id()), 0, 0, 0, shortTimeout)));
      log.addMigrated(text, key, time);
    }
  }

  private void addEntry() {
    boolean isAfterPause = oneIn(entriesPerPause);
    time += isAfterPause ? 2L * shortTimeout : random.nextInt(4);
    // a new leader may stamp an earlier time
    long stamp = Math.max(0, time - random.nextInt(4));
    if (oneIn(50)) {
      addTerm();
    } else if (oneIn(isAfterPause ? 3 : 100)) {
      log.addOnlyTime(stamp);
    } else if (oneIn(200)) {
      log.addMalformed();
    } else {
      add(sent.isEmpty() || !oneIn(3) ? newCommand() : repetition(), stamp);
    }
  }

  private void addTerm() {
    Map<String, Integer> versions = new TreeMap<>();
    names.stream().filter(name -> oneIn(4)).forEach(name -> versions.put(name, 1 + random.nextInt(NEWEST_VERSION)));
    log.addTerm(names.stream().filter(name -> oneIn(2)).toList(), oneIn(2), versions);
  }

  private void add(Command command, long stamp) {
    if (oneIn(30)) {
      log.skipNextEntry();
    }
    ExpectedLog.Machine target = log.machine(command.machine());
    if (log.kinds.get(command.machine()) == HashMachine.Kind.TRANSACTIONS) {
      // the handler may have missed a transaction, or seen one that has had no effect
      int recent = Math.max(0, log.lastIndex() - random.nextInt(10));
      int wrong = oneIn(2) ? recent : log.at(recent).machines().get(command.machine()).lastTransaction();
      int seen = oneIn(5) ? wrong : target.lastTransaction();
      log.addTransaction(command, stamp, oneIn(5) ? Optional.empty() : Optional.of(seen));
    } else if (target.isChecked() && command.text().equals(HashMachine.GARBAGE)) {
      // this leader keeps garbage out of the log
      log.addMalformed();
    } else {
      log.addCommand(command, stamp);
    }
  }

  private String text() {
    int size = oneIn(entriesPerLargeResult) ? random.nextInt(1000, 4000) : anyOf(-1, 0, 8, 8, 40);
    return size + " " + random.nextInt(1000);
  }

  private Command newCommand() {
    machine = oneIn(entriesPerMachine) ? names.get(random.nextInt(names.size())) : machine;
    String text = log.kinds.get(machine) != HashMachine.Kind.TRANSACTIONS && oneIn(30) ? HashMachine.GARBAGE : text();
    long since = Math.max(0, log.lastIndex() - (oneIn(8) ? random.nextInt(100) : 0));
    long timeout = oneIn(keys > 100 ? 500 : 3) ? 100_000 : shortTimeout;
    Command command;
    if (oneIn(15)) {
      command = new Command(machine, text, Optional.empty(), 0, 0, 0, 0);
    } else if (random.nextInt(100) < percentOfKeys) {
      command = new Command(machine, text, Optional.of(anyKey()), 0, 0, since, timeout);
    } else {
      client = oneIn(2) ? random.nextInt(lowest.length) : client;
      lowest[client] += oneIn(12) ? random.nextInt(2 * window) : random.nextInt(2);
      // sessions differ in either half of their id
      command = new Command(machine, text, Optional.of(new SessionId(client % 2, client / 2)),
        lowest[client] + random.nextInt(oneIn(3) ? window : 2), lowest[client], since, timeout);
    }
    sent.add(command);
    return command;
  }

  /** The same bytes again, or a key that another server sends later, perhaps to another state machine. */
  private Command repetition() {
    Command first = sent.get(sent.size() - 1 - random.nextInt(Math.min(sent.size(), anyOf(2, 20, 300))));
    if (!first.isKeyed() || !oneIn(3)) {
      return first;
    }
    String target = oneIn(3) && !first.text().equals(HashMachine.GARBAGE) ? machine : first.machine();
    return new Command(target, oneIn(3) ? text() : first.text(), first.session(), 0, 0, log.lastIndex(),
      first.timeout());
  }
}
