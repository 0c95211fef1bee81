package io.rafty.vertx.shared.access;

import io.rafty.vertx.shared.format.Command;
import io.rafty.vertx.shared.format.Query;
import io.rafty.vertx.shared.format.SharedReply;
import java.util.Optional;

/**
 * Sends an empty command when a lease or map entry is due to expire and no other command comes: things expire by the
 * cluster's time, which advances only with a command. Normally the leader's ticker does this. The ticker of a follower
 * waits longer, and does it only if the leader's does not, because no {@code RaftSharedData} runs there for example.
 */
public final class Ticker {

  /** The ticker of a follower checks this many times less often, and waits this many intervals longer. */
  private static final int PATIENCE = 5;

  private final StateAccess access;
  private final long millis;
  private long time = -1;
  /** When this server last saw an earlier cluster time. At worst, this makes the tick come too early. */
  private long since;
  private long looked;
  private int turn;
  private boolean ticking;

  public Ticker(StateAccess access, long millis) {
    this.access = access;
    this.millis = millis;
  }

  public void begin() {
    looked = access.env().now();
    access.measure();
    next();
  }

  private void next() {
    access.later(millis, () -> {
      turn++;
      if (access.node().state().running() && (turn % PATIENCE == 0 || leads())) {
        long asked = access.env().now();
        access.local(new Query.Clock()).onSuccess(clock -> check(clock, asked));
      }
      next();
    });
  }

  private boolean leads() {
    return access.node().state().isLeader();
  }

  private void check(SharedReply clock, long now) {
    if (clock.number() != time) {
      time = clock.number();
      since = looked;
      access.measure();
    }
    looked = now;
    Optional<Long> due = clock.value().map(bytes -> bytes.getLong(0));
    long patience = leads() ? 0 : PATIENCE * millis;
    if (!ticking && due.isPresent() && time + (now - since) >= due.get() + patience) {
      ticking = true;
      access.command(new Command.Tick()).onComplete(done -> ticking = false);
    }
  }
}
