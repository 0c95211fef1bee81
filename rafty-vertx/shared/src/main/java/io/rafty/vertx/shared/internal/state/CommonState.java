package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.shared.internal.format.Capacity;
import io.rafty.vertx.shared.internal.format.ClaimId;
import io.rafty.vertx.shared.internal.format.QuotaCountedItem;
import io.rafty.vertx.shared.internal.format.SharedReply;
import java.util.Optional;

/**
 * What all parts of the state share: the cluster's time, the latest revision, the memory in use, and the observer
 * of changes.
 */
public final class CommonState {

  /** Is told of each change while a command is being applied, and must not look at the state then. */
  interface Observer {

    void entryChanged(String map, String key);

    /** The claim was granted or removed. */
    void claimChanged(ClaimId claim);
  }

  private final Observer observer;
  private long time;
  private long revision;
  private int items;
  private long bytes;
  private long heapBytes;

  CommonState(Observer observer) {
    this.observer = observer;
  }

  /** The cluster's time. */
  public long time() {
    return time;
  }

  void advance(long to) {
    time = Math.max(time, to);
  }

  /** The latest number that was given to a change, lease, request or token. */
  public long revision() {
    return revision;
  }

  /** A new number, larger than all before. */
  long next() {
    revision++;
    return revision;
  }

  void raise(long floor) {
    revision = Math.max(revision, floor);
  }

  void restore(long atTime, long atRevision) {
    time = atTime;
    revision = atRevision;
  }

  /**
   * The answer to a command that needs more room than it may take. A command that needs none is never refused: servers
   * with larger limits may have filled the state beyond those of its sender.
   */
  Optional<SharedReply> refusal(Capacity capacity, int moreItems, long moreBytes) {
    if (moreItems > 0 && items + moreItems > capacity.items()) {
      return Optional.of(SharedReply.full("maxItems", capacity.items()));
    }
    return moreBytes > 0 && bytes + moreBytes > capacity.bytes()
      ? Optional.of(SharedReply.full("maxBytes", capacity.bytes())) : Optional.empty();
  }

  void reserve(QuotaCountedItem item) {
    items++;
    bytes += item.size();
    heapBytes += item.heapBytes();
  }

  void free(QuotaCountedItem item) {
    items--;
    bytes -= item.size();
    heapBytes -= item.heapBytes();
  }

  /** Counts heap that belongs to no item, or gives it back. */
  void takeHeap(long more) {
    heapBytes += more;
  }

  /** The estimated heap of the state, without its {@link History}. */
  public long heapBytes() {
    return heapBytes;
  }

  /** The part of it that no {@link Capacity} counts. */
  long uncounted() {
    return heapBytes - bytes;
  }

  Observer observer() {
    return observer;
  }
}
