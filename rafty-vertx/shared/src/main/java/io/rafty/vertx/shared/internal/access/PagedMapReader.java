package io.rafty.vertx.shared.internal.access;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.shared.internal.format.Change;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.rafty.vertx.shared.internal.state.PagedMapQueries;
import io.rafty.vertx.shared.internal.state.WorkSlicer;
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
 * Reads the entries or keys of maps from {@link PagedMapQueries}, with pauses. A limited number of listings run
 * concurrently, and only one at a time reads beyond its first page, because several copies of a large map may not fit
 * into the heap.
 */
final class PagedMapReader {

  static final int MAX_CONCURRENT_LISTINGS = 32;

  /** The maximum time that a reader may take for one page, during which other listings wait. */
  static final long READER_TIMEOUT_MILLIS = 10_000;

  private static final class Listing {

    private final Query query;
    private final Function<List<Change>, Future<?>> reader;
    private final Promise<Long> done;
    private long cursor;

    private Listing(Query query, Function<List<Change>, Future<?>> reader, Promise<Long> done) {
      this.query = query;
      this.reader = reader;
      this.done = done;
    }
  }

  private final StateAccess access;
  private final WorkSlicer slicer;
  private final Deque<Listing> waiting = new ArrayDeque<>();
  private final Set<Listing> begun = new LinkedHashSet<>();
  /** The listings that need more than one page. The first is being read. */
  private final Deque<Listing> unfinished = new ArrayDeque<>();

  PagedMapReader(StateAccess access) {
    this.access = access;
    this.slicer = new WorkSlicer(() -> Optional.of(access.env()));
  }

  /**
   * Passes the pages of a consistent view, taken after this call, to {@code reader}. Each page follows when the reader
   * has finished the previous page. Completes with the revision of that view.
   */
  Future<Long> read(Query query, Function<List<Change>, Future<?>> reader) {
    if (waiting.size() >= Limits.REQUESTS) {
      return Future.failedFuture(overloaded(waiting.size() + " calls are waiting to read a whole map"));
    }
    Listing listing = new Listing(query, reader, access.env().promise());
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
      // the waiting listings would hit the same failure, each after its own timeout
      deliver(listing, access.read(listing.query).onFailure(this::failWaiting)).onComplete(more -> {
        if (more.succeeded() && more.result()) {
          unfinished.add(listing);
          if (unfinished.size() == 1) {
            readNextPage(listing);
          }
        } else {
          end(listing);
        }
      });
    }
  }

  private void readNextPage(Listing listing) {
    deliver(listing, access.local(new Query.More(listing.cursor, true))).onComplete(more -> {
      if (more.succeeded() && more.result()) {
        readNextPage(listing);
      } else {
        unfinished.remove();
        Optional.ofNullable(unfinished.peek()).ifPresent(this::readNextPage);
        end(listing);
      }
    });
  }

  /** Delivers a page, and completes the listing after the last page. Succeeds with true if there are more pages. */
  private Future<Boolean> deliver(Listing listing, Future<SharedReply> answer) {
    return answer.compose(page -> {
      if (page.status() == Status.LOST) {
        throw overloaded("more than " + PagedMapQueries.MAX_OPEN_CURSORS
          + " large maps are being read on this server");
      }
      listing.cursor = page.value().map(number -> number.getLong(0)).orElse(0L);
      if (listing.done.future().isComplete()) {
        return Future.succeededFuture(false);
      }
      int bytes = (int) page.changes().stream().mapToLong(Change::size).sum();
      return withReaderTimeout(listing.reader.apply(page.changes())).compose(taken -> {
        if (page.status() == Status.OK) {
          listing.done.tryComplete(page.number());
        }
        return slicer.spend(WorkSlicer.units(page.changes().size(), bytes)).map(page.status() != Status.OK);
      });
    }).onFailure(listing.done::tryFail);
  }

  /** Brings the reader's result back to this context, or fails after the timeout. */
  private Future<?> withReaderTimeout(Future<?> taken) {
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

  /** Fails all listings, since a listing that is paused might otherwise never complete. */
  void close() {
    failWaiting(StateAccess.closedFailure());
    for (Listing listing : List.copyOf(begun)) {
      listing.done.tryFail(StateAccess.closedFailure());
      dropCursor(listing);
    }
  }
}
