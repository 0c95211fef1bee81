package io.rafty.vertx.outline;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.function.LongSupplier;

/**
 * Runs work at once, in a call that the JIT compiler does not inline. That of Java 17 copies the target of any call
 * that was made a hundred times into each of its callers. So a rare case, or the depths of Netty, would be compiled
 * again and again, while the common path waits for the compiler.
 */
public final class Outlined {

  /** Not final: the compiler sees through a constant. */
  @SuppressWarnings("FieldMayBeFinal")
  private static MethodHandle call = find();

  private Outlined() {
  }

  private static MethodHandle find() {
    try {
      return MethodHandles.lookup().findVirtual(Runnable.class, "run", MethodType.methodType(void.class));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Runnable.run() cannot be called", e);
    }
  }

  /** Throws whatever the work throws. */
  public static void run(Runnable work) {
    try {
      call.invokeExact(work);
    } catch (Throwable thrown) {
      Outlined.<RuntimeException>throwUnchanged(thrown);
    }
  }

  /** The same for work with a result. */
  public static long get(LongSupplier work) {
    long[] result = new long[1];
    run(() -> result[0] = work.getAsLong());
    return result[0];
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> void throwUnchanged(Throwable thrown) throws T {
    throw (T) thrown;
  }
}
