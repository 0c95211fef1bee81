package io.rafty.vertx.internal.transport.exchange;

import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.node.Env;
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
 * further one, so that messages which could end an overload still get through.
 *
 * <p>No single user can take the share from the others. A large body or response is counted apart from the share, and
 * one is always accepted, whatever its size. Small ones have a reserve beyond the share.
 *
 * <p>When the limit is reached, those that arrive too slowly are rejected to make room. May be called from any thread.
 */
public final class MemoryLimit {

  /** So many connections of clients must stop reading before others are affected. */
  private static final int CONNECTIONS = 4;

  /** The limit of this process. */
  public static final MemoryLimit SHARED =
    new MemoryLimit("request bodies", HeapShare.BODIES.bytes(), HeapShare.MESSAGES.bytes(), Optional.empty());

  /** The same for answers that their receivers have not taken yet: slow readers do not block commands. */
  public static final MemoryLimit UNREAD = new MemoryLimit("unread responses", HeapShare.ANSWERS.bytes(),
    HeapShare.ANSWERS_TO_SERVERS.bytes(), Optional.of(HeapUsage.PROCESS));

  /** Answers of up to so many bytes are not counted: the number of connections limits them. */
  public static final int SMALL_ANSWER = 1024;

  /** During an overload, a body or message that receives fewer bytes than this per second is too slow. */
  private static final int LEAST_BYTES = 4 << 10;
  /** So is a body that would need more seconds than these: its room is reserved, whether it arrives or not. */
  private static final int MOST_SECONDS = 16;
  private static final Executor SECOND = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);
  private static final Executor MINUTE = CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES);

  /** The reserve for small bodies and responses is this fraction of the share. */
  private static final int RESERVE_DIVISOR = 4;
  /** A body or response is small if so many of them fit into the share. */
  private static final int SMALL_PER_SHARE = 256;

  private final String what;
  private volatile long most;
  private volatile long mostWithServers;
  private final Optional<HeapUsage> heap;
  private final AtomicLong ofClients = new AtomicLong();
  private final AtomicLong ofServers = new AtomicLong();
  /** The large bodies or responses of clients, which are not part of {@link #ofClients}. */
  private final AtomicLong large = new AtomicLong();
  private final Set<Share> unfinished = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean judging = new AtomicBoolean();
  private final AtomicBoolean hasLogged = new AtomicBoolean();

  /**
   * Creates a limit with so many bytes for clients, and so many further bytes for servers.
   *
   * @param what what it limits, for the log
   * @param heap lends its free memory to further large responses
   */
  public MemoryLimit(String what, long forClients, long forServers, Optional<HeapUsage> heap) {
    this.what = what;
    this.most = forClients;
    this.mostWithServers = forClients + forServers;
    this.heap = heap;
  }

  /**
   * Registers a body or connection that uses no memory yet.
   *
   * @param context the context on which all methods of the share are called
   * @param server  true if another server sends it
   * @param end     called if it is too slow while others need the memory
   */
  public Share open(Context context, boolean server, Runnable end) {
    Share share = new Share(context, server, Optional.empty(), end);
    unfinished.add(share);
    return share;
  }

  /** Registers answers to a client, which count for its connection too. Their share can only add and remove. */
  public Share open(Context context, ConnectionLoad connection) {
    return new Share(context, false, Optional.of(connection), () -> { });
  }

  /** Changes the bytes for clients, so that a test can reach the limit with small messages. Returns the old value. */
  long resize(long forClients) {
    long before = most;
    long forServers = mostWithServers - before;
    mostWithServers = forClients + forServers;
    most = forClients;
    return before;
  }

  public long held() {
    return ofClients.get() + ofServers.get() + large.get();
  }

  private boolean isLarge(long bytes) {
    return bytes > most / CONNECTIONS;
  }

  private boolean isSmall(long bytes) {
    return bytes <= most / SMALL_PER_SHARE;
  }

  /** Whether there is room for so many bytes of a client, which have been counted already. */
  private boolean hasRoomForClient(long bytes, boolean mayUseReserve) {
    if (isLarge(bytes)) {
      return large.get() == bytes || large.get() + ofClients.get() <= most;
    }
    return mayUseReserve ? ofClients.get() <= most + most / RESERVE_DIVISOR
      : ofClients.get() <= Math.min(most, mostWithServers - ofServers.get());
  }

  /** The same for a server, whose own share no client can take. */
  private boolean hasRoomForServer(long bytes) {
    return ofServers.get() == bytes || ofServers.get() + Math.min(most, ofClients.get()) <= mostWithServers;
  }

  private void logRejection(Context context) {
    if (hasLogged.compareAndSet(false, true)) {
      MINUTE.execute(() -> hasLogged.set(false));
      Env.of(context.owner()).log(Env.Level.WARNING, what + " take " + held() + " bytes, and have reached their share"
        + " of the heap, so this server rejects some of them: look for slow clients or large messages, or use a larger"
        + " heap. This is logged at most once a minute", Optional.empty());
    }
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
    private final boolean server;
    private final Optional<ConnectionLoad> connection;
    private final Runnable end;
    private volatile long bytes;
    /** The part of these bytes that is one large body or response. */
    private volatile long largeBytes;
    private volatile long arrived;
    private volatile long noted = Long.MAX_VALUE;

    private Share(Context context, boolean server, Optional<ConnectionLoad> connection, Runnable end) {
      this.context = context;
      this.server = server;
      this.connection = connection;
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
      if (more != 0) {
        count(now, !server && isLarge(now) ? now : 0);
      }
      boolean room = more <= 0 || (server ? hasRoomForServer(now) : hasRoomForClient(now, isSmall(now)));
      if (!room) {
        logRejection(context);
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
      boolean added = !server && isLarge(more) ? addLarge(more) : addOrdinary(more);
      if (!added) {
        logRejection(context);
      }
      return added;
    }

    private boolean addOrdinary(int more) {
      count(bytes + more, largeBytes);
      boolean room = server ? hasRoomForServer(more)
        : connection.isEmpty() ? hasRoomForClient(more, isSmall(bytes))
        : hasRoomForClient(more, isSmall(more)) && connection.get().unread().get()
          <= (isSmall(more) ? most + most / RESERVE_DIVISOR : most) / CONNECTIONS;
      if (!room) {
        count(bytes - more, largeBytes);
      }
      return room;
    }

    /** A connection may have one large response. */
    private boolean addLarge(int more) {
      if (largeBytes > 0) {
        return false;
      }
      count(bytes + more, more);
      boolean room = (connection.isEmpty() || connection.get().unreadLarge().get() == more)
        && (hasRoomForClient(more, false) || (heap.isPresent() && heap.get().hasRoomForDownloads()));
      if (!room) {
        count(bytes - more, 0);
      }
      return room;
    }

    /** Some of the added bytes are sent. */
    public void remove(long less) {
      if (bytes >= less) {
        count(bytes - less, less >= largeBytes ? 0 : Math.min(largeBytes, bytes - less));
      }
    }

    private void count(long all, long ofLarge) {
      long moreLarge = ofLarge - largeBytes;
      long more = all - bytes - moreLarge;
      bytes = all;
      largeBytes = ofLarge;
      if (more != 0) {
        (server ? ofServers : ofClients).addAndGet(more);
        if (connection.isPresent()) {
          connection.get().unread().addAndGet(more);
        }
      }
      if (moreLarge != 0) {
        large.addAndGet(moreLarge);
        connection.ifPresent(own -> own.unreadLarge().addAndGet(moreLarge));
        heap.ifPresent(usage -> usage.addDownload(moreLarge));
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
      long least = server ? LEAST_BYTES : Math.max(LEAST_BYTES, bytes / MOST_SECONDS);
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
