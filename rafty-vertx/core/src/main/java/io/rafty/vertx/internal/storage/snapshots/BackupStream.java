package io.rafty.vertx.internal.storage.snapshots;

import io.rafty.vertx.Backup;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A snapshot of any store as a backup, in the format of a snapshot file, a few blocks at a time. */
public final class BackupStream implements Backup {

  private static final int BLOCKS_AT_ONCE = 4;

  private final SnapshotStore.Reader reader;
  private final SnapshotFile layout;
  private final long length;
  private long position;
  private boolean begun;
  private boolean ended;

  /** Creates the backup of the snapshot that {@code reader} reads. Closing the backup closes the reader. */
  public BackupStream(SnapshotStore.Reader reader) {
    this.reader = reader;
    this.layout = SnapshotFile.of(reader.meta());
    this.length = reader.size();
  }

  @Override
  public SnapshotMeta meta() {
    return layout.meta();
  }

  @Override
  public long size() {
    return layout.trailerAt(length) + layout.trailer(length).remaining();
  }

  @Override
  public Future<Optional<Buffer>> next() {
    if (!begun) {
      begun = true;
      return piece(SnapshotFile.encode(layout.meta()));
    }
    if (position == length) {
      boolean over = ended;
      ended = true;
      return over ? Future.succeededFuture(Optional.empty()) : piece(layout.trailer(length));
    }
    return whole(Buffer.buffer(), (int) Math.min(length - position, BLOCKS_AT_ONCE * SnapshotFile.BLOCK))
      .map(data -> Optional.of(framed(data)));
  }

  private static Future<Optional<Buffer>> piece(ByteBuffer bytes) {
    return Future.succeededFuture(Optional.of(Buffer.buffer(bytes.array())));
  }

  /** Reads until {@code wanted} bytes are there, since a reader may return fewer bytes than requested. */
  private Future<Buffer> whole(Buffer data, int wanted) {
    return reader.read(position + data.length(), wanted - data.length()).compose(piece -> {
      if (piece.length() == 0) {
        return Future.failedFuture(new IllegalStateException("the snapshot ends at byte "
          + (position + data.length()) + " of " + length));
      }
      data.appendBuffer(piece);
      return data.length() < wanted ? whole(data, wanted) : Future.succeededFuture(data);
    });
  }

  private Buffer framed(Buffer data) {
    Buffer framed = Buffer.buffer(data.length() + BLOCKS_AT_ONCE * SnapshotFile.CRC);
    for (int at = 0; at < data.length(); at += SnapshotFile.BLOCK) {
      byte[] bytes = data.getBytes(at, Math.min(data.length(), at + SnapshotFile.BLOCK));
      framed.appendInt(layout.crc((position + at) / SnapshotFile.BLOCK, ByteBuffer.wrap(bytes))).appendBytes(bytes);
    }
    position += data.length();
    return framed;
  }

  @Override
  public void close() {
    reader.close();
  }
}
