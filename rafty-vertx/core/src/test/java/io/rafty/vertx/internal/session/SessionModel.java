package io.rafty.vertx.internal.session;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rules of the session table, on plain collections. The model has no batches, snapshots or restarts, and never
 * forgets a result because of its size: it only notes from which entry on a server may have forgotten it.
 */
final class SessionModel {

  /** The most sessions that one entry removes. All servers must agree on it, whatever their release. */
  private static final int EXPIRED_AT_ONCE = 100;

  /** The answer that a command got when it was applied as entry {@code index}. */
  record Stored(int index, Answer answer) {
  }

  /** One session. */
  static final class Client {

    final TreeMap<Long, Stored> answers = new TreeMap<>();
    /** The command of a key; empty for a session with numbered commands. */
    final String content;
    final long floor;
    private final SessionId id;
    private final long timeout;
    long lowest;
    long lastApplied;
    private long lastUsed;

    private Client(SessionId id, String content, long timeout, long floor) {
      this.id = id;
      this.content = content;
      this.timeout = timeout;
      this.floor = floor;
    }

    private long span() {
      return answers.isEmpty() ? 0 : answers.lastKey() + 1 - lowest;
    }
  }

  private final SessionTable.Limits limits;
  /** Least recently used first. */
  private final List<Client> clients = new ArrayList<>();
  /** By the index of a command, the first entry at which a server may forget its result. */
  private final Map<Integer, Integer> dispensableAt = new HashMap<>();
  private long time;
  private long forgotten;

  SessionModel(SessionTable.Limits limits) {
    this.limits = limits;
  }

  long time() {
    return time;
  }

  long forgotten() {
    return forgotten;
  }

  void advance(long entryTime, boolean removesAllExpired) {
    if (entryTime > time) {
      time = entryTime;
      int most = removesAllExpired ? Integer.MAX_VALUE : EXPIRED_AT_ONCE;
      for (int i = 0; i < most && !clients.isEmpty() && hasExpired(clients.get(0)); i++) {
        drop(clients.get(0));
      }
    }
  }

  private boolean hasExpired(Client client) {
    return time > client.lastUsed + client.timeout;
  }

  private void drop(Client client) {
    clients.remove(client);
    forgotten = Math.max(forgotten, client.lastApplied);
  }

  private Optional<Client> find(SessionId id) {
    return clients.stream().filter(client -> client.id.equals(id)).findAny();
  }

  /** Renews a session, and removes its answers below {@code lowest}. Empty if it is unknown or has expired. */
  Optional<Client> use(SessionId id, long lowest) {
    find(id).filter(this::hasExpired).ifPresent(this::drop);
    Optional<Client> known = find(id);
    known.ifPresent(client -> {
      clients.remove(client);
      clients.add(client);
      client.lastUsed = time;
      client.lowest = Math.max(client.lowest, lowest);
      client.answers.headMap(client.lowest).clear();
    });
    return known;
  }

  Client begin(SessionId id, String content, long timeout, long lowest) {
    Client client = new Client(id, content, timeout, forgotten);
    client.lastUsed = time;
    client.lowest = lowest;
    return add(client);
  }

  /** A migrated key replaces a session with the same id, and expires at a fixed time. */
  Client beginMigrated(MigratedCommand.Key key, String content) {
    find(key.id()).ifPresent(this::drop);
    Client client = new Client(key.id(), content, key.expires(), 0);
    client.lowest = 1;
    return add(client);
  }

  private Client add(Client client) {
    clients.add(client);
    if (clients.size() > limits.sessions()) {
      drop(clients.get(0));
    }
    return client;
  }

  void store(Client client, long number, int index, Answer answer) {
    client.answers.put(number, new Stored(index, answer));
    client.lastApplied = index;
    while (clients.stream().mapToLong(Client::span).sum() > limits.numbers()) {
      drop(clients.stream().filter(other -> other != client && other.span() > 1).findFirst().orElseThrow());
    }
  }

  /** Notes the results that do not fit next to those of more recently used sessions. A forgotten one has one byte. */
  void endEntry(int index) {
    long bytes = clients.stream().mapToLong(client -> client.answers.size()).sum();
    for (int i = clients.size() - 1; i >= 0; i--) {
      Iterable<Stored> answers = clients.get(i).answers.values();
      for (Stored stored : answers) {
        bytes += stored.answer().length() - 1;
      }
      if (bytes > limits.answerBytes()) {
        answers.forEach(stored -> dispensableAt.putIfAbsent(stored.index(), index));
      }
    }
  }

  /** True if a server that has reached the entry {@code reached} may have forgotten the result of that command. */
  boolean isDispensable(int command, int reached) {
    return dispensableAt.getOrDefault(command, Integer.MAX_VALUE) <= reached;
  }

  /** A hash of everything in the table that must be the same on all servers. */
  long hash() {
    long hash = forgotten;
    for (Client client : clients) {
      hash = mix(hash, client.id.low(), client.timeout, client.floor, client.lastUsed, client.lastApplied,
        client.lowest);
      for (long number : client.answers.keySet()) {
        hash = mix(hash, number);
      }
    }
    return hash;
  }

  /** The same hash of a table that was read from a snapshot. */
  static long hash(SessionTable table) {
    long hash = table.forgotten();
    for (Session session : table.frozen()) {
      hash = mix(hash, session.id().low(), session.timeout(), session.floor(), session.lastUsed(),
        session.lastApplied(), session.lowest());
      for (long number = session.lowest(); number < session.end(); number++) {
        hash = session.answer(number).isPresent() ? mix(hash, number) : hash;
      }
    }
    return hash;
  }

  static long mix(long hash, long... values) {
    long mixed = hash;
    for (long value : values) {
      mixed = Long.rotateLeft(mixed + value + 1, 23) * 0x9E3779B97F4A7C15L;
    }
    return mixed;
  }
}
