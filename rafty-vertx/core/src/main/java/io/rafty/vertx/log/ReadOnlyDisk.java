package io.rafty.vertx.log;

import io.rafty.vertx.internal.storage.LocalizedFileRenamer;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** A folder that is only read, possibly while a server uses it. */
final class ReadOnlyDisk extends FolderDisk {

  private final LongConsumer read;
  /** The files that a server will rename, under the names that they will have. */
  private Map<String, Path> localDigits = Map.of();

  ReadOnlyDisk(Path folder, LongConsumer read) {
    super(folder);
    this.read = read;
  }

  @Override
  public List<String> list() throws IOException {
    localDigits = LocalizedFileRenamer.find(folder());
    return Stream.concat(super.list().stream(), localDigits.keySet().stream()).sorted().toList();
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return open(localDigits.containsKey(name) ? localDigits.get(name) : folder().resolve(name),
      StandardOpenOption.READ);
  }

  @Override
  void haveRead(long count) {
    read.accept(count);
  }

  @Override
  public void lock() {
    throw readOnly();
  }

  @Override
  public void delete(String name) {
    throw readOnly();
  }

  @Override
  public void rename(String from, String to) {
    throw readOnly();
  }

  private static UnsupportedOperationException readOnly() {
    return new UnsupportedOperationException("this folder is read-only here");
  }
}
