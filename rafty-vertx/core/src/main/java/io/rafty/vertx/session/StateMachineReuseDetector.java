package io.rafty.vertx.session;

import io.rafty.vertx.StateMachine;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Tracks the state machine instances that nodes in this process have used. It holds only weak references. */
public final class StateMachineReuseDetector {

  /** How an instance was used before. */
  public enum Use {
    /** No node has used the instance. */
    NONE,
    /** A node that has since stopped has used the instance. */
    EARLIER,
    /** A running node is using the instance. */
    NOW
  }

  private static final ConcurrentMap<Key, AtomicInteger> USERS = new ConcurrentHashMap<>();
  private static final ReferenceQueue<StateMachine> GONE = new ReferenceQueue<>();

  private StateMachineReuseDetector() {
  }

  /** Records that a node begins to use an instance, and returns how the instance was used before. */
  public static Use begin(StateMachine machine) {
    for (Reference<? extends StateMachine> gone = GONE.poll(); gone != null; gone = GONE.poll()) {
      USERS.remove((Key) gone);
    }
    AtomicInteger users = USERS.putIfAbsent(new Key(machine), new AtomicInteger(1));
    if (users == null) {
      return Use.NONE;
    }
    return users.getAndIncrement() > 0 ? Use.NOW : Use.EARLIER;
  }

  /** Records that a node no longer uses an instance. */
  public static void end(StateMachine machine) {
    AtomicInteger users = USERS.get(new Key(machine));
    if (users != null) {
      users.decrementAndGet();
    }
  }

  /** Compares by identity, since two equal state machines are still different instances. */
  private static final class Key extends WeakReference<StateMachine> {

    private final int hash;

    private Key(StateMachine machine) {
      super(machine, GONE);
      hash = System.identityHashCode(machine);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      StateMachine machine = get();
      return this == other || (machine != null && other instanceof Key key && key.refersTo(machine));
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
