package io.rafty.vertx.sim;

import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Clients that fill a map with keys that are not text. Each process has another limit. */
final class SharedLimits {

  private static final int LARGEST_LIMIT = 45;

  private final List<Buffer> written = new ArrayList<>();
  private final List<Buffer> refused = new ArrayList<>();
  private int keys;

  void begin(SharedProcess process) {
    int limit = LARGEST_LIMIT - process.draw(40);
    // rare ticks, which could otherwise cover up for the leader's alarms
    process.sharing(new SharedDataOptions().setMaxItems(limit).setTickMillis(60_000)).binaryMap("tight")
      .onSuccess(map -> next(process, map, limit));
  }

  private void next(SharedProcess process, RaftMap<Buffer, Buffer> map, int limit) {
    process.loop(() -> {
      Future<?> done = switch (written.isEmpty() ? 0 : process.draw(4)) {
        case 0, 1 -> add(process, map, limit);
        case 2 -> overwrite(process, map);
        default -> list(process, map);
      };
      done.onComplete(over -> next(process, map, limit));
    });
  }

  private static boolean isFull(Throwable failure) {
    return failure instanceof SharedDataException typed && typed.reason() == SharedDataException.Reason.FULL;
  }

  private Future<?> add(SharedProcess process, RaftMap<Buffer, Buffer> map, int limit) {
    keys++;
    Buffer key = Buffer.buffer().appendInt(-keys);
    int before = written.size();
    return map.put(key, key).onComplete(done -> {
      process.count("limits: written");
      written.add(key);
      if (before >= limit) {
        process.violated("limits", process.name() + " has added to " + before + " entries; its limit is " + limit);
      }
    }, failure -> {
      if (isFull(failure)) {
        process.count("limits: refused");
        refused.add(key);
      }
    });
  }

  private Future<?> overwrite(SharedProcess process, RaftMap<Buffer, Buffer> map) {
    Buffer key = written.get(process.draw(written.size()));
    return map.put(key, key).onFailure(failure -> {
      if (isFull(failure)) {
        process.violated("limits", "a write that needs no room has failed: " + failure.getMessage());
      }
    });
  }

  private Future<?> list(SharedProcess process, RaftMap<Buffer, Buffer> map) {
    List<Buffer> before = List.copyOf(written);
    return map.keys().onSuccess(found -> {
      process.count("limits: listed");
      if (!found.containsAll(before) || !Collections.disjoint(found, refused)) {
        process.violated("keys", process.name() + " misses a key that was written, or finds one that was refused");
      }
    });
  }
}
