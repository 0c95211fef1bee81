package io.rafty.vertx.internal.session;

import io.rafty.vertx.StateMachine;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Stream;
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

  private static final ConcurrentMap<Key, Use> USES = new ConcurrentHashMap<>();
  private static final ReferenceQueue<StateMachine> GONE = new ReferenceQueue<>();

  private StateMachineReuseDetector() {
  }

  /**
   * Records that a node begins to use an instance, and returns how the instance was used before. An instance without
   * fields, such as a constant lambda, may always be shared.
   */
  public static Use begin(StateMachine machine) {
    for (Reference<? extends StateMachine> gone = GONE.poll(); gone != null; gone = GONE.poll()) {
      USES.remove((Key) gone);
    }
    return hasFields(machine.getClass()) ? Objects.requireNonNullElse(USES.put(new Key(machine), Use.NOW), Use.NONE)
      : Use.NONE;
  }

  private static boolean hasFields(@Nullable Class<?> type) {
    return type != null && (hasFields(type.getSuperclass())
      || Stream.of(type.getDeclaredFields()).anyMatch(field -> !Modifier.isStatic(field.getModifiers())));
  }

  /** Records that a node no longer uses an instance, and what the next node must assume. */
  public static void end(StateMachine machine, Use use) {
    USES.replace(new Key(machine), use);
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
