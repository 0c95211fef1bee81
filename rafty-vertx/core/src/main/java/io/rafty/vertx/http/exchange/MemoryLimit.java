package io.rafty.vertx.http.exchange;

import io.rafty.vertx.options.HeapShare;
import io.vertx.core.Context;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of request bodies and server messages, from their arrival until they are answered, for all
 * connections and groups of the process, which share one heap. Clients may use one {@link HeapShare}, and servers a
 * further one, so that messages which could end an overload still get through. A single body or message is always
 * accepted, whatever its size.
 *
 * <p>When the limit is reached, those that arrive too slowly are rejected to make room. May be called from any thread.
 */
public final class MemoryLimit {

  /** So many connections of clients must stop reading before others are affected. */
  private static final int CONNECTIONS = 4;

  /** The limit of this process. */
  public static final MemoryLimit SHARED = new MemoryLimit(HeapShare.BODIES.bytes(), HeapShare.MESSAGES.bytes());

  /** The same for answers that their receivers have not taken yet: slow readers do not block commands. */
  public static final MemoryLimit UNREAD =
    new MemoryLimit(HeapShare.ANSWERS.bytes(), HeapShare.ANSWERS_TO_SERVERS.bytes());

  /** Answers of up to so many bytes are not counted: the number of connections limits them. */
  public static final int SMALL_ANSWER = 1024;

  /** During an overload, a body or message that receives fewer bytes than this per second is too slow. */
  private static final int LEAST_BYTES = 4 << 10;
  /** So is a body that would need more seconds than these: its room is reserved, whether it arrives or not. */
  private static final int MOST_SECONDS = 16;
  private static final Executor SECOND = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final long most;
  private final long mostWithServers;
  private final AtomicLong held = new AtomicLong();
  private final Set<Share> unfinished = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean judging = new AtomicBoolean();

  public MemoryLimit(long ofClients, long ofServers) {
    this.most = ofClients;
    this.mostWithServers = ofClients + ofServers;
  }

  /**
   * Registers a body or connection that uses no memory yet.
   *
   * @param context the context on which all methods of the share are called
   * @param server  true if another server sends it
   * @param end     called if it is too slow while others need the memory
   */
  public Share open(Context context, boolean server, Runnable end) {
    Share share = new Share(context, server ? mostWithServers : most, Optional.empty(), end);
    unfinished.add(share);
    return share;
  }

  /** Registers answers to a client, which count for its connection too. Their share can only add and remove. */
  public Share open(Context context, ConnectionLoad connection) {
    return new Share(context, most, Optional.of(connection.unread()), () -> { });
  }

  public long held() {
    return held.get();
  }

  private void full() {
    if (judging.compareAndSet(false, true)) {
      unfinished.forEach(share -> share.noted = share.arrived);
      SECOND.execute(() -> {
        judging.set(false);
        unfinished.forEach(Share::judge);
      });
    }
  }

  /** The memory that one body or connection uses. */
  public final class Share {

    private final Context context;
    private final long limit;
    private final Optional<AtomicLong> ofConnection;
    private final Runnable end;
    private volatile long bytes;
    private volatile long arrived;
    private volatile long noted = Long.MAX_VALUE;

    private Share(Context context, long limit, Optional<AtomicLong> ofConnection, Runnable end) {
      this.context = context;
      this.limit = limit;
      this.ofConnection = ofConnection;
      this.end = end;
    }

    /**
     * Records that {@code came} bytes have arrived, and that {@code now} bytes are in use or reserved.
     *
     * @return whether there was room; if not, the caller must release the memory
     */
    public boolean hold(long came, long now) {
      long more = now - bytes;
      arrived += came;
      bytes = now;
      long all = more == 0 ? 0 : held.addAndGet(more);
      boolean room = more <= 0 || all <= limit || all == now;
      if (!room) {
        full();
      }
      return room;
    }

    /**
     * Adds the bytes of one answer, if there is room for it or if it is the only one.
     *
     * @return whether it was added
     */
    public boolean add(int more) {
      bytes += more;
      long all = held.addAndGet(more);
      long own = ofConnection.isPresent() ? ofConnection.get().addAndGet(more) : 0;
      if (all > Math.max(limit, more) || own > Math.max(limit / CONNECTIONS, more)) {
        remove(more);
        return false;
      }
      return true;
    }

    /** Some of the added bytes are sent. */
    public void remove(long less) {
      if (bytes >= less) {
        bytes -= less;
        held.addAndGet(-less);
        ofConnection.ifPresent(own -> own.addAndGet(-less));
      }
    }

    /** The body is complete. */
    public void whole() {
      unfinished.remove(this);
    }

    /** The memory is released. */
    public void close() {
      unfinished.remove(this);
      remove(bytes);
    }

    private void judge() {
      long least = limit == most ? Math.max(LEAST_BYTES, bytes / MOST_SECONDS) : LEAST_BYTES;
      if (bytes > 0 && arrived - noted < least && arrived >= noted) {
        try {
          context.runOnContext(hop -> {
            if (unfinished.contains(this)) {
              end.run();
            }
          });
        } catch (RejectedExecutionException e) {
          // its Vertx instance is closed
          close();
        }
      }
    }
  }
}
