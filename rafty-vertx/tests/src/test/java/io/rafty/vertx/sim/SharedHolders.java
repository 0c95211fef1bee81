package io.rafty.vertx.sim;

import io.rafty.vertx.shared.Election;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.SharedDataException;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Clients that hold locks, permits and leadership, and the resources that they access with their tokens. */
final class SharedHolders {

  private static final int PERMITS = 2;
  private static final String ELECTION = "election";
  private static final Pattern HELD_BY = Pattern.compile("held by '(.+)' with token ([1-9]\\d*)");

  /** A lock, permit or leadership that a client was granted, and may believe that it still holds. */
  private static final class Holding {

    private final SharedProcess process;
    private final FencedLock lock;
    private final long token;
    private final Future<Void> lost;
    private boolean released;

    private Holding(SharedProcess process, FencedLock lock) {
      this.process = process;
      this.lock = lock;
      this.token = lock.token();
      this.lost = lock.lost();
    }

    private boolean held() {
      return lock.isHeld();
    }

    /** True if the client still uses it, because it was not notified of the loss. */
    private boolean isUsed() {
      return !released && !lost.isComplete() && process.canRun();
    }

    private Future<Void> release() {
      released = true;
      return lock.unlock();
    }
  }

  private final SimCluster cluster;
  private final Map<String, List<Holding>> granted = new TreeMap<>();
  /** The largest token that each resource has seen. */
  private final Map<String, Long> largestTokens = new TreeMap<>();
  private final Map<Long, String> holderOfToken = new TreeMap<>();
  private final Map<Long, String> serverOfToken = new TreeMap<>();

