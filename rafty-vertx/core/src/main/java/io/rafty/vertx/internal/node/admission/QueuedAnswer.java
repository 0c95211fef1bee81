package io.rafty.vertx.internal.node.admission;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.vertx.core.Context;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Counts the answer of a read while it waits for the thread of its caller, which may be much slower than the node. */
public final class QueuedAnswer {

  /** Answers of up to this many bytes are not counted, because they take no more memory than their request. */
  public static final int UNCOUNTED_BYTES = 1024;

  /** A caller may always have this many bytes queued, so that a busy caller cannot block the reads of other callers. */
  private static final long RESERVE_PER_CALLER = 256 << 10;

  private final HeapUsage.Answer memory = HeapUsage.PROCESS.newAnswer();
  private final AtomicLong ofCaller;
  private final int bytes;

  private QueuedAnswer(AtomicLong ofCaller, int bytes) {
    this.ofCaller = ofCaller;
    this.bytes = bytes;
  }

  /** Counts an answer, or returns null if there is no room for it. */
  public static @Nullable QueuedAnswer admit(Context caller, int bytes) {
    AtomicLong ofCaller = caller.get(QueuedAnswer.class);
    if (ofCaller == null) {
      // if two nodes do this at once, the caller merely has a second reserve for a moment
      ofCaller = new AtomicLong();
      caller.put(QueuedAnswer.class, ofCaller);
    }
    QueuedAnswer answer = new QueuedAnswer(ofCaller, bytes);
    if (ofCaller.addAndGet(bytes) <= RESERVE_PER_CALLER || answer.memory.resize(bytes)) {
      return answer;
    }
    answer.release();
    return null;
  }

  /** Called once, when the caller gets the answer. */
  public void release() {
    ofCaller.addAndGet(-bytes);
    memory.close();
  }

  /** The rejection of a read whose answer was dropped. */
  public static RejectedException noRoomFor(int bytes) {
    return new RejectedException(RejectedException.Reason.OVERLOADED, "the heap has no room for an answer of " + bytes
      + " bytes now: retry later, with fewer or smaller reads at a time. If this persists, restart the servers one at a"
      + " time with a larger heap");
  }
}
