package io.rafty.vertx.shared.access;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.shared.format.Change;
import io.rafty.vertx.shared.format.Limits;
import io.rafty.vertx.shared.format.Query;
import io.rafty.vertx.shared.format.SharedReply;
import io.rafty.vertx.shared.format.SharedReply.Status;
import io.rafty.vertx.shared.state.MapPager;
import io.rafty.vertx.shared.state.WorkSlicer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads the entries or keys of maps from {@link MapPager}, with pauses. A few listings begin at a time, and only one
 * goes beyond its first page at a time: several copies of a large map may not fit into the heap.
 */
final class MapListings {

  static final int MAX_CONCURRENT_LISTINGS = 32;

  /** A reader may take so long for a page. Other listings wait for it. */
  static final long READER_TIMEOUT_MILLIS = 10_000;

  private static final class Listing {

    private final Query query;
    private final Function<List<Change>, Future<?>> taker;
    private final Promise<Long> done;
    private long cursor;

    private Listing(Query query, Function<List<Change>, Future<?>> taker, Promise<Long> done) {
      this.query = query;
      this.taker = taker;
      this.done = done;
    }
  }

  private final StateAccess access;
  private final WorkSlicer slicer;
  private final Deque<Listing> waiting = new ArrayDeque<>();
  private final Set<Listing> begun = new LinkedHashSet<>();
  /** Those that need more than one page. The first is being read. */
  private final Deque<Listing> unfinished = new ArrayDeque<>();

  MapListings(StateAccess access) {
    this.access = access;
    this.slicer = new WorkSlicer(() -> Optional.of(access.env()));
  }

  /**
   * Passes on the pages of one moment, which is after this call, each when the taker is done with the one before.
   * Completes with the revision of that moment.
   */
  Future<Long> read(Query query, Function<List<Change>, Future<?>> taker) {
    if (waiting.size() >= Limits.REQUESTS) {
      return Future.failedFuture(overloaded(waiting.size() + " calls are waiting to read a whole map"));
    }
    Listing listing = new Listing(query, taker, access.env().promise());
    waiting.add(listing);
    beginNext();
    return listing.done.future();
  }

  private static RejectedException overloaded(String why) {
    return new RejectedException(RejectedException.Reason.OVERLOADED, why + ": retry later, with fewer concurrent"
      + " calls");
  }

  private void beginNext() {
    if (begun.size() < MAX_CONCURRENT_LISTINGS && !waiting.isEmpty()) {
      Listing listing = waiting.remove();
      begun.add(listing);
      // those that wait would meet the same trouble, each after a timeout of its own
      take(listing, access.read(listing.query).onFailure(this::failWaiting)).onComplete(more -> {
        if (more.succeeded() && more.result()) {
          unfinished.add(listing);
          if (unfinished.size() == 1) {
            readOn(listing);
          }
        } else {
          end(listing);
        }
      });
    }
  }

  private void readOn(Listing listing) {
    take(listing, access.local(new Query.More(listing.cursor, true))).onComplete(more -> {
      if (more.succeeded() && more.result()) {
        readOn(listing);
      } else {
        unfinished.remove();
        Optional.ofNullable(unfinished.peek()).ifPresent(this::readOn);
        end(listing);
      }
    });
  }

  /** Takes a page, and completes the listing if it is the last. Succeeds with true if there are more. */
  private Future<Boolean> take(Listing listing, Future<SharedReply> answer) {
    return answer.compose(page -> {
      if (page.status() == Status.LOST) {
        throw overloaded("more than " + MapPager.MAX_OPEN_CURSORS + " large maps are being read on this server");
      }
      listing.cursor = page.value().map(number -> number.getLong(0)).orElse(0L);
      if (listing.done.future().isComplete()) {
        return Future.succeededFuture(false);
      }
      int bytes = (int) page.changes().stream().mapToLong(Change::size).sum();
      return inTime(listing.taker.apply(page.changes())).compose(taken -> {
        if (page.status() == Status.OK) {
          listing.done.tryComplete(page.number());
        }
        return slicer.spend(WorkSlicer.units(page.changes().size(), bytes)).map(page.status() != Status.OK);
      });
    }).onFailure(listing.done::tryFail);
  }

  /** Brings a taker's answer back to this context, or fails without it. */
  private Future<?> inTime(Future<?> taken) {
    if (taken.succeeded()) {
      return Future.succeededFuture();
    }
    Promise<Void> back = access.env().promise();
    Env.Timer limit = access.env().schedule(READER_TIMEOUT_MILLIS,
      () -> back.tryFail(overloaded("the reader of a map has not consumed a page for " + READER_TIMEOUT_MILLIS + " ms,"
      + " so its thread is blocked or too busy")));
    taken.onComplete(result -> back.tryComplete(), back::tryFail);
    return back.future().andThen(over -> limit.cancel());
  }

  private void end(Listing listing) {
    dropCursor(listing);
    begun.remove(listing);
    beginNext();
  }

  private void dropCursor(Listing listing) {
    if (listing.cursor != 0) {
      access.local(new Query.More(listing.cursor, false));
    }
  }

  private void failWaiting(Throwable failure) {
    List<Listing> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(listing -> listing.done.tryFail(failure));
  }

  /** Fails all listings, whose pauses may never end. */
  void close() {
    failWaiting(StateAccess.closedFailure());
    for (Listing listing : List.copyOf(begun)) {
      listing.done.tryFail(StateAccess.closedFailure());
      dropCursor(listing);
    }
  }
}
