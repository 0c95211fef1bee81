package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.rafty.vertx.Backup;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.transport.exchange.Dispatcher;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.Context;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends a backup as fast as the client reads it. If the backup cannot be read to its end, the response is aborted. A
 * snapshot stays on the disk as long as it is read, so the number of readers is limited, and slow ones are aborted.
 */
final class BackupRoute {

  private static final int MOST = 4;
  private static final long PATIENCE_MILLIS = 60_000;

  private final Context connection;
  private final HttpServerResponse response;
  private final Backup backup;
  private final AtomicInteger readers;
  private boolean over;

  private BackupRoute(Context connection, HttpServerResponse response, Backup backup, AtomicInteger readers) {
    this.connection = connection;
    this.response = response;
    this.backup = backup;
    this.readers = readers;
  }

  /**
   * Sends a backup, or answers why there is none.
   *
   * @param readers the number of backups that are being read from this node
   */
  static void serve(RoutingContext context, RaftNode node, AtomicInteger readers) {
    if (readers.incrementAndGet() > MOST) {
      readers.decrementAndGet();
      Statuses.fail(context, new RejectedException(RejectedException.Reason.OVERLOADED, MOST
        + " backups are being read from this server: retry later, or ask another server"), node.state());
      return;
    }
    Context connection = context.vertx().getOrCreateContext();
    Dispatcher.on(connection, ExceptionSafeCalls.call(node::backup), (backup, failure) -> {
      if (failure != null) {
        readers.decrementAndGet();
        Statuses.fail(context, failure, node.state());
      } else {
        new BackupRoute(connection, context.response(), backup, readers).begin();
      }
    });
  }

  private void begin() {
    if (response.closed()) {
      end();
      return;
    }
    SnapshotMeta meta = backup.meta();
    response.putHeader(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_OCTET_STREAM)
      .putHeader(HttpHeaderNames.CONTENT_LENGTH, Long.toString(backup.size()))
      .putHeader(HttpHeaderNames.CONTENT_DISPOSITION, "attachment; filename=\"" + meta.lastIncludedIndex() + "-"
        + meta.lastIncludedTerm() + ".backup\"");
    response.exceptionHandler(lost -> end());
    response.closeHandler(closed -> end());
    next();
  }

  private void next() {
    Dispatcher.on(connection, ExceptionSafeCalls.call(backup::next), (piece, failure) -> {
      if (over) {
        return;
      }
      if (failure != null) {
        end();
        response.reset();
      } else if (piece.isEmpty()) {
        end();
        response.end();
      } else {
        response.write(piece.get());
        if (response.writeQueueFull()) {
          long slow = connection.owner().setTimer(PATIENCE_MILLIS, late -> {
            if (!over) {
              end();
              response.reset();
            }
          });
          response.drainHandler(drained -> {
            response.drainHandler(null);
            connection.owner().cancelTimer(slow);
            next();
          });
        } else {
          connection.runOnContext(later -> next());
        }
      }
    });
  }

  private void end() {
    if (!over) {
      over = true;
      readers.decrementAndGet();
      backup.close();
    }
  }
}
