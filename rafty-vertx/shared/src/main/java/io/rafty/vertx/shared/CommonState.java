package io.rafty.vertx.shared;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * What all parts of the state share: the cluster's time, the latest revision, the memory in use, and the topics that
 * the current command has changed.
 */
final class CommonState {

  private static final int OVERHEAD = 64;

  private final Set<String> touched = new LinkedHashSet<>();
  private long time;
  private long revision;
  private int items;
  private long bytes;

  /** The estimated size of an item, which is the same on every server. */
  static long size(String name, int valueBytes) {
    return OVERHEAD + 2L * name.length() + valueBytes;
  }

  /** The cluster's time. */
  long time() {
    return time;
  }

  void advance(long to) {
    time = Math.max(time, to);
  }

  /** The latest number that was given to a change, lease, request or token. */
  long revision() {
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

  void reserve(long size) {
    items++;
    bytes += size;
  }

  void free(long size) {
    items--;
    bytes -= size;
  }

  void touch(String topic) {
    touched.add(topic);
  }

  /** The topics that the current command has changed. */
  Set<String> touched() {
    return touched;
  }
}