  SharedHolders(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** True if no client holds anything. */
  boolean idle() {
    return granted.values().stream().flatMap(List::stream).noneMatch(Holding::held);
  }

  void begin(SharedProcess process) {
    Client client = new Client(process);
    for (int i = 0; i < 2; i++) {
      process.loop(client::lock);
      process.loop(client::acquirePermit);
    }
    process.loop(client::campaignForLeadership);
  }

  private final class Client {

    private final SharedProcess process;

    private Client(SharedProcess process) {
      this.process = process;
    }

    private void lock() {
      String lock = "lock " + process.draw(2);
      acquire(lock, 1, () -> process.shared().lock(lock, 1 + process.draw(6_000)), this::lock);
    }

    private void acquirePermit() {
      acquire("semaphore", PERMITS, () -> process.shared().semaphore("semaphore", PERMITS)
        .acquire(1 + process.draw(6_000)), this::acquirePermit);
    }

    private void acquire(String what, int permits, Supplier<Future<FencedLock>> asked, Runnable next) {
      asked.get().map(lock -> new Holding(process, lock)).onSuccess(held -> {
        addGrant(what, held, permits);
        use(what, permits, held, next);
        checkServer(held.token, process.server().id());
      }).onFailure(failure -> {
        checkFailure(failure);
        process.loop(next);
      });
    }

    private void campaignForLeadership() {
      process.shared().election(ELECTION).campaign(process.name()).leadership().map(won -> new Holding(process, won))
        .onSuccess(won -> {
          largestTokens.merge("leader", won.token, Math::max);
          addGrant(ELECTION, won, 1);
          use(ELECTION, 1, won, this::campaignForLeadership);
        });
    }

    private void checkFailure(Throwable failure) {
      if (failure instanceof SharedDataException expected) {
        process.count("not granted: " + expected.reason());
        if (expected.reason() == SharedDataException.Reason.TIMEOUT) {
          checkHolder(expected.getMessage());
        }
      } else {
        process.violated("typed failures", String.valueOf(failure));
      }
    }

    private void checkHolder(String message) {
      Matcher named = HELD_BY.matcher(message);
      if (named.find()) {
        checkServer(Long.parseLong(named.group(2)), named.group(1));
      } else {
        process.violated("reasons", "no holder is named: " + message);
      }
    }

    /** A failure may name a holder before that one learns of its grant, or after. */
    private void checkServer(long token, String server) {
      String first = serverOfToken.computeIfAbsent(token, unknown -> server);
      if (!first.equals(server)) {
        process.violated("reasons", "token " + token + " is said to be at " + first + " and at " + server);
      }
    }

    private void addGrant(String what, Holding holding, int permits) {
      process.count("granted: " + what.split(" ")[0]);
      granted.computeIfAbsent(what, key -> new ArrayList<>()).add(holding);
      holding.lost.onSuccess(lost -> process.count("lost: " + what.split(" ")[0]));
      check(what, permits);
    }

    /**
     * At most {@code permits} clients may believe that they hold it, and as many may still use it without having been
     * notified of the loss. Clients of the current process do not count as users once they have lost it: they are
     * notified within the same pass of the event loop.
     */
    private void check(String what, int permits) {
      List<Holding> all = granted.get(what);
      all.removeIf(holding -> !holding.held() && !holding.isUsed());
      List<Long> held = all.stream().filter(Holding::held).map(holding -> holding.token).toList();
      if (held.size() > permits) {
        process.violated("one holder", what + " is held with tokens " + held);
      }
      List<Long> working = all.stream().filter(holding -> holding.isUsed() && (holding.held()
        || holding.process != process)).map(holding -> holding.token).toList();
      if (working.size() > permits) {
        process.violated("lost signal", what + " is used with tokens " + working + ", and nobody was notified");
      }
    }

    private void use(String what, int permits, Holding holding, Runnable next) {
      check(what, permits);
      if (permits == 1) {
        accessResource(what, holding.token, holding.held());
      }
      if (what.equals(ELECTION)) {
        checkLeader(holding);
      }
      if (process.draw(4) == 0 || process.isStopping()) {
        holding.release().onComplete(done -> process.loop(next));
      } else {
        boolean[] over = {false};
        holding.lost.onSuccess(lost -> {
          if (!over[0]) {
            over[0] = true;
            process.loop(next);
          }
        });
        process.afterUpTo(800, () -> {
          if (!over[0]) {
            over[0] = true;
            use(what, permits, holding, next);
          }
        });
      }
    }

    /** A client that leads during the whole query must be the result; and no earlier leader may be returned. */
    private void checkLeader(Holding leading) {
      long newest = largestTokens.getOrDefault("leader", 0L);
      boolean led = leading.held();
      process.shared().election(ELECTION).leader().onSuccess(leader -> {
        process.count("leaders asked for");
        long token = leader.map(Election.Leader::token).orElse(Long.MAX_VALUE);
        if (token < newest) {
          process.violated("linearizability", "token " + token + " leads, after " + newest + " has led");
        }
        leader.ifPresent(found -> largestTokens.merge("leader", found.token(), Math::max));
        if (led && leading.held() && !leader.equals(Optional.of(new Election.Leader(process.name(), leading.token)))) {
          process.violated("linearizability", leading.token + " leads, but the result is " + leader);
        }
      });
    }

    /** Accesses the resource now, if the client believes that it holds the lock, and again with a delayed message. */
    private void accessResource(String what, long token, boolean held) {
      String holder = what + process.name();
      String before = holderOfToken.putIfAbsent(token, holder);
      if (before != null && !before.equals(holder)) {
        process.violated("fencing", "token " + token + " was given to " + before + " and to " + holder);
      }
      if (held) {
        long newest = largestTokens.getOrDefault(what, 0L);
        if (token < newest) {
          process.violated("fencing", what + " is used by " + process.name() + " with token " + token + " after "
            + newest);
        }
        largestTokens.put(what, token);
      }
      cluster.world().after(process.draw(4_000_000), () -> {
        if (token < largestTokens.getOrDefault(what, 0L)) {
          cluster.coverage().count("late writes refused");
        } else {
          largestTokens.put(what, token);
        }
      });
    }
  }
}
